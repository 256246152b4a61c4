/**
 * Separates the parts of a variable or an argument that may be secret from the ordinary ones. Any long value may be a
 * secret, unless it has the form of a word, a number, an address, a path or a flag. Hiding those would garble the output.
 */

export const minSecretLength = 8;
/** For a part of a longer value, such as a segment of a URL. */
const minTokenLength = 12;

const ordinaryForms = [
  // One or two words, or the name of a module.
  /^(?:[A-Z]?[a-z]{1,15}(?:[_-][a-z]{1,15})?|[A-Z]{1,15}(?:[_-][A-Z]{1,15})?)$/,
  /^[a-z_]{2,20}(?:[.:][A-Za-z_]{2,20})+$/,
  // A number, a quantity, a version, a date or an IPv4 address.
  /^[v+-]?\d[\d.,:_-]*(?:[a-zA-Z]{1,3}|-(?:alpha|beta|rc|dev)[\d.]*|T[\d:.+-]+Z?)?$/,
  /^v?\d{1,4}\.\d{1,4}[\w.+~-]{0,20}$/,
  // A file or a host, possibly with a port or a tag.
  /^(?!.*[a-zA-Z\d]{20})[\w@.-]+\.[a-z]{1,5}(?::\d+)?$/,
  /^(?:[\w.-]{1,20}[@/])?(?:[a-z][a-z\d-]{0,19}:\d{1,5}|[\d.]{7,15}(?::\d+)*|\[[\da-f:]+\]:\d+|localhost)$/,
  // A path, or a list of them. Base64 may have slashes too, but does not start with a word.
  /^(?:(?:unix|file):)?(?:\.{1,2}\/|~\/|\/(?:[A-Z]?[a-z_.-]+\d*)(?:[/:]|$)|[a-z_.-]{3,}\/)[^+]*$/,
  /^(?:--[a-z][a-z\d_.-]*|-XX:[\w+-]+|-[a-zA-Z][\w.:+-]{0,15})$/,
];

const url = /^[a-z][\w+.:-]*:\/\/(?:([^/@:]*)(?::([^/]*))?@)?([^/?#]*)(.*)$/is;
/** Its address follows in parentheses. */
const goDataSource = /^[^:@]*(?::(.*))?@(?:tcp|unix)$/;
const assignment = /^-{0,2}[\w.-]+=(?=[^=])/;
const separators = /[\s,;"'{}()]+/;

const isOrdinary = (value: string): boolean =>
  value.length < minSecretLength || ordinaryForms.some((form) => form.test(value));

const hasLetterAndDigit = (value: string): boolean => /[a-z]/i.test(value) && /\d/.test(value);

/** The secrets in one word. `maySecret` decides about a word that has no known form. */
function secretsInWord(given: string, maySecret: (word: string) => boolean): string[] {
  const word = given.replace(assignment, '');
  const [isUrl, user = '', password, host = '', rest = ''] = url.exec(word) ?? [];
  if (isUrl === undefined) {
    const [isDataSource, secret = word] = goDataSource.exec(word) ?? [];
    if (isDataSource !== undefined && secret === word) return [];
    return !isOrdinary(secret) && maySecret(secret) ? [secret] : [];
  }
  // The path of a webhook is its credential, but on this machine it is the name of a database or a route.
  const isLocal = /^(?:127\.|localhost\b|\[::1\])/.test(host);
  const parts = (isLocal ? rest.replace(/^[^?]*/, '') : rest).split(/[/?&=#]/);
  const tokens = parts.filter((part) => part.length >= minTokenLength && hasLetterAndDigit(part));
  return [password === undefined ? user : decoded(password), ...tokens].filter((part) => !isOrdinary(part));
}

/** Arguments are mostly commands and settings, so only a word with letters and digits may be a secret. */
export function secretsInArgument(argument: string): string[] {
  const words = argument.split(separators);
  // In a script, `argv[2]` and `$1` are code.
  const maySecret = (word: string): boolean =>
    hasLetterAndDigit(word) && (words.length === 1 || /^[\w+/=.~-]+$/.test(word));
  return words.flatMap((word) => secretsInWord(word, maySecret));
}

export function secretsInVariable(given: string): string[] {
  const value = given.trim();
  if (isOrdinary(value) && !/\s/.test(value)) return [];
  const words = value.split(separators).filter((word) => word !== '');
  // An address, a path or a flag shows that this is a list of settings, of which the others stay readable.
  const isList = words.some(
    (word) =>
      url.test(word.replace(assignment, '')) ||
      goDataSource.test(word) ||
      (words.length > 1 && assignment.test(word)) ||
      (/^--?[a-z]|[/:.]/i.test(word) && ordinaryForms.some((form) => form.test(word.replace(assignment, '')))),
  );
  const parts = words.flatMap((word) => secretsInWord(word, (part) => words.length === 1 || hasLetterAndDigit(part)));
  const isShortList = words.length > 1 && value.length < minTokenLength;
  return isList || isShortList ? parts : [...new Set([value, ...parts])];
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

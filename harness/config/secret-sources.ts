/** Decides what is secret by its source: the environment is private, and the system file is public. */
import querystring from 'node:querystring';
import { minDistinctLength, type Secret } from '../../system-under-test/define/secret-values.ts';

/** Hiding a shorter value, such as a port or a switch, would protect nothing. */
export const minLength = 6;
/** For a value of the environment whose name says that it is a password. */
const minPasswordLength = 4;

/** A verdict reads these words in stored errors and logs, so hiding one could change it. */
const reservedWord = new RegExp(
  `^(?:${[
    'refused|unresolved|unreachable|untrusted|not-sent|no-address|too-large|unreadable|(?:connect-)?timeout|within',
    'session|redirect|aborted|purpose|exhausted|drained|nothing|(?:message|element)s?|enospc|device|output|storagefull',
    '(?:corrupt|checksum|truncat|damage|malformed|shutting|exiting|assert|error|panick?|terminat|overflow)[a-z]{0,3}',
    'exception|critical|severe|warning|notice|thread|failed|called|internal|insufficient|memory|runtime|python',
    'true|false|none|null|fatal|abort|crit|warn|info|debug|trace|disk|full|space|left|heap|reset|read|write',
    'reply|after|from|more|input|level|queue|empty|main|java',
    'node\\.js|v\\d+\\.\\d+\\.\\d+',
    // These are the nodes' own addresses, and the usual passwords that are also words of faultline's messages.
    'localhost|127\\.0\\.0\\.1|0\\.0\\.0\\.0|postgres|password|secret|faultline',
  ].join('|')})$`,
  'i',
);

/** Signs of generated text, which a word, a number, a host or a file name lacks. */
const tokenSigns = [
  // Letters and digits. With dots or colons, they must also be in mixed case, or in one long run.
  /^(?![\d_]+[a-z]{1,3}$)(?=.*[a-z])(?=.*\d)[^.:]+$/i,
  /^(?!.*(?:\.[a-z]{1,5}|:\d+)$)(?:(?=.*[a-z])(?=.*[A-Z]).*\d|.*(?=[a-z]{0,7}\d)(?=\d{0,7}[a-z])[a-z\d]{8})/,
  // Capitals inside a word, symbols, a very long word, or a phrase.
  /^[^.:]*(?:[a-z][A-Z]|[A-Z]{2}[a-z])|[!#$%&*?^<>|\\`]/,
  /(?=\d{0,19}[a-z])[a-z\d]{20}|^[a-z]{16,}$|^[a-z]+(?:[ _-][a-z]+){2,}$/i,
];
const path = /^(?:unix:|file:)?(?:[.~]+\/|\/[A-Z]?[a-z_.-]+\d*(?:[/:]|$)|[a-z_.-]{3,}\/)[^+]*$/;
const flag = /^(?:--[a-z][a-z\d_.-]*|-XX:[\w+-]+|-[a-zA-Z][\w.:+-]{0,15})(?:$|[\s=])/;
const isPathOrFlag = (text: string): boolean => path.test(text) || flag.test(text);
const isToken = (text: string): boolean =>
  text.length >= 8 && !isPathOrFlag(text) && tokenSigns.some((sign) => sign.test(text));

const namesSecret = (name: string, value: string): boolean =>
  /(?:password|passwd|passphrase|(?:^|[_-])(?:pass|pwd)|secret|token|api_?key)$/i.test(name) ||
  (/[_-]key$/i.test(name) && value.length >= minDistinctLength);

/** A password such as `leader` is also a word of a story. */
const password = (value: string): Secret => [value, /^(?:[a-z]{1,11}|\d{1,9})$/.test(value) ? 'message' : 'own'];
const named = (name: string, value: string): Secret[] =>
  namesSecret(name, value) && !isPathOrFlag(value) ? [password(value)] : [];

const url = /^[a-z][\w+.:-]*:\/\/(?:([^/@:]*)(?::([^/]*))?@)?([^/?#]*)(.*)$/is;
const wordsOf = (text: string): string[] => text.split(/[\s,;"'{}()]+/);

/** A program may print a part of a value, such as the password of a URL. */
function credentialsIn(given: string, isGenerated: (word: string) => boolean): Secret[] {
  const [, name = '', word = given] = /^([\w.-]+)=([^=].*)/.exec(given) ?? [];
  const [isUrl, user = '', encoded, host = '', rest = ''] = url.exec(word) ?? [];
  // A data source of Go's MySQL driver.
  const [isDataSource, ofDataSource = ''] = /^[^:@]*(?::(.*))?@(?:tcp|unix)$/.exec(word) ?? [];
  if (isDataSource !== undefined) return [password(ofDataSource)];
  if (isUrl === undefined) return isGenerated(word) ? [[word, 'own']] : named(name, word);
  // The path of a webhook is its credential, but on this machine it is the name of a database or a route.
  const isLocal = /^(?:127\.|localhost\b|\[::1\])/.test(host);
  const parts = (isLocal ? rest.replace(/^[^?]*/, '') : rest).split(/[?&][\w.-]+=|[/?&=#]/);
  return [
    encoded === undefined ? [isToken(user) ? user : '', 'own'] : password(querystring.unescape(encoded)),
    ...parts.flatMap((part): Secret[] =>
      part.length < minDistinctLength ? [] : [[part, isToken(part) ? 'own' : 'output']],
    ),
  ];
}

const canBeHidden = ([value]: Secret): boolean => value.length >= minLength && !reservedWord.test(value);
const isTokenWithDigit = (word: string): boolean => /\d/.test(word) && isToken(word);

/** An export publishes the system file, so only the recognizable credentials in a variable that it sets are secret. */
export function secretsOfDefined(name: string, given: string): Secret[] {
  const value = given.trim();
  const words = wordsOf(value);
  const hasParts = /:\/\/|@(?:tcp|unix)\(|^[\w.-]+=[^=]|\s.*[=:]/.test(value);
  const whole: Secret[] = !hasParts && isToken(value) ? [[value, 'own']] : named(name, value);
  const parts = words.flatMap((word) => credentialsIn(word, words.length === 1 ? isToken : isTokenWithDigit));
  return [...whole, ...parts].filter(canBeHidden);
}

/** The same for an argument, which may be a script, where `argv[2]` and `$1` are code. */
export function secretsOfArgument(previous: string, argument: string): Secret[] {
  const words = wordsOf(argument);
  const isGenerated = (word: string): boolean =>
    isTokenWithDigit(word) && (words.length === 1 || /^[\w+/=.~-]+$/.test(word));
  const whole = /^-[\w.-]+$/.test(previous) ? named(previous, argument) : [];
  return [...whole, ...words.flatMap((word) => credentialsIn(word, isGenerated))].filter(canBeHidden);
}

/** A value from outside the system file is secret in any form, and so are its long parts. */
export function secretsOfPrivate(name: string, given: string): Secret[] {
  const value = given.trim();
  const parts = value.split(/[\s,;"'{}()=:]+/).filter((part) => part.length >= minDistinctLength && part[0] !== '/');
  const plain = [value, ...parts].map(
    (text): Secret => [text, /^[a-z][\w -]{11,}$/i.test(text) ? 'message' : 'output'],
  );
  const isPassword = namesSecret(name, value) && value.length >= minPasswordLength && !reservedWord.test(value);
  const short: Secret[] = isPassword && value.length < minLength ? [[value, 'output']] : [];
  return [...secretsOfDefined(name, value), ...plain.filter(canBeHidden), ...short];
}

/** Credentials that the application issues, or that a client sends in plain text, are known only by their names. */
import { isTrivial, matchAt, type Span } from '../secret-values.ts';

/** These patterns apply to names in snake case. */
const secretName = new RegExp(
  [
    'pass_?(wor|wd|phrase|code)|pwd|requirepass|masterauth|secret|token|authorization|credential|signature|cookie|jwt|[cx]srf',
    '(^|[^a-z])(pass|pin|t?otps?|auth|cvv|cvc)([^a-z]|$)',
    '(api|access|master|private|admin|client|app|session|signing|encryption)_?key',
    'session_?id|(recovery|backup|security)_?code|^x_.*_key$|^refresh$',
  ].join('|'),
);
/** A part of every such name, in any case. */
const secretWord =
  /pass|pwd|secret|token|auth|credential|signature|cookie|jwt|srf|pin\b|pin_|otp|cv[vc]|refresh|bearer|session[_-]?id|(?:recovery|backup|security)[_-]?code|(?:api|access|master|private|admin|client|app|session|signing|encryption|\bx[_-][\w-]{1,40})[_-]?key/i;
/** It describes a credential, as in `token_type` or `password.changedAt`. */
const attributeName = new RegExp(
  [
    '(^|_)(type|name|status|scopes?|version|length)$',
    '(^|_)(count|attempts|amount|balance|price|total|limit|remaining)$',
    '(^|_)(ttl|expires|expiry|expires_in|[a-z]+e[ds]_at)$',
    'idempoten',
  ].join('|'),
);
/** A small number under such a name is an amount or a reference. */
const quantityName = /tokens|(^|_)id$/;

const maxNameLength = 200;

const inSnakeCase = (name: string): string =>
  name
    .slice(0, maxNameLength)
    .replaceAll(/(?<=[a-z])(?=[A-Z])|-|%5[BD]/g, '_')
    .toLowerCase();

/** The path from the outermost secret name to this field, if it may hold a credential. `parent` is that of its object. */
export function secretPathOf(name: string, parent?: string): string | undefined {
  const words = inSnakeCase(name);
  if (attributeName.test(words)) return undefined;
  if (parent !== undefined) return `${parent}_${words}`;
  return secretName.test(words) ? words : undefined;
}

export const isSecretName = (name: string): boolean => secretPathOf(name) !== undefined;

/** `path` is from `secretPathOf`. */
export function isCredential(value: unknown, path: string | undefined): boolean {
  if (path === undefined || !['string', 'number', 'bigint'].includes(typeof value)) return false;
  return !isTrivial(String(value)) && !(quantityName.test(path) && /^-?\d{1,9}(\.\d+)?$/.test(String(value)));
}

/** A fencing token has any number of digits, and a violation may be about it. */
const isNumberOfLock = (name: string, value: string): boolean => /^\d+$/.test(value) && /tokens?\W*$/i.test(name);

/** Other settings with a secret name turn a feature off, or say where a credential is. */
export const isSecretSetting = (name: string, value: string): boolean =>
  isCredential(value, secretPathOf(name)) &&
  !(
    /^(?:none|off|disabled)$/i.test(value) ||
    /(?:file|path|dir|directory)$/i.test(name) ||
    isNumberOfLock(name, value)
  );

const nameInText = /(?<![\w%[\]-])[\w%[\]-]+(?=[\\"'`>:=]| =)/g;
/** What follows a name in a URL or a form, in a multipart form, and in XML. */
const plainValue = /(?<=(?:^|[?&"'])[\w.%[\]-]+)=(?!\\*["'])([^&\s"]+)|"\r\n\r\n([^\r]+)|>([^<>]+)(?=<\/|…)/dy;
/** What follows a name in JSON, also inside a string, and in GraphQL and SQL. A Redis key such as `otp:7` has none. */
const separator = /(?!:\d)(?:\\*["'`])? ?(?:=>?|:)\s*(?=\\*["']|[[{\d])/y;
/** In a string inside a string, each quote and each backslash has the same escape as the opening quote. */
const quoted = /(?<!\\)(\\*)(["'])(?<string>(?:''|\1\\(?:\1[\\"']|.)|.)*?)(?:\1\2(?!(?<=')')(?<colon>\s*:)?|$)/;
const unquoted = /(?<number>\b\d[\w.-]*)|(?<opening>[[{])|[\]}]/;
const literal = new RegExp(`${quoted.source}|${unquoted.source}`, 'dgs');

/** The values that have a secret name in a text, which may be cut off. */
export function namedCredentialsIn(text: string): Span[] {
  const spans: Span[] = [];
  let scanned = 0;
  for (const { 0: name, index } of text.matchAll(nameInText)) {
    const path = index < scanned ? undefined : secretPathOf(name);
    if (path === undefined) continue;
    const end = index + name.length;
    const plain = matchAt(plainValue, text, end)?.indices?.slice(1).find(Boolean);
    const values = plain ? [plain] : matchAt(separator, text, end) ? literalsAt(text, separator.lastIndex) : [];
    for (const span of values) if (isCredential(text.slice(...span), path)) spans.push(span);
    scanned = values.at(-1)?.[1] ?? end;
  }
  return spans;
}

/** As a log shows a header or a setting. */
const plainCredential =
  /(?:\bBearer (?=[\w.~+/=-]{12})|\bauthorization: Basic |(?:password|passwd|secret)=)([^\s"'&,;\\*<{$][^\s"'&,;\\]{2,})/dgi;
const maxParsedLength = 10_000;
const maxPrefixLength = 20;

/** The same for a log or an error, where numbers are no credentials. Only the lines with a secret word are parsed. */
export function credentialsInOutput(text: string): Span[] {
  const spans: Span[] = [];
  // In a short text, the value of a multipart form or of indented JSON may be on later lines.
  for (const { 0: part, index: start } of text.matchAll(text.length <= maxParsedLength ? /.+/gs : /[^\n]+/g)) {
    if (!secretWord.test(part)) continue;
    const inPlainText = Array.from(part.matchAll(plainCredential), (match) => match.indices![1]!);
    for (const [from, to] of [...namedCredentialsIn(part), ...inPlainText]) {
      const name = part.slice(Math.max(0, from - maxPrefixLength), from);
      if (!isNumberOfLock(name, part.slice(from, to)) && !/^\d{1,9}$/.test(part.slice(from, to)))
        spans.push([start + from, start + to]);
    }
  }
  return spans;
}

/** One literal, or all those of a list or an object except its keys. */
function literalsAt(text: string, start: number): Span[] {
  const spans: Span[] = [];
  let depth = 0;
  for (let match = matchAt(literal, text, start); match !== null; match = depth > 0 ? literal.exec(text) : null) {
    const { string, colon, number, opening } = match.indices!.groups!;
    const span = string ?? number;
    if (span === undefined) depth += opening ? 1 : -1;
    else if (colon === undefined || depth === 0) spans.push(span);
  }
  return spans;
}

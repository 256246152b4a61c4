/**
 * Finds known secrets in text. SQL, JSON, URLs and HTML leave letters and digits alone, so a secret is matched character
 * by character, and any other character may have any escape. That also covers one encoding inside another.
 */

/** Hiding such a value would hide unrelated data, and protect nothing. */
export const isTrivial = (value: string): boolean => value.length < 3 || /^(true|false|null)$/i.test(value);

/** A shorter secret is recognized only as a whole word. */
export const minEmbeddedLength = 6;
/** The same for a secret that may also be an unrelated word or number. */
export const minDistinctLength = 12;

/**
 * `output` comes from the system, as a log does. A `message` is faultline's, but may quote raw output. faultline's `own`
 * text quotes only redacted output. A secret is searched in its scope, and in the kinds of text after it.
 */
const scopes = ['own', 'message', 'output'] as const;
export type Scope = (typeof scopes)[number];
export type Secret = readonly [value: string, scope: Scope];

/** The beginning by which a secret is found, even if the rest is cut off. */
const headLength = 4;
/** An excerpt may end inside an escape. */
const cutOff = /(?:[\\%'"][\\%'"u\da-f]{0,200}|[\da-f]{1,2})?[\ud800-\udbff]?(?=…|\.\.\.)/iy;

const namedEscapes: Readonly<Record<string, string>> = {
  '\0': '0',
  '\b': 'b',
  '\t': 't',
  '\n': 'n',
  '\f': 'f',
  '\r': 'r',
  '\x1a': 'Z',
  ' ': '\\+|%2[Bb]',
  '"': '&quot;',
  "'": '&apos;',
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
};

/** `buffer.INSPECT_MAX_BYTES`. */
const maxPrintedBytes = 50;

const backslash = '(?:\\\\|%(?:25){0,2}5[Cc])';
const hex = (code: number, digits: number): string => code.toString(16).padStart(digits, '0');
const hexPattern = (code: number, digits: number): string =>
  hex(code, digits).replaceAll(/[a-f]/g, (letter) => `[${letter}${letter.toUpperCase()}]`);

function spellingsOf(character: string): string {
  const point = character.codePointAt(0)!;
  const codes = character.split('').map((half) => half.charCodeAt(0));
  return [
    Array.from(Buffer.from(character), (byte) => `%(?:25){0,2}${hexPattern(byte, 2)}`).join(''),
    codes.map((code) => `u${hexPattern(code, 4)}`).join(`${backslash}+`),
    `&#0*${point};|&#x${hexPattern(point, 1)};`,
    ...(character in namedEscapes ? [namedEscapes[character]] : []),
    // Messages are often put on one line.
    /\s/.test(character) ? '\\s' : codes.map((code) => `\\u${hex(code, 4)}`).join(''),
  ].join('|');
}

/** A character with the backslashes before it. What an escape could swallow is in the same unit, such as a second quote. */
const units = /(?:\\*')+|(?:\\*")+|\\*(?:%(?:25)*|[^\\])|\\+/gu;
const unitPatterns = new Map<string, RegExp>();

function sourceOf(unit: string): string {
  const rest = unit.replaceAll('\\', '');
  const count = unit.length - rest.length;
  const backslashes = `${backslash}{0,${16 * count + 15}}`;
  if (/^[a-z\d]?$/i.test(rest)) return count === 0 ? rest : `${backslash}{${count},${16 * count}}${rest}`;
  const [character, ...more] = rest;
  const isQuote = character === "'" || character === '"';
  const suffix = isQuote ? `{${rest.length},${4 * rest.length}}` : more.join('');
  return `(?:${backslashes}(?:${spellingsOf(character!)}))${suffix}`;
}

function patternOf(unit: string): RegExp {
  if (!unitPatterns.has(unit)) unitPatterns.set(unit, new RegExp(sourceOf(unit), 'y'));
  return unitPatterns.get(unit)!;
}

export function matchAt(sticky: RegExp, text: string, at: number): RegExpExecArray | null {
  sticky.lastIndex = at;
  return sticky.exec(text);
}

export function stringsIn(value: unknown, found: string[] = []): string[] {
  if (typeof value === 'string') found.push(value);
  else if (typeof value === 'object' && value !== null)
    for (const inner of Array.isArray(value) ? value : Object.values(value)) stringsIn(inner, found);
  return found;
}

export type Span = [start: number, end: number];

/** Spans may overlap, so that hiding one secret cannot expose the rest of another. */
export function masked(text: string, spans: readonly Span[]): string {
  let shown = '';
  let from = 0;
  for (const [start, end] of spans.toSorted(([a], [b]) => a - b)) {
    if (start >= from) shown += `${text.slice(from, start)}***`;
    from = Math.max(from, end);
  }
  return shown + text.slice(from);
}

class Spelling {
  /** Its beginning, if that has only one spelling. */
  readonly literalHead: string | undefined;
  readonly scope: Scope;
  readonly #value: string;
  readonly #isWord: boolean;
  readonly #head: RegExp;
  readonly #tail: readonly RegExp[];

  constructor(value: string, scope: Scope, isWord: boolean) {
    const all = value.match(units)!;
    const head = all.slice(0, headLength).map(sourceOf).join('');
    // Checkers read the status in an error message. A word may follow an escape, or the code of a color.
    const wordStart = '(?<!HTTP )(?<=^|[^a-zA-Z\\d]|%[\\dA-Fa-f]{2}|\\\\[nrt]|\\[[\\d;]{0,20}m)';
    this.literalHead = /^[a-z\d]{4}/i.exec(value)?.[0];
    this.#value = value;
    this.scope = scope;
    this.#isWord = isWord;
    this.#head = new RegExp(this.#isWord ? wordStart + head : head, 'g');
    this.#tail = all.slice(headLength).map(patternOf);
  }

  spansIn(text: string): Span[] {
    const spans: Span[] = [];
    for (let head = matchAt(this.#head, text, 0); head !== null; ) {
      const end = this.#endOf(text, head);
      const isInWord = this.#isWord && /[a-z\d]/i.test(text.charAt(end ?? 0));
      if (end !== undefined && !isInWord) spans.push([head.index, end]);
      head = matchAt(this.#head, text, end ?? head.index + 1);
    }
    return spans;
  }

  #endOf(text: string, { index, 0: head }: RegExpExecArray): number | undefined {
    let end = index + head.length;
    for (const pattern of this.#tail) {
      const match = matchAt(pattern, text, end);
      if (match === null) {
        // The secret itself may contain what looks like an escape.
        if (text.startsWith(this.#value, index)) return index + this.#value.length;
        return matchAt(cutOff, text, end) === null ? undefined : cutOff.lastIndex;
      }
      end += match[0].length;
    }
    return end;
  }
}

export class SecretValues {
  readonly #secrets = new Map<string, Spelling>();
  /** Rules out most secrets in one pass over a text. An environment has hundreds of spellings. */
  #index: { readonly byHead: Map<string | undefined, Spelling[]>; readonly anyHead: RegExp } | undefined;

  constructor(values: readonly string[] = []) {
    for (const value of values) this.add(value);
  }

  add(given: string, scope: Scope = 'own'): void {
    const value = given.trim();
    if (isTrivial(value)) return;
    this.#addSpelling(value, scope, value.length < (scope === 'own' ? minEmbeddedLength : minDistinctLength));
    const bytes = Buffer.from(value);
    // As in a binary column, and as Node.js prints a buffer, which it cuts off.
    const pairs = Array.from(bytes, (byte) => hex(byte, 2));
    if (value.length >= minEmbeddedLength)
      for (const form of [pairs.join(''), pairs.slice(0, maxPrintedBytes).join(' ')]) this.#addSpelling(form, scope);
    // Inside Base64, whatever was encoded before and after it.
    for (const encoding of ['base64', 'base64url'] as const)
      for (const offset of [0, 1, 2]) {
        const encoded = Buffer.concat([Buffer.alloc(offset), bytes]).toString(encoding);
        // The characters at either end also depend on the neighbouring bytes.
        const start = Math.ceil((4 * offset) / 3);
        const end = Math.floor((4 * (offset + bytes.length)) / 3);
        for (const form of [encoded.slice(start), encoded.slice(start, end)])
          if (form.length >= minEmbeddedLength) this.#addSpelling(form, scope);
      }
  }

  addAll(secrets: readonly Secret[]): this {
    for (const [value, scope] of secrets) this.add(value, scope);
    return this;
  }

  spansIn(text: string, kind: Scope = 'output'): Span[] {
    if (this.#secrets.size === 0) return [];
    if (this.#index === undefined) {
      const byHead = Map.groupBy(this.#secrets.values(), (secret) => secret.literalHead);
      this.#index = { byHead, anyHead: new RegExp([...byHead.keys()].filter(Boolean).join('|') || '(?!)', 'g') };
    }
    const { byHead, anyHead } = this.#index;
    const heads = new Set<string>();
    for (let head = matchAt(anyHead, text, 0); head !== null; head = matchAt(anyHead, text, head.index + 1))
      heads.add(head[0]);
    return [undefined, ...heads]
      .flatMap((head) => byHead.get(head) ?? [])
      .flatMap((secret) => (scopes.indexOf(secret.scope) <= scopes.indexOf(kind) ? secret.spansIn(text) : []));
  }

  /** The number of spellings that it searches for. */
  get size(): number {
    return this.#secrets.size;
  }

  readonly redact = (text: string): string => masked(text, this.spansIn(text));

  #addSpelling(spelling: string, scope: Scope, isWord = false): void {
    if (this.#secrets.has(scope + spelling)) return;
    this.#secrets.set(scope + spelling, new Spelling(spelling, scope, isWord));
    this.#index = undefined;
  }
}

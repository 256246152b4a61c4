/**
 * What the history shows of requests, responses and rows. There is one rule: a value that is recognized as a credential
 * in any place is remembered, and hidden in every place.
 */
import querystring from 'node:querystring';
import type { Redactor, ShownStatement } from '../../contract/application.ts';
import type { Json } from '../../contract/json.ts';
import { isTrivial, masked, minEmbeddedLength, SecretValues } from '../secret-values.ts';
import type { AppResponse } from './definition.ts';
import { isCredential, namedCredentialsIn, secretPathOf } from './secret-names.ts';
import { credentialsIn, readingsOf } from './statement-values.ts';

/** In the summary of a reply. */
const column = /([\w-]+)=(.*?)(?=, |$)/g;
const secretKey = /\b((?:sess|sessions?|tokens?):)([\w.~-]{16,})/gi;
const sqlLiteral = /'((?:[^'\\]|''|\\.)*)(?:'|$)|(?<![\w$.])\d+\b/g;
const maxParameters = 20;

/** The parts of a credential that are recognized when they appear under another name. */
const longWord = /[\w.~-]{12,}/g;
/** A value in a URL, JSON, SQL or the summary of a reply. Elsewhere, a short credential may be an ordinary word. */
const delimitedValue =
  /(?<=["'=/:[,]|= )(?:(?<=")[^"\\]+(?=\\*"(?!:))|[\w.~@+!*%-]+(?=["'\\](?!"?:)|[&/?,;)\]}\s]|$))/g;
const maxKnownWords = 100_000;

const maxLength = 2000;
/** The rest of a text is never shown, so it is not searched. */
const maxSearchedLength = 10 * maxLength;
const maxDepth = 100;

export const isHtmlPage = (body: unknown): body is string =>
  typeof body === 'string' && /^\s*<(!doctype html|html)/i.test(body);

export class Redaction implements Redactor {
  readonly #redact: (text: string) => string;
  /** Oldest first. Each credential, and its long words. */
  readonly #knownWords = new Set<string>();
  readonly #hidden = new SecretValues();
  /** Too short to be recognized in a text. */
  readonly #hiddenValues = new Set<string>();

  /** `redact` removes the declared secrets. */
  constructor(redact: (text: string) => string) {
    this.#redact = redact;
  }

  text(given: string): string {
    const text = this.#redact(beginningOf(given));
    if (this.#isKnown(text) && !isCredentialName(text)) return '***';
    const named = namedCredentialsIn(text);
    for (const span of named) this.#remember(text.slice(...span));
    for (const [, , id] of text.matchAll(secretKey)) this.#remember(id!);
    const hideKnown = (word: string): string => (this.#isKnown(word) && !isCredentialName(word) ? '***' : word);
    return masked(text, [...named, ...this.#hidden.spansIn(text)])
      .replaceAll(longWord, hideKnown)
      .replaceAll(delimitedValue, (value) =>
        hideKnown(querystring.unescape(value)) === '***' ? '***' : hideKnown(value),
      );
  }

  /** A long value becomes the beginning of its JSON. */
  value(given: unknown, max = maxLength): Json {
    this.learnFrom(given);
    let room = max;
    const show = (part: unknown, path: string | undefined, depth: number): unknown => {
      const value = serializable(part);
      if (typeof value !== 'object' || value === null) {
        const shown = this.#scalar(value, path);
        room -= JSON.stringify(shown)?.length ?? 0;
        return shown;
      }
      room--;
      if (depth === maxDepth) return '…';
      const entries: [string, unknown][] = [];
      for (const key of keysOf(value)) {
        if (room < 0) break;
        const inner = show(
          Reflect.get(value, key),
          typeof key === 'string' ? secretPathOf(key, path) : path,
          depth + 1,
        );
        entries.push([typeof key === 'string' ? this.text(key) : '', inner]);
      }
      return Array.isArray(value) ? entries.map(([, element]) => element) : withDistinctKeys(entries);
    };
    const json = JSON.stringify(show(given ?? null, undefined, 0));
    const value = JSON.parse(json) as Json;
    return json.length <= max ? value : `${(typeof value === 'string' ? value : json).slice(0, max)}…`;
  }

  statement({ text: whole, parameters, result }: ShownStatement): ShownStatement {
    const text = this.#redact(beginningOf(whole));
    const shown = parameters.slice(0, maxParameters);
    const { named, suspected } = credentialsIn({ text, parameters, result });
    for (const credential of named) this.#remember(credential);
    // Its other words may be the names of fields, or the prefix of a key.
    for (const credential of suspected) this.#remember(credential, /\d/);
    const summary = result === undefined ? undefined : this.#summary(result);
    const hidden = text.replaceAll(sqlLiteral, (all, quoted?: string) => {
      if (quoted === undefined) return this.#isKnown(all) ? '***' : all;
      return readingsOf(quoted).some((value) => this.#isKnown(value)) ? "'***'" : all;
    });
    const values = shown.map((value) => this.value(value, 200));
    return {
      text: this.value(hidden.replaceAll(/\s+/g, ' ').trim()) as string,
      parameters: parameters.length > maxParameters ? [...values, '…'] : values,
      ...(summary !== undefined && { result: summary }),
    };
  }

  /** Hides the credentials in this response wherever they appear later. */
  learnFrom(body: unknown): void {
    const seen = new Set<object>();
    const paths = new Map<string, string | undefined>();
    const learn = (part: unknown, path: string | undefined, depth: number): void => {
      const value = serializable(part);
      if (isCredential(value, path)) this.#remember(String(value));
      if (typeof value !== 'object' || value === null || depth === maxDepth || seen.has(value)) return;
      seen.add(value);
      if (Array.isArray(value)) for (const element of value) learn(element, path, depth + 1);
      else
        for (const [name, inner] of Object.entries(value)) {
          if (!paths.has(name)) paths.set(name, secretPathOf(name));
          learn(inner, path === undefined ? paths.get(name) : secretPathOf(name, path), depth + 1);
        }
    };
    learn(body, undefined, 0);
  }

  learnFromExchange({ request, headers, body }: AppResponse): void {
    this.learnFrom([body, request, headers]);
  }

  /** Hides a credential whose name does not show that it is one. */
  hide(credential: string): void {
    this.#remember(credential);
    if (credential.length >= minEmbeddedLength && !isCredentialName(credential)) this.#hidden.add(credential);
    else if (!isTrivial(credential)) this.#hiddenValues.add(credential);
  }

  /** One line for an error message. Of an HTML page, only the text. */
  excerpt(body: unknown): string {
    const content = isHtmlPage(body) ? textOfPage(this.#withoutSecrets(beginningOf(body))) : body;
    const value = this.value(content ?? '', 300);
    return (typeof value === 'string' ? value : JSON.stringify(value)).replaceAll(/\s+/g, ' ').trim();
  }

  #withoutSecrets(text: string): string {
    return this.#hidden.redact(this.#redact(text));
  }

  #scalar(value: unknown, path: string | undefined): unknown {
    if (isCredential(value, path)) this.#remember(String(value));
    if (isCredential(value, path) || this.#isKnown(String(value))) return '***';
    if (typeof value === 'number') return this.#withoutSecrets(String(value)) === '***' ? '***' : value;
    return typeof value === 'string' ? this.text(value) : value;
  }

  #isKnown(value: string): boolean {
    return this.#knownWords.has(value) || this.#hiddenValues.has(value);
  }

  #summary(result: string): string {
    const cells = this.#redact(result).replaceAll(
      column,
      (_, name: string, value: string) => `${name}=${this.#scalar(value, secretPathOf(name))}`,
    );
    return this.text(cells);
  }

  /** Of its long words, only those that match `isPart`. */
  #remember(credential: string, isPart = /./): void {
    if (isTrivial(credential)) return;
    // A slice would retain the whole text.
    const copy = Buffer.from(beginningOf(credential)).toString();
    if (copy.length <= maxLength) this.#knownWords.add(copy);
    for (const word of copy.match(longWord) ?? []) if (isPart.test(word)) this.#knownWords.add(word);
    if (this.#knownWords.size <= maxKnownWords) return;
    // In batches, because a set finds its first element by skipping the deleted ones.
    for (const oldest of this.#knownWords) {
      if (this.#knownWords.size <= 0.9 * maxKnownWords) break;
      this.#knownWords.delete(oldest);
    }
  }
}

/** Tests like the password 'password', which would hide the column of that name. */
const isCredentialName = (word: string): boolean => /^(password|secret|token)$/.test(word);

/** Avoids a cut inside a word, since half a credential would not be recognized. */
const beginningOf = (text: string): string =>
  text.length <= maxSearchedLength
    ? text
    : `${text.slice(0, maxSearchedLength - 1).replace(/(?<![\w.~-])[\w.~-]{1,4000}$/, '')}…`;

function serializable(value: unknown): unknown {
  if (typeof value === 'bigint') return String(value);
  const { toJSON } = (value ?? {}) as { toJSON?: unknown };
  return typeof toJSON === 'function' ? toJSON.call(value) : value;
}

const keysOf = (value: object): Iterable<string | number> => (Array.isArray(value) ? value.keys() : Object.keys(value));

/** Several keys may have become `***`. */
function withDistinctKeys(entries: readonly [string, unknown][]): object {
  const fields = new Map<string, unknown>();
  for (const [key, value] of entries) fields.set(fields.has(key) ? `${key} (${fields.size + 1})` : key, value);
  return Object.fromEntries(fields);
}

const textOfPage = (html: string): string =>
  html
    .replaceAll(/<(style|script)\b.*?(<\/\1>|$)|<[^<>]*>|&nbsp;/gis, ' ')
    .replaceAll('&quot;', '"')
    .replaceAll('&#39;', "'")
    .replaceAll(/\s+/g, ' ');

/** What the history shows of requests, responses and rows. */
import type { Redactor, ShownStatement } from '../../contract/application.ts';
import type { Json } from '../../contract/json.ts';
import type { AppResponse } from './definition.ts';

/** Credentials that the application issues, or that the file states in plain text, are known only by their names. */
const secretName =
  'password|passwd|passphrase|pwd|[cx]srf|secret|token|authorization|cookie|api[-_]?key|session[-_]?(?:id|key)|jwt';
const secretField = new RegExp(`${secretName}|^refresh$`, 'i');
const secretParameter = new RegExp(`((?:^|[?&])[\\w.%-]{0,40}(?:${secretName})[\\w.%-]{0,40}=)[^&\\s]+`, 'gi');

const secretColumn = new RegExp(`((?:${secretName})\\w{0,40}=)[^,]+`, 'gi');
/** In JSON that is stored as text. */
const secretProperty = new RegExp(`((?:${secretName})\\w{0,40}\\\\?": ?\\\\?")[^"\\\\]+`, 'gi');
const secretKey = /\b((?:sess|sessions?|tokens?):)[\w.~-]{16,}/gi;
const sqlLiteral = /'((?:[^'\\]|''|\\.)*)'/g;
const maxParameters = 20;

/** The parts of a credential that are recognized when they appear under another name. */
const longWord = /[\w.~-]{12,}/g;
/** A shorter credential may be any value, or part of any text. */
const minHiddenLength = { value: 3, inText: 6 };
const maxKnownWords = 100_000;

const maxLength = 2000;

export const isHtmlPage = (body: unknown): body is string =>
  typeof body === 'string' && /^\s*<(!doctype html|html)/i.test(body);

export class Redaction implements Redactor {
  readonly #redact: (text: string) => string;
  /** Oldest first. Short credentials are in it whole, and are recognized only as the values of a statement. */
  readonly #knownWords = new Set<string>();
  readonly #hidden = new Set<string>();

  /** `redact` removes the declared secrets. */
  constructor(redact: (text: string) => string) {
    this.#redact = redact;
  }

  text(text: string): string {
    return [...this.#hidden]
      .filter(({ length }) => length >= minHiddenLength.inText)
      .reduce((rest, credential) => rest.replaceAll(credential, '***'), this.#redact(text))
      .replaceAll(secretParameter, '$1***')
      .replaceAll(secretProperty, '$1***')
      .replaceAll(secretKey, '$1***')
      .replaceAll(longWord, (word) => (this.#knownWords.has(word) ? '***' : word));
  }

  /** A long value becomes the beginning of its JSON. */
  value(given: unknown, max = maxLength): Json {
    const json = JSON.stringify(given ?? null, (name, value) => {
      if (typeof value === 'bigint') return String(value);
      if (typeof value !== 'object' && this.#hidden.has(String(value))) return '***';
      if (typeof value !== 'string') return value;
      if (!secretField.test(name)) return this.text(value);
      this.#remember(value);
      return '***';
    });
    const value = JSON.parse(json) as Json;
    return json.length <= max ? value : `${(typeof value === 'string' ? value : json).slice(0, max)}…`;
  }

  /** The values of a statement have no names. If it mentions a credential, each long one may be that credential. */
  statement({ text, parameters, result }: ShownStatement): ShownStatement {
    const mentionsSecret = secretField.test(`${text} ${String(parameters[0])}`);
    const isSecret = (value: Json): boolean =>
      typeof value === 'string' && (this.#knownWords.has(value) || (mentionsSecret && /\S{20}/.test(value)));
    const isCommand = /^[A-Z]+$/.test(text);
    const isSecretName = (value: Json | undefined): boolean =>
      /^[\w:.-]+$/.test(String(value)) && secretField.test(String(value));
    const shown =
      isCommand && text.includes('GET') && isSecretName(parameters[0]) && result !== 'null' ? '***' : result;
    const hidden = text
      .slice(0, 10 * maxLength)
      .replaceAll(sqlLiteral, (all, value) => (isSecret(value) ? "'***'" : all));
    const values = parameters
      .slice(0, maxParameters)
      .map((value, at) =>
        isSecret(value) || (isCommand && at > 0 && isSecretName(parameters[at - 1])) ? '***' : this.value(value, 200),
      );
    return {
      text: this.value(hidden.replaceAll(/\s+/g, ' ').trim()) as string,
      parameters: parameters.length > maxParameters ? [...values, '…'] : values,
      ...(result !== undefined && { result: this.text(shown!.replaceAll(secretColumn, '$1***')) }),
    };
  }

  /** Hides the credentials in this response wherever they appear later. */
  learnFrom(body: unknown): void {
    this.value(body);
  }

  learnFromExchange({ request, headers, body }: AppResponse): void {
    this.value([body, request, headers, { cookie: [headers['set-cookie'] ?? []].flat().join() }]);
  }

  /** Hides a credential whose name does not show that it is one. */
  hide(credential: string): void {
    this.#remember(credential);
    if (credential.length >= minHiddenLength.value) this.#hidden.add(credential);
  }

  /** One line for an error message. Of an HTML page, only the text. */
  excerpt(body: unknown): string {
    const content = isHtmlPage(body) ? textOfPage(body.slice(0, 20_000)) : body;
    const value = this.value(content ?? '', 300);
    return (typeof value === 'string' ? value : JSON.stringify(value)).replaceAll(/\s+/g, ' ').trim();
  }

  #remember(credential: string): void {
    for (const word of credential.match(longWord) ?? (credential === '' ? [] : [credential]))
      this.#knownWords.add(word);
    for (const oldest of this.#knownWords) {
      if (this.#knownWords.size <= maxKnownWords) break;
      this.#knownWords.delete(oldest);
    }
  }
}

const textOfPage = (html: string): string =>
  html
    .replaceAll(/<(style|script)\b.*?(<\/\1>|$)|<[^<>]*>|&nbsp;/gis, ' ')
    .replaceAll('&quot;', '"')
    .replaceAll('&#39;', "'")
    .replaceAll(/\s+/g, ' ');

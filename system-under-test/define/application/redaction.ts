/** What the history shows of requests, responses and rows. */
import type { Json } from '../../contract/json.ts';

/** Credentials that the application issues, or that the file states in plain text, are known only by their names. */
const secretName = 'password|passwd|secret|token|authorization|cookie|api[-_]?key|session[-_]?(?:id|key)|jwt';
const secretField = new RegExp(secretName, 'i');
const secretParameter = new RegExp(`((?:^|[?&])[\\w.%-]{0,40}(?:${secretName})[\\w.%-]{0,40}=)[^&\\s]+`, 'gi');

const maxLength = 2000;

export class Redaction {
  readonly #redact: (text: string) => string;

  /** `redact` removes the declared secrets. */
  constructor(redact: (text: string) => string) {
    this.#redact = redact;
  }

  text(text: string): string {
    return this.#redact(text).replaceAll(secretParameter, '$1***');
  }

  /** A long value becomes the beginning of its JSON. */
  value(given: unknown, max = maxLength): Json {
    const json = JSON.stringify(given ?? null, (name, value) => {
      if (typeof value === 'bigint') return String(value);
      if (typeof value !== 'string') return value;
      return secretField.test(name) ? '***' : this.text(value);
    });
    const value = JSON.parse(json) as Json;
    return json.length <= max ? value : `${(typeof value === 'string' ? value : json).slice(0, max)}…`;
  }

  /** One line for an error message. Of an HTML page, only the text. */
  excerpt(body: unknown): string {
    const isPage = typeof body === 'string' && /^\s*<(!doctype|html)/i.test(body);
    const content = isPage ? textOfPage(body.slice(0, 20_000)) : body;
    const value = this.value(content ?? '', 300);
    return (typeof value === 'string' ? value : JSON.stringify(value)).replaceAll(/\s+/g, ' ').trim();
  }
}

const textOfPage = (html: string): string =>
  html.replaceAll(/<(style|script)\b.*?(<\/\1>|$)|<[^<>]*>/gis, ' ').replaceAll(/\s+/g, ' ');

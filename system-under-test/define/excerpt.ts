/** Quotes values and responses in messages. */
import type { HttpResponse } from '../contract/http.ts';

const textOf = (value: unknown): string => (typeof value === 'string' ? value : (JSON.stringify(value) ?? 'nothing'));

export function excerpt(value: unknown): string {
  const text = textOf(value);
  return text.length <= 200 ? text : `${text.slice(0, 200)}…`;
}

/** For the output of a command, whose error may come first or last. */
export const bothEnds = (text: string): string =>
  text.length <= 600 ? text : `${text.slice(0, 400)} … ${text.slice(-200)}`;

/** `redact` gets the whole body, because it would not recognise a truncated secret. */
export const describeResponse = ({ status, body, text }: HttpResponse, redact = (whole: string) => whole): string =>
  `HTTP ${status} ${excerpt(redact(textOf(body ?? text ?? '')))}`.trim();

/** Writes a project's text so that neither YAML nor a template gives it a meaning. */
import type { Json } from '../../../../system-under-test/contract/json.ts';
import { oneLine, printable } from '../../../support/terminal.ts';

/** A template whose value is `text`. */
export const literal = (text: string): string => (text.includes('{{') ? `{{${jsonataLiteral(text)}}}` : text);

/** Has no braces, which would end the template around it. */
export const jsonataLiteral = (value: string | number | boolean): string =>
  JSON.stringify(value).replaceAll('{', '\\u007b').replaceAll('}', '\\u007d');

export const comment = (text: string): string => `# ${oneLine(text)}`;

/** A value in YAML's flow style, on one line. */
export function flow(value: Json): string {
  if (typeof value === 'string') return scalar(value);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(flow).join(', ')}]`;
  const pairs = Object.entries(value).map(([key, inner]) => `${scalar(key)}: ${flow(inner as Json)}`);
  return pairs.length === 0 ? '{}' : `{ ${pairs.join(', ')} }`;
}

function scalar(text: string): string {
  if (/^(--?)?[A-Za-z_/][\w./-]*$/.test(text) && !/^(true|false|null)$/i.test(text)) return text;
  return oneLine(text) === text ? `'${text.replaceAll("'", "''")}'` : printable(JSON.stringify(text));
}

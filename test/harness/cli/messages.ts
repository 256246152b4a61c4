/** Finds the messages in faultline's source. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAst } from 'rolldown/parseAst';

const root = join(import.meta.dirname, '../../..');

export interface Message {
  readonly file: string;
  /** A template has `…` for each of its expressions. */
  readonly text: string;
}

interface SyntaxNode {
  readonly type?: string;
  readonly key?: { readonly name?: string };
  readonly callee?: { readonly property?: { readonly name?: string } };
}

/** The help of a flag, the summary of a model, or the description of a field. */
const isDocumentation = (node: SyntaxNode | null): boolean =>
  (node?.type === 'Property' && ['describe', 'defaultDescription', 'summary'].includes(node.key?.name ?? '')) ||
  (node?.type === 'CallExpression' && node.callee?.property?.name === 'describe');

/** The string literals that contain a space and match `pattern`. */
export function messagesIn(file: string, source: string, pattern: RegExp): Message[] {
  if (!pattern.test(source)) return [];
  const texts: string[] = [];
  JSON.stringify(parseAst(source, { lang: file.endsWith('x') ? 'tsx' : 'ts' }), (_, node) => {
    if (isDocumentation(node)) return undefined;
    if (node?.type === 'Literal' && typeof node.value === 'string') texts.push(node.value);
    if (node?.type === 'TemplateLiteral')
      texts.push(node.quasis.map(({ value }: { value: { cooked: string } }) => value.cooked).join('…'));
    return typeof node === 'bigint' ? undefined : node;
  });
  return texts.filter((text) => text.includes(' ') && pattern.test(text)).map((text) => ({ file, text }));
}

const sources = ['checkers', 'harness', 'nemesis', 'system-under-test/define', 'system-under-test/contract']
  .flatMap((folder) => readdirSync(join(root, folder), { recursive: true }).map((file) => `${folder}/${file}`))
  .filter((file) => /\.tsx?$/.test(file) && !file.includes('node_modules'))
  .map((file) => ({ file, source: readFileSync(join(root, file), 'utf8') }));

export const messages = (pattern: RegExp): Message[] =>
  sources.flatMap(({ file, source }) => messagesIn(file, source, pattern));

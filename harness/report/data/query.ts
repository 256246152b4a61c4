import { none, type Operations, outcomes, processLabel, textAt, textOf } from './operations.ts';

const textFields = ['f', 'key', 'input', 'output', 'result', 'node', 'phase', 'error', 'label'] as const;
const valueFields = ['input', 'output', 'result'] as const;

export const searchHelp =
  'All words must match. Restrict a word to a field with f: key: value: client: outcome: index: node: phase: error: — for example “f:write key:x outcome:unknown”. Put quotes around words with spaces.';

type Term = (row: number) => boolean;

/**
 * Returns the rows that match a query, ascending. Every word must match some field, ignoring case. `f:`, `key:`,
 * `client:`, `index:`, `outcome:`, `node:` and `phase:` match the whole field; `value:` and `error:` match a
 * substring. An empty query matches nothing. Linear in the number of operations.
 */
export function search(operations: Operations, query: string): Int32Array {
  const words = wordsOf(operations, query.toLowerCase());
  if (words.length === 0) return new Int32Array(0);
  const terms = words.map((word) => termOf(operations, word));
  const rows: number[] = [];
  for (let row = 0; row < operations.length; row++) {
    if (terms.every((term) => term(row))) rows.push(row);
  }
  return Int32Array.from(rows);
}

interface Word {
  /** Empty if the word names none. */
  readonly field: string;
  readonly needle: string;
}

const wordPattern = /(?:(\w+):)?(?:"((?:[^"\\]|\\.)*)"(?!\S)|(\S+))/g;

/** Quotes hold a string together. A key of the history needs none, even if it has spaces. */
function wordsOf({ columns, texts }: Operations, query: string): Word[] {
  const spacedKeys = Array.from(new Set(query.includes('key:') ? columns.key : []), (code) => texts[code] ?? '')
    .filter((key) => /\s/.test(key))
    .map((key) => key.toLowerCase())
    .sort((a, b) => b.length - a.length);
  const words: Word[] = [];
  const pattern = new RegExp(wordPattern);
  for (let match = pattern.exec(query); match !== null; match = pattern.exec(query)) {
    const [, field = '', quoted, plain = ''] = match;
    const at = match.index + 'key:'.length;
    const key = field === 'key' ? spacedKeys.find((one) => `${query} `.startsWith(`${one} `, at)) : undefined;
    if (key !== undefined) pattern.lastIndex = at + key.length;
    words.push({ field, needle: key ?? (quoted === undefined ? plain : textOf(quoted.replaceAll(/\\(.)/g, '$1'))) });
  }
  return words;
}

function termOf(operations: Operations, { field, needle }: Word): Term {
  const { columns } = operations;
  switch (field) {
    case 'f':
    case 'key':
    case 'node':
    case 'phase':
      return textTerm(operations, [field], needle, 'whole');
    case 'value':
      return textTerm(operations, valueFields, needle, 'part');
    case 'error':
      return textTerm(operations, ['error'], needle, 'part');
    case 'client':
    case 'process':
      return processTerm(operations, needle);
    case 'index': // either event of the operation: users copy indexes from the file
      return (row) => columns.index[row] === Number(needle) || columns.completionIndex[row] === Number(needle);
    case 'outcome':
      return (row) => outcomes[columns.outcome[row]!] === needle;
    default:
      return textTerm(operations, textFields, field === '' ? needle : `${field}:${needle}`, 'part');
  }
}

function processTerm(operations: Operations, needle: string): Term {
  const { process } = operations.columns;
  const names = [needle, `p${needle}`];
  const matching = new Set(
    [...new Set(process)].filter((id) => names.includes(processLabel(operations, id).toLowerCase())),
  );
  return (row) => matching.has(process[row]!);
}

/** Compares each distinct string once, regardless of how many rows use it. Inline numbers are compared per row. */
function textTerm(
  { columns, texts }: Operations,
  fields: readonly (typeof textFields)[number][],
  needle: string,
  extent: 'whole' | 'part',
): Term {
  const matches = (text: string): boolean => (extent === 'whole' ? text === needle : text.includes(needle));
  const matching = texts.map((text) => matches(text.toLowerCase()));
  const isDigits = /^\d*$/.test(needle);
  const searched = fields.map((field) => columns[field]);
  return (row) => {
    for (const column of searched) {
      const code = column[row]!;
      if (code > none ? matching[code]! : code < none && isDigits && matches(textAt(texts, code)!)) return true;
    }
    return false;
  };
}

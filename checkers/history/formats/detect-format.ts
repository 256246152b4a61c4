import { findHeader, firstLine, isSpaceAligned } from './csv-header.ts';
import { isRecordedOperation } from './operations-reader.ts';

/**
 * The formats of history files.
 *
 * @example
 * import { formats } from 'faultline/checkers';
 *
 * console.log(formats.join(', ')); // jsonl, json, edn, jepsen-log, csv
 */
export const formats = ['jsonl', 'json', 'edn', 'jepsen-log', 'csv'] as const;
/** The format of a history file: JSON lines, a JSON array, EDN, the log of a Jepsen test, or a table (CSV, TSV). */
export type Format = (typeof formats)[number];

/**
 * Detects the format of a history from its first characters, or else from the file name. Returns `undefined` on failure.
 *
 * Content takes precedence, because a wrong guess from the name would produce an error on every line.
 *
 * @example
 * import { detectFormat } from 'faultline/checkers';
 *
 * console.log(detectFormat('{:process 0, :type :invoke, :f :read}')); // edn
 */
export function detectFormat(prefix: string, name = ''): Format | undefined {
  const text = prefix.replace(/^(?:\s|,|;.*(?:\n|$))+/, '');
  if (/^(?:[[(]\s*)?\{\s*"[^"]*"\s+[^\s:]/.test(text)) return 'edn';
  const json = text.replace(comments, '').replace(/^\[\s*/, '[');
  const isArray = json.startsWith('[') && /^(?:\{\s*"|\]\s*(?:```\s*)?$)/.test(json.slice(1).replace(comments, ''));
  if (isArray || /^\{\s*\n\s*"/.test(json)) return 'json';
  if (/^\{\s*"/.test(json)) return isRecordedOperation(firstLine(json)) ? 'json' : 'jsonl';
  if (/^(?:[[(]\s*(?:;.*\n\s*)*)?(?:#:?[\w./-]+\s*)?\{\s*:/.test(text) || /^#_/.test(text)) return 'edn';
  // Looking for a header would take a third as long as reading such a log.
  if (/^\w+ +jepsen\.util - \d+\s+:invoke\s/.test(text)) return 'jepsen-log';
  if (findHeader(prefix) !== undefined) return 'csv';
  if (/^.*(?:^|\s)(?:\d+|:[\w-]+)\s+:(?:invoke|ok|fail|info)\s+:/m.test(text)) return 'jepsen-log';
  if (isSpaceAligned(text) || /^"?\w+"?(?:[,;\t|]"?\w*"?){2,}\s*\n/.test(text)) return 'csv';
  const extension = /\.(\w+)$/.exec(name)?.[1]?.toLowerCase();
  switch (extension) {
    case 'jsonl':
    case 'ndjson':
    case 'json':
      return 'jsonl';
    case 'edn':
      return 'edn';
    case 'log':
    case 'txt':
      return 'jepsen-log';
    case 'csv':
    case 'tsv':
      return 'csv';
    default:
      return undefined;
  }
}

/** Comment lines and code fences at the beginning of a text. */
const comments = /^(?:(?:\/\/|#|```).*[\r\n]\s*)+/;

import type { Outcome, Value } from '../../../checkers/history/operation.ts';

/**
 * The operations of a history for display: integer columns with one row per operation, in invocation order. A string
 * (key, value, function, node, phase or error) is a position in `texts`. `none` means absent, and codes below `none`
 * are inline natural numbers; see `codeOfNumber`.
 *
 * Not suitable for checking: long values are truncated, and a completion keeps its time even if the client had already
 * timed out. The checkers use their own exact history.
 */
export interface Operations {
  readonly length: number;
  readonly columns: Columns;
  readonly texts: readonly string[];
}

export type Columns = Readonly<Record<Exclude<ColumnName, TimeName>, Int32Array> & Record<TimeName, Float64Array>>;
type TimeName = 'invokedNs' | 'completedNs';

const columnNames = [
  /** The operation's position in invocation order, from 0. Checker details refer to this. */
  'number',
  /** `index` of the invocation in the history file. Verdicts refer to this. */
  'index',
  /** `index` of the completion, `none` if there is none. */
  'completionIndex',
  'invokedNs',
  /** When the client learned the outcome, or gave up waiting; `none` if it did neither. */
  'completedNs',
  'process',
  /** Position in `outcomes`. */
  'outcome',
  'f',
  'key',
  'input',
  'output',
  'result',
  'node',
  'phase',
  'error',
  /** Replaces the usual summary of the operation: `POST /seats/7 → 201`. */
  'label',
] as const;
type ColumnName = (typeof columnNames)[number];

export const none = -1;
export const outcomes = ['ok', 'failed', 'unknown'] as const satisfies readonly Outcome[];
export const ok = 0;
export const failed = 1;
export const unknown = 2;

/** Operation counts by phase and then by function, in order of appearance. Never truncated. */
export type Counts = Record<string, Record<string, Record<Outcome, number>>>;

/** Values often count up, so natural numbers bypass the string table: 0, 1, 2, ... are encoded as -2, -3, -4, ... */
export const codeOfNumber = (natural: number): number => none - 1 - natural;
export const maxNatural = 2 ** 30;

/** Decodes an inline number or a table entry; undefined for `none`. */
export const textAt = (texts: readonly string[], code: number): string | undefined =>
  code < none ? String(none - 1 - code) : texts[code];

/** Matches strings that would look like another JSON type without their quotes. */
const ambiguous = /^$|^[-\d[{"]|^(null|true|false)$/;

/** Formats a value as JSON, omitting the quotes of a top-level string if that is unambiguous. */
export function textOf(value: Value, maxLength = Number.POSITIVE_INFINITY): string {
  const text = typeof value === 'string' && !ambiguous.test(value) ? value : JSON.stringify(value);
  return text.length <= maxLength ? text : `${text.slice(0, maxLength)}… (${text.length} characters)`;
}

/** The inverse of `textAt`; `none` if the text is neither in the table nor a natural number. */
export function codeOfText(texts: readonly string[], text: string): number {
  const isNatural = /^(0|[1-9]\d{0,9})$/.test(text) && Number(text) <= maxNatural;
  return isNatural ? codeOfNumber(Number(text)) : texts.indexOf(text);
}

/** One row as an object, for a detail pane or a table. */
export interface Row {
  readonly row: number;
  readonly index: number;
  readonly completionIndex: number | undefined;
  readonly invokedNs: number;
  readonly completedNs: number | undefined;
  /** Negative if the history identifies the process by name. */
  readonly process: number;
  /** The process number or name. */
  readonly processName: string;
  readonly outcome: Outcome;
  readonly f: string;
  readonly key: string | undefined;
  readonly input: string | undefined;
  readonly output: string | undefined;
  readonly result: string | undefined;
  readonly node: string | undefined;
  readonly phase: string | undefined;
  readonly error: string | undefined;
  readonly label?: string | undefined;
}

/** Encodes a named process from the position of its name in `texts`, avoiding `none`. */
export const processOfName = (text: number): number => none - 1 - text;

const processName = (texts: readonly string[], process: number): string =>
  process > none ? String(process) : texts[none - 1 - process]!;

/** A compact label: `p3`, or the name. */
export const processLabel = ({ texts }: Pick<Operations, 'texts'>, process: number): string =>
  process > none ? `p${process}` : processName(texts, process);

export function rowOf({ columns, texts }: Operations, row: number): Row {
  const number = (name: ColumnName): number | undefined => {
    const value = columns[name][row];
    return value === undefined || value === none ? undefined : value;
  };
  const text = (name: ColumnName): string | undefined => textAt(texts, columns[name][row] ?? none);
  return {
    row,
    index: columns.index[row]!,
    completionIndex: number('completionIndex'),
    invokedNs: columns.invokedNs[row]!,
    completedNs: number('completedNs'),
    process: columns.process[row]!,
    processName: processName(texts, columns.process[row]!),
    outcome: outcomes[columns.outcome[row]!]!,
    f: text('f') ?? '',
    key: text('key'),
    input: text('input'),
    output: text('output'),
    result: text('result'),
    node: text('node'),
    phase: text('phase'),
    error: text('error'),
    label: text('label'),
  };
}

/** The row of the invocation with this event index, or `none`. */
export const rowOfIndex = ({ columns }: Operations, index: number): number => rowWith(columns.index, index);

/** The row of the operation with this number, or `none`. */
export const rowOfNumber = ({ columns }: Operations, number: number): number => rowWith(columns.number, number);

function rowWith(column: Int32Array, value: number): number {
  const row = lowerBound(column, value);
  return column[row] === value ? row : none;
}

/** The first position in an ascending column whose value is at least `target`; `length` if there is none. */
export function lowerBound(column: Float64Array | Int32Array, target: number, length = column.length): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (column[middle]! < target) low = middle + 1;
    else high = middle;
  }
  return low;
}

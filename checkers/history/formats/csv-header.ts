import { normalizedName, synonyms } from './operation-names.ts';

/** The first synonym of each column is its own name. */
const columnNames = {
  process: 'process processid proc pid client clientid thread threadid worker workerid session sessionid',
  type: 'type eventtype status outcome event',
  f: 'f op operation optype opname operationtype function func fn method action command cmd',
  key: 'key k register object',
  value: 'value val v',
  input: 'input arg args argument arguments',
  output: 'output returnvalue returned retval ret response readvalue valueread observed',
  result: 'result',
  time: 'time timestamp ts t datetime at',
  start:
    'start starttime starttimestamp startts started startedat begin begintime call calltime invoke invoketime invoked invokedat',
  end: 'end endtime endtimestamp endts ended endedat finish finishtime finished finishedat stop return returntime returnedat completed completedat',
  index: 'index idx seq',
  node: 'node server',
  error: 'error err',
  phase: 'phase',
  final: 'final',
};

export type Column = keyof typeof columnNames;

export const columns = Object.keys(columnNames) as readonly Column[];

const meanings = synonyms(columnNames);

export const columnNamed = (normalized: string): Column | undefined => meanings.get(normalized);

/** The power of ten that turns each unit into nanoseconds. */
const units = new Map([
  ...['ns', 'nanos', 'nanoseconds'].map((unit) => [unit, 0] as const),
  ...['us', 'µs', 'μs', 'micros', 'microseconds'].map((unit) => [unit, 3] as const),
  ...['ms', 'millis', 'milliseconds'].map((unit) => [unit, 6] as const),
  ...['s', 'sec', 'secs', 'seconds'].map((unit) => [unit, 9] as const),
]);

export interface Heading {
  readonly name: string;
  /** `undefined` for a column that is not read. */
  readonly column: Column | undefined;
  /** For a time column whose name ends with a unit, the power of ten that converts it to nanoseconds. */
  readonly exponent?: number;
}

function headingOf(name: string): Heading {
  const normalized = normalizedName(name);
  const column = meanings.get(normalized);
  if (column !== undefined) return { name, column };
  for (const [unit, exponent] of units) {
    const timed = normalized.endsWith(unit) ? meanings.get(normalized.slice(0, -unit.length)) : undefined;
    if (timed === 'time' || timed === 'start' || timed === 'end') return { name, column: timed, exponent };
  }
  return { name, column: undefined };
}

/**
 * Maps the cells of a header row to columns. A canonical name takes precedence over a synonym, which is then ignored.
 */
export function headingsOf(names: readonly string[]): Heading[] {
  let headings = names.map(headingOf);
  const has = (column: Column) => headings.some((heading) => heading.column === column);
  const isCanonical = ({ name, column }: Heading) => normalizedName(name) === column;
  // Without another column for it, "type" is the type of the operation, unless it is needed for the type of the event.
  if (!has('f') && (has('start') || headings.filter(({ column }) => column === 'type').length > 1))
    headings = headings.map((heading) =>
      heading.column === 'type' && isCanonical(heading) ? { ...heading, column: 'f' } : heading,
    );
  const own = new Set(headings.filter(isCanonical).map(({ column }) => column));
  return headings.map((heading) =>
    own.has(heading.column) && !isCanonical(heading) ? { ...heading, column: undefined } : heading,
  );
}

/** The header must appear within this many lines; title rows may precede it. */
export const maxHeaderLine = 50;

const separators = [',', ';', '\t', '|', '│'];

export interface Header {
  /** 1-based. */
  readonly line: number;
  readonly separator: string;
}

/** Whether the cells name at least three columns. `known` caches the columns, since cells recur in a file without a header. */
function isHeader(cells: readonly string[], known = new Map<string, Column | undefined>()): boolean {
  const found = new Set<Column | undefined>();
  for (const cell of cells) {
    if (!known.has(cell)) known.set(cell, /[{}]/.test(cell) ? undefined : headingOf(cell).column);
    found.add(known.get(cell));
  }
  found.delete(undefined);
  return found.size >= 3;
}

/** The first line that names three columns of a history, and its separator. */
export function findHeader(prefix: string): Header | undefined {
  const lines = prefix.split(/\r\n?|\n/, maxHeaderLine);
  const declared = /^"?sep=(.)/i.exec(lines[0] ?? '')?.[1];
  const known = new Map<string, Column | undefined>();
  for (const [at, line] of lines.entries()) {
    const separator = (declared === undefined ? separators : [declared, ...separators]).find(
      (each) => line.length < 4096 && line.includes(each) && isHeader(line.split(each), known),
    );
    if (separator !== undefined) return { line: at + 1, separator };
  }
  return undefined;
}

/** True if the first line is a header whose columns are separated only by spaces. */
export const isSpaceAligned = (prefix: string): boolean =>
  /^[\w ]+$/.test(firstLine(prefix)) && isHeader(firstLine(prefix).split(/ +/));

export const firstLine = (text: string): string => /\S[^\r\n]*/.exec(text)?.[0] ?? '';

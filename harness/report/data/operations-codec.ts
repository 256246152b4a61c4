import type { Column } from './container.ts';
import { type Columns, none, type Operations } from './operations.ts';

/**
 * The operation columns in a lossless delta encoding, except that large histories round times to `unitNs`. Most values
 * are predictable from earlier rows, and the residuals compress to a few bits.
 */
export interface EncodedOperations {
  /** The unit of all times. */
  readonly unitNs: number;
  readonly columns: Readonly<Record<string, Column>>;
}

/**
 * From this size on, times are rounded to microseconds. No chart is finer, and a million operations then fit in 10 MB.
 */
const manyOperations = 100_000;
const longRunNs = 1e9;

export function encodeOperations({ columns, length }: Operations): EncodedOperations {
  const { invokedNs, completedNs, index, completionIndex, process, input, output, key } = columns;
  const unitNs = length >= manyOperations && (invokedNs[length - 1] ?? 0) >= longRunNs ? 1_000 : 1;
  const coded = <C extends Column>(column: C, code: (row: number) => number): C => {
    for (let row = 0; row < length; row++) column[row] = code(row);
    return column;
  };
  const small = (code: (row: number) => number): Column => coded(new Int32Array(length), code);
  const large = (code: (row: number) => number): Column => coded(new Float64Array(length), code);
  const units = (ns: number): number => Math.floor(ns / unitNs);

  const inputs = new DeltaCoder();
  const outputs = new OutputPredictor();
  const back = new Map<number, number>(); // the last row of each process
  const processes: number[] = [];
  return {
    unitNs,
    columns: {
      number: small((row) => columns.number[row]! - (columns.number[row - 1] ?? none) - 1),
      index: small((row) => index[row]! - (index[row - 1] ?? none) - 1),
      completionIndex: small((row) => (completionIndex[row] === none ? 0 : completionIndex[row]! - index[row]!)),
      invoked: large((row) => units(invokedNs[row]!) - units(invokedNs[row - 1] ?? 0)),
      took: large((row) =>
        completedNs[row] === none ? 0 : withoutZero(units(completedNs[row]!) - units(invokedNs[row]!)),
      ),
      processBack: small((row) => {
        const last = back.get(process[row]!);
        back.set(process[row]!, row);
        if (last === undefined) processes.push(process[row]!);
        return last === undefined ? 0 : row - last;
      }),
      processes: Int32Array.from(processes),
      input: small((row) => inputs.code(input[row]!)),
      output: small((row) => outputs.code(key[row]!, input[row]!, output[row]!)),
      ...Object.fromEntries(plainColumns.map((name) => [name, small((row) => columns[name][row]! - none)])),
    },
  };
}

/** Columns that are only offset, so that `none` becomes 0. */
const plainColumns = ['outcome', 'f', 'key', 'result', 'node', 'phase', 'error', 'label'] as const;

export function decodeOperations({ unitNs, columns: from }: EncodedOperations): Columns {
  const column = (name: string): Column => {
    const found = from[name];
    if (found === undefined) throw new Error(`the report has no column ${name}`);
    return found;
  };
  const { length } = column('index');
  const number = new Int32Array(length);
  const index = new Int32Array(length);
  const completionIndex = new Int32Array(length);
  const invokedNs = new Float64Array(length);
  const completedNs = new Float64Array(length);
  const process = new Int32Array(length);
  const columns = { number, index, completionIndex, invokedNs, completedNs, process };

  runningSum(column('number'), number);
  runningSum(column('index'), index);
  const ends = column('completionIndex');
  const starts = column('invoked');
  const took = column('took');
  const back = column('processBack');
  const processes = column('processes');
  let at = 0;
  let seen = 0;
  for (let row = 0; row < length; row++) {
    completionIndex[row] = ends[row] === 0 ? none : index[row]! + ends[row]!;
    at += starts[row]!;
    invokedNs[row] = at * unitNs;
    completedNs[row] = took[row] === 0 ? none : (at + withZero(took[row]!)) * unitNs;
    process[row] = back[row] === 0 ? processes[seen++]! : process[row - back[row]!]!;
  }
  const same = Object.fromEntries(plainColumns.map((name) => [name, shifted(column(name), none)])) as Pick<
    Columns,
    (typeof plainColumns)[number]
  >;
  return { ...columns, ...same, ...valuesOf(column('input'), column('output'), same.key) };
}

/** Decodes a column that mostly increases by one. */
function runningSum(from: Column, to: Int32Array): void {
  let sum = none;
  for (let row = 0; row < to.length; row++) {
    sum += from[row]! + 1;
    to[row] = sum;
  }
}

/** Works in place, because allocating a million rows takes longer than filling them. */
function shifted(column: Column, by: number): Int32Array {
  const to = column instanceof Int32Array ? column : Int32Array.from(column);
  for (let row = 0; row < to.length; row++) to[row]! += by;
  return to;
}

function valuesOf(inputs: Column, outputs: Column, key: Column): Pick<Columns, 'input' | 'output'> {
  const input = new Int32Array(inputs.length);
  const output = new Int32Array(inputs.length);
  const deltas = new DeltaCoder();
  const latest = new OutputPredictor();
  for (let row = 0; row < input.length; row++) {
    input[row] = deltas.value(inputs[row]!);
    output[row] = latest.value(key[row]!, input[row]!, outputs[row]!);
  }
  return { input, output };
}

/** Zero is reserved for `none`. */
const withoutZero = (difference: number): number => (difference >= 0 ? difference + 1 : difference);
const withZero = (code: number): number => (code > 0 ? code - 1 : code);

/** Arguments often count up, so each is encoded as the difference from the previous one. */
class DeltaCoder {
  private last = 0;

  code(value: number): number {
    if (value === none) return 0;
    const code = withoutZero(value - this.last);
    this.last = value;
    return code;
  }

  value(code: number): number {
    if (code === 0) return none;
    this.last += withZero(code);
    return this.last;
  }
}

/**
 * Predicts an output from the operation's input or, for a read, from the key's last value. A collision between keys
 * only costs compression.
 */
class OutputPredictor {
  private readonly latest = new Int32Array(4096);

  code(key: number, input: number, output: number): number {
    const expected = this.expected(key, input);
    if (output === none) return 0;
    this.latest[key & 4095] = output;
    return withoutZero(output - expected);
  }

  value(key: number, input: number, code: number): number {
    const expected = this.expected(key, input);
    if (code === 0) return none;
    const output = expected + withZero(code);
    this.latest[key & 4095] = output;
    return output;
  }

  private expected(key: number, input: number): number {
    if (input !== none) this.latest[key & 4095] = input;
    return this.latest[key & 4095]!;
  }
}

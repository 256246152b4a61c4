import { type Budget, CannotCheck } from '../../framework/budget.ts';
import type { Notes } from '../../framework/notes.ts';
import type { Skipped } from '../../framework/skipped.ts';
import { ABSENT, FAILED, type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { canonical, isList } from '../../history/tables/values.ts';

/** A response that places an element at an offset. */
export interface RecordObservation {
  readonly offset: number;
  /** Canonical JSON. */
  readonly element: string;
  readonly op: number;
}

export interface Fetch {
  readonly op: number;
  readonly from: number;
  readonly records: readonly RecordObservation[];
  /** The earlier operation that determined `from`, if the fetch has no offset argument. */
  readonly positionedBy?: number;
  /** A failed operation since `positionedBy`, which must not have moved the reader. */
  readonly afterAbort?: number;
}

/** The parsed operations on one log. */
export interface LogRecords {
  /** The words that messages use for the operations. */
  readonly terms: Readonly<Record<'produce' | 'produced' | 'fetch' | 'fetched', string>>;
  /** Each element's first produce that did not fail, or else a failed one. */
  readonly producers: ReadonlyMap<string, number>;
  /** Elements that may have been added more than once. */
  readonly repeated: ReadonlySet<string>;
  /** The most recently invoked produce, or -1. */
  readonly lastProduce: number;
  readonly acknowledged: readonly RecordObservation[];
  /** False if a produce may get a lower offset than one that another client completed before it. Default: true. */
  readonly isOrderedInRealTime?: boolean;
  /** The fetches whose records are known. */
  readonly fetches: readonly Fetch[];
  /** The elements whose loss was reported. `LogCheck` adds to it, and does not also report them as skipped. */
  readonly reportedLost: Set<string>;
}

const terms = { produce: 'produce', produced: 'produced', fetch: 'fetch', fetched: 'fetched' };

/** Updates `LogRecords.producers`. Returns false if an earlier operation may have added the element too. */
export function addProducer(history: History, producers: Map<string, number>, element: string, op: number): boolean {
  const earlier = producers.get(element);
  if (earlier !== undefined && history.outcome[earlier] !== FAILED) return history.outcome[op] === FAILED;
  producers.set(element, op);
  return true;
}

/** The index of the first of the sorted observations at or after this offset. */
export function lowerBound(observations: readonly RecordObservation[], offset: number): number {
  let low = 0;
  for (let high = observations.length; low < high; ) {
    const middle = (low + high) >>> 1;
    if (observations[middle]!.offset < offset) low = middle + 1;
    else high = middle;
  }
  return low;
}

export function parseLogRecords(
  history: History,
  operations: Int32Array,
  budget: Budget,
  skipped: Skipped,
  notes: Notes,
): LogRecords {
  const [produce, fetch] = ['produce', 'fetch'].map((name) => history.names.find(name));
  const valueIn = (column: ArrayLike<number>, op: number): Value | undefined =>
    column[op] === ABSENT ? undefined : history.values.get(column[op]!);
  const malformedError = (op: number, what: string) =>
    new CannotCheck(`the operation at index ${history.index(op)} ${what}`);
  const producers = new Map<string, number>();
  const acknowledged: RecordObservation[] = [];
  const fetches: Fetch[] = [];
  const repeated = new Set<string>();
  let lastProduce = -1;
  const checkResult = (op: number): void => {
    const result = valueIn(history.result, op) ?? true;
    if (result === false)
      throw malformedError(op, 'has the result false: record an operation that did not apply with the type fail');
    if (result !== true) notes.add('result', () => [`ignored the result ${canonical(result).slice(0, 80)}`, op]);
  };
  const recordProduce = (op: number): void => {
    checkResult(op);
    const input = valueIn(history.input, op);
    const output = valueIn(history.output, op);
    if (input === undefined) throw malformedError(op, 'has no element');
    const element = canonical(input);
    lastProduce = op;
    if (!addProducer(history, producers, element, op)) {
      repeated.add(element);
      skipped.partly(malformedError(op, `produces ${element} again: the elements of a log must be unique`).message);
    }
    if (history.outcome[op] !== OK) return;
    if (isOffset(output)) acknowledged.push({ offset: output, element, op });
    else skipped.partly(malformedError(op, 'must return an integer offset').message);
  };
  const recordFetch = (op: number): void => {
    checkResult(op);
    const input = valueIn(history.input, op);
    const output = valueIn(history.output, op);
    if (!isOffset(input)) throw malformedError(op, 'must specify an integer start offset');
    if (!isList(output) || !output.every(isRecord)) throw malformedError(op, 'must return a list of [offset, element]');
    const records = output.map(([offset, element]) => ({ offset, element: canonical(element), op }));
    fetches.push({ op, from: input, records });
  };
  for (const op of operations) {
    budget.step();
    if (history.f[op] === produce) skipped.operation(op, recordProduce);
    else if (history.f[op] === fetch && history.outcome[op] === OK) skipped.operation(op, recordFetch);
  }
  return { terms, producers, repeated, lastProduce, acknowledged, fetches, reportedLost: new Set() };
}

export const isOffset = (value: Value | undefined): value is number => Number.isSafeInteger(value);

export const isRecord = (value: Value): value is readonly [number, Value] =>
  isList(value) && value.length === 2 && isOffset(value[0]);

import { ABSENT, NEVER } from '../../history/history.ts';
import { UPDATED, WRITE } from '../micro-operations.ts';
import { INITIAL, type OperationTimes, type ReadSources } from './accesses.ts';

/** A subset of the transactions, renumbered so that the cost of searching it depends only on its own size. */
export interface Subhistory {
  readonly sources: ReadSources;
  /** The transactions of the subset, numbered from 0. */
  readonly transactions: Int32Array;
}

/** `ops` are operation numbers in ascending order. */
export function subhistoryOf({ micro, source, readKind }: ReadSources, ops: Int32Array): Subhistory {
  const first = new Int32Array(ops.length + 1);
  for (const [at, op] of ops.entries()) first[at + 1] = first[at]! + micro.first[op + 1]! - micro.first[op]!;
  const size = first[ops.length]!;
  const part = {
    source: new Int32Array(size).fill(ABSENT),
    about: new Uint8Array(size),
    key: new Int32Array(size),
    kind: new Uint8Array(size),
    previous: new Int32Array(size).fill(ABSENT),
  };
  const keys = new Map<number, number>();
  const numberOf = new Map<number, number>();
  for (const [at, op] of ops.entries()) {
    const offset = first[at]! - micro.first[op]!;
    for (let row = micro.first[op]!; row < micro.first[op + 1]!; row++) {
      const key = micro.key[row]!;
      if (!keys.has(key)) keys.set(key, keys.size);
      part.key[row + offset] = keys.get(key)!;
      part.kind[row + offset] = micro.kind[row]!;
      part.about[row + offset] = readKind[row]!;
      if (micro.previous[row] !== ABSENT) part.previous[row + offset] = micro.previous[row]! + offset;
      if (micro.isWrite(row)) numberOf.set(row, row + offset);
    }
  }
  for (const [at, op] of ops.entries()) {
    for (let row = micro.first[op]!; row < micro.first[op + 1]!; row++) {
      const write = source[row]!;
      part.source[row + first[at]! - micro.first[op]!] = write === INITIAL ? INITIAL : (numberOf.get(write) ?? ABSENT);
    }
  }
  const { key, kind, previous } = part;
  const rows = {
    history: timesOf(micro.history, ops),
    first,
    key,
    kind,
    previous,
    keys: keys.size,
    isWrite: (row: number) => (kind[row]! & WRITE) !== 0,
    isUpdated: (row: number) => (kind[row]! & UPDATED) !== 0,
  };
  return {
    sources: { micro: rows, source: part.source, readKind: part.about },
    transactions: ops.map((_, at) => at),
  };
}

/** Renumbers event positions from 0, preserving their order. */
function timesOf({ process, outcome, invokedAt, completedAt }: OperationTimes, ops: Int32Array): OperationTimes {
  const ends = ops.map((op) => completedAt[op]!).filter((end) => end !== NEVER);
  const positions = new Map<number, number>();
  const events = new Int32Array([...ops.map((op) => invokedAt[op]!), ...ends]).sort();
  for (const [at, position] of events.entries()) positions.set(position, at);
  const part = {
    eventCount: events.length,
    process: ops.map((op) => process[op]!),
    outcome: Uint8Array.from(ops, (op) => outcome[op]!),
    invokedAt: ops.map((op) => positions.get(invokedAt[op]!)!),
    completedAt: ops.map((op) => positions.get(completedAt[op]!) ?? NEVER),
  };
  return { ...part, precedes: (a, b) => part.completedAt[a]! < part.invokedAt[b]! };
}

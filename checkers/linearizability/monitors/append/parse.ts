import type { Value } from '../../../history/operation.ts';
import { isList } from '../../../history/tables/values.ts';
import type { ByValue, Operations } from './operations.ts';

/** The operations that have one value. Groups are compared by identity. */
export type Group = readonly number[];

/** One way to split a value into a written value and appended values. */
export interface Parse {
  readonly writes: Group;
  readonly appends: readonly Group[];
}

export interface Parses {
  /** At most one for each written value. */
  readonly all: Parse[];
  /** The length of the longest prefix of the value that has a parse. */
  longestPrefix: number;
}

/** Returns `undefined` if the text after some written value splits into appended values in several ways. */
export function parsesOf(value: Value, operations: Operations, checkpoint: () => void): Parses | undefined {
  if (typeof value === 'string') return parseString(value, operations, checkpoint);
  if (isList(value)) return parseList(value, operations);
  const writes = operations.writes.get(value);
  return { all: writes === undefined ? [] : [{ writes, appends: [] }], longestPrefix: 0 };
}

function parseList(list: readonly Value[], { writes, appends }: Operations): Parses {
  const parses: Parses = { all: [], longestPrefix: 0 };
  const groups = list.map((item) => appends.get(item));
  const startFrom = (written: Value, length: number): void => {
    const group = writes.get(written);
    if (group === undefined) return;
    const unknown = groups.indexOf(undefined, length);
    if (unknown < 0) parses.all.push({ writes: group, appends: groups.slice(length) as Group[] });
    else parses.longestPrefix = Math.max(parses.longestPrefix, unknown);
  };
  if (list.length > 0) startFrom(null, 0);
  for (const length of writes.listLengths) if (length <= list.length) startFrom(list.slice(0, length), length);
  return parses;
}

function parseString(text: string, { writes, appends }: Operations, checkpoint: () => void): Parses | undefined {
  const parses: Parses = { all: [], longestPrefix: 0 };
  for (const length of writes.stringLengths) {
    const group = length <= text.length ? writes.get(text.slice(0, length)) : undefined;
    if (group === undefined) continue;
    const last = longestSplit(text, length, appends, checkpoint);
    parses.longestPrefix = Math.max(parses.longestPrefix, last.end);
    if (last.end < text.length) continue;
    const groups: Group[] = [];
    for (let piece = last; piece.previous !== undefined; piece = piece.previous) {
      if (piece.ambiguous) return undefined;
      groups.push(piece.group);
    }
    parses.all.push({ writes: group, appends: groups.reverse() });
  }
  return parses;
}

/** An appended value in a string, linked to the one before it. */
interface Piece {
  readonly end: number;
  readonly group: Group;
  readonly previous: Piece | undefined;
  /** Another piece ends at the same position. */
  ambiguous: boolean;
}

const lookupsPerCheckpoint = 0x1000;

/** Splits as much of the text after `start` as possible into appended values, and returns the last piece. */
function longestSplit(text: string, start: number, appends: ByValue, checkpoint: () => void): Piece {
  const lengths = [...appends.stringLengths];
  // In descending order of their ends. There is only one, unless an appended value is a prefix of another.
  const open: Piece[] = [{ end: start, group: [], previous: undefined, ambiguous: false }];
  for (let lookups = 1; ; ) {
    const previous = open.pop()!;
    for (let i = 0; i < lengths.length; i++) {
      if (lookups++ % lookupsPerCheckpoint === 0) checkpoint();
      const end = previous.end + lengths[i]!;
      const group = end <= text.length ? appends.get(text.slice(previous.end, end)) : undefined;
      if (group !== undefined) insert(open, { end, group, previous, ambiguous: false });
    }
    if (open.length === 0) return previous;
  }
}

function insert(open: Piece[], piece: Piece): void {
  let at = open.length;
  while (at > 0 && open[at - 1]!.end < piece.end) at--;
  if (at > 0 && open[at - 1]!.end === piece.end) open[at - 1]!.ambiguous = true;
  else if (at === open.length) open.push(piece);
  else open.splice(at, 0, piece);
}

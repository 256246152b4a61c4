import type { Value } from '../../../history/operation.ts';
import { isList } from '../../../history/tables/values.ts';
import type { Operations } from './operations.ts';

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

/** Splits the values that reads returned. */
export class Parser {
  private readonly operations: Operations;
  private readonly lengths: readonly number[];
  private readonly checkpoint: () => void;
  /**
   * The last string parsed for each written value. Kept only if no appended value is a prefix of another: the split of
   * a shared prefix then does not depend on what follows it.
   */
  private readonly recent: Map<Group, { readonly text: string; readonly last: Piece }> | undefined;
  private lookups = 0;

  constructor(operations: Operations, checkpoint: () => void) {
    this.operations = operations;
    this.lengths = [...operations.appends.stringLengths];
    this.checkpoint = checkpoint;
    this.recent = isPrefixFree(operations) ? new Map() : undefined;
  }

  /** Returns `undefined` if the text after some written value splits into appended values in several ways. */
  parse(value: Value): Parses | undefined {
    if (typeof value === 'string') return this.parseString(value);
    if (isList(value)) return parseList(value, this.operations);
    const writes = this.operations.writes.get(value);
    return { all: writes === undefined ? [] : [{ writes, appends: [] }], longestPrefix: 0 };
  }

  private parseString(text: string): Parses | undefined {
    const { writes } = this.operations;
    const parses: Parses = { all: [], longestPrefix: 0 };
    for (const length of writes.stringLengths) {
      const group = length <= text.length ? writes.get(text.slice(0, length)) : undefined;
      if (group === undefined) continue;
      const start = this.knownPrefix(text, group) ?? { end: length, group, previous: undefined, ambiguous: false };
      const last = this.longestSplit(text, start);
      parses.longestPrefix = Math.max(parses.longestPrefix, last.end);
      if (last.end < text.length) continue;
      const groups: Group[] = [];
      for (let piece = last; piece.previous !== undefined; piece = piece.previous) {
        if (piece.ambiguous) return undefined;
        groups.push(piece.group);
      }
      parses.all.push({ writes: group, appends: groups.reverse() });
      this.recent?.set(group, { text, last });
    }
    return parses;
  }

  /** The last piece that the text shares with the previous one that started with the same written value. */
  private knownPrefix(text: string, writes: Group): Piece | undefined {
    const recent = this.recent?.get(writes);
    if (recent === undefined) return undefined;
    let piece = recent.last;
    while (piece.end > text.length) piece = piece.previous!;
    return text.slice(0, piece.end) === recent.text.slice(0, piece.end) ? piece : undefined;
  }

  /** Splits as much of the text after `start` as possible into appended values, and returns the last piece. */
  private longestSplit(text: string, start: Piece): Piece {
    if (start.end === text.length) return start;
    const { lengths } = this;
    // In descending order of their ends. There is only one, unless an appended value is a prefix of another.
    const open = [start];
    for (;;) {
      const previous = open.pop()!;
      for (let i = 0; i < lengths.length; i++) {
        if (++this.lookups % lookupsPerCheckpoint === 0) this.checkpoint();
        const end = previous.end + lengths[i]!;
        const group = end <= text.length ? this.operations.appends.get(text.slice(previous.end, end)) : undefined;
        if (group !== undefined) insert(open, { end, group, previous, ambiguous: false });
      }
      if (open.length === 0) return previous;
    }
  }
}

function isPrefixFree({ writes, appends }: Operations): boolean {
  // Without a written string, no string is split.
  if (writes.stringLengths.size === 0) return true;
  const texts = (appends.values as string[]).toSorted();
  return texts.every((text, at) => at === 0 || !text.startsWith(texts[at - 1]!));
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

/** An appended value in a string, linked to the one before it. */
interface Piece {
  readonly end: number;
  readonly group: Group;
  readonly previous: Piece | undefined;
  /** Another piece ends at the same position. */
  ambiguous: boolean;
}

const lookupsPerCheckpoint = 0x1000;

function insert(open: Piece[], piece: Piece): void {
  let at = open.length;
  while (at > 0 && open[at - 1]!.end < piece.end) at--;
  if (at > 0 && open[at - 1]!.end === piece.end) open[at - 1]!.ambiguous = true;
  else if (at === open.length) open.push(piece);
  else open.splice(at, 0, piece);
}

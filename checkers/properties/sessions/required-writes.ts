import type { Budget } from '../../framework/budget.ts';
import { ABSENT } from '../../history/history.ts';
import { CAUSAL, countBelow, topologicalOrder } from '../../transactions/causal-order.ts';
import { Frontier } from '../../transactions/frontier.ts';
import type { RegisterHistory } from './register-history.ts';

/**
 * For a read of a register: the writes to its key that must be visible to it. A write may be left out if it causally
 * precedes another one in the result. With `onlyUnseen`, so may the write that the read returned, and those before it.
 */
export type RequiredWrites = (read: number, onlyUnseen: boolean) => readonly number[];

export type Requirement = (registers: RegisterHistory, budget: Budget) => RequiredWrites;

/** Read your writes. */
export const ownWrites: Requirement = (registers) => {
  const written = new KeyIndex(registers, 'written');
  return (read) => written.inSession(read);
};

/** Monotonic reads. */
export const writesAlreadyRead: Requirement = (registers) => {
  const observed = new KeyIndex(registers, 'observed');
  return (read) => observed.inSession(read);
};

/** Causal consistency. */
export const causalPast: Requirement = (registers) => {
  const written = new KeyIndex(registers, 'written');
  return (read, onlyUnseen) =>
    written.before(read, onlyUnseen, (chain) => registers.order.clocks[read]!.get(chain) + 1);
};

/** Monotonic writes: the writes that a client made before one that the reader has read. */
export const earlierWritesOfWriters: Requirement = (registers, budget) => {
  const { chain, previous } = registers;
  const written = new KeyIndex(registers, 'written');
  const addWrite = (known: Frontier, write: number): void => {
    known.raise(chain[write]!, write);
    const parent = sessionBefore(registers, write);
    if (parent !== ABSENT) known.raise(chain[parent]!, parent + 1);
  };
  const isPrerequisite = (write: number, later: number): boolean => {
    const known = new Frontier();
    if (previous[later] !== ABSENT) addWrite(known, later);
    return write < known.get(chain[write]!);
  };
  return prerequisitesOfObserved(registers, budget, written, addWrite, isPrerequisite);
};

/** Writes follow reads: what a client had read before a write that the reader has read, and so on transitively. */
export const writesReadByWriters: Requirement = (registers, budget) => {
  const { chain } = registers;
  const observed = new KeyIndex(registers, 'observed');
  const addWrite = (known: Frontier, write: number, knownAt: readonly Frontier[]): void => {
    known.raise(chain[write]!, write);
    const parent = sessionBefore(registers, write);
    if (parent !== ABSENT) known.raise(chain[parent]!, parent + 1);
    known.join(knownAt[write]!);
  };
  const readers = new Map<number, number[]>();
  for (const [read, write] of registers.source.entries())
    if (write >= 0 && readers.get(write)?.push(read) === undefined) readers.set(write, [read]);
  const isPrerequisite = (write: number, later: number, knownAt: readonly Frontier[]): boolean => {
    const known = new Frontier();
    addWrite(known, later, knownAt);
    return readers.get(write)!.some((read) => read < known.get(chain[read]!));
  };
  return prerequisitesOfObserved(registers, budget, observed, addWrite, isPrerequisite);
};

/** For an indeterminate write, which has its own chain: the last earlier row of its process. Otherwise `ABSENT`. */
function sessionBefore({ chain, previous, steps }: RegisterHistory, write: number): number {
  let row = write;
  while (row !== ABSENT && steps.op[row] === steps.op[write]) row = previous[row]!;
  return row !== ABSENT && chain[row] !== chain[write] ? row : ABSENT;
}

/**
 * The prerequisites of the writes that a session has read so far. `addWrite` extends a frontier so that the entries of
 * `index` before it are the prerequisites of a write; `knownAt` has the frontier of the session at each row.
 *
 * A read that returns a prerequisite of a value that the session has already read of the same key sees the two writes in
 * the wrong order, so that value is required too.
 */
function prerequisitesOfObserved(
  registers: RegisterHistory,
  budget: Budget,
  index: KeyIndex,
  addWrite: (known: Frontier, write: number, knownAt: readonly Frontier[]) => void,
  isPrerequisite: (write: number, later: number, knownAt: readonly Frontier[]) => boolean,
): RequiredWrites {
  const { source, previous, order } = registers;
  const knownAt = new Array<Frontier>(source.length).fill(new Frontier());
  for (const row of topologicalOrder(registers.graph, CAUSAL)) {
    budget.step();
    if (previous[row] !== ABSENT) knownAt[row] = knownAt[previous[row]!]!;
    if (source[row]! < 0) continue;
    knownAt[row] = knownAt[row]!.copy();
    addWrite(knownAt[row], source[row]!, knownAt);
  }
  const observed = new KeyIndex(registers, 'observed');
  return (read, onlyUnseen) => {
    if (previous[read] === ABSENT) return [];
    const known = knownAt[previous[read]!]!;
    const write = source[read]!;
    const isAhead = (later: number): boolean => order.precedes(write, later) && isPrerequisite(write, later, knownAt);
    const ahead = write < 0 ? [] : observed.inSession(read).filter(isAhead);
    return [...ahead, ...index.before(read, onlyUnseen, (chain) => known.get(chain))];
  };
}

/** The rows of one chain and key. `latest` has, up to each of them, the latest write of each writing chain. */
interface Entries {
  readonly rows: number[];
  readonly latest: (readonly number[])[];
}

/** For each key, the writes that each chain has made, or those that it has read, up to any of its rows. */
class KeyIndex {
  private readonly registers: RegisterHistory;
  private readonly byKey = new Map<number, Map<number, Entries>>();

  constructor(registers: RegisterHistory, kind: 'written' | 'observed') {
    this.registers = registers;
    const { steps, source, chain } = registers;
    for (let row = 0; row < source.length; row++) {
      const write = kind === 'observed' ? source[row]! : steps.isWrite(row) ? row : ABSENT;
      if (write < 0 || chain[row] === ABSENT) continue;
      const byChain = this.byKey.get(steps.key[row]!) ?? new Map<number, Entries>();
      const entries = byChain.get(chain[row]!) ?? { rows: [], latest: [] };
      this.byKey.set(steps.key[row]!, byChain.set(chain[row]!, entries));
      const known = entries.latest.at(-1) ?? [];
      if (known.some((other) => chain[other] === chain[write] && other >= write)) continue;
      entries.rows.push(row);
      entries.latest.push([...known.filter((other) => chain[other] !== chain[write]), write]);
    }
  }

  /** The writes of the read's key in its own session before it. */
  inSession(read: number): readonly number[] {
    const { steps, chain } = this.registers;
    return upTo(this.byKey.get(steps.key[read]!)?.get(chain[read]!), read);
  }

  /**
   * The writes of the read's key in each chain before the row that `limit` returns for it. Those rows must causally
   * precede the read. Each timeout starts a chain, so `onlyUnseen` skips those that add nothing to the returned write.
   */
  before(read: number, onlyUnseen: boolean, limit: (chain: number) => number): readonly number[] {
    const { steps, source, order } = this.registers;
    const byChain = this.byKey.get(steps.key[read]!);
    if (byChain === undefined) return [];
    const returned = source[read]!;
    const chains = onlyUnseen && returned >= 0 ? order.clocks[read]!.aheadOf(order.clocks[returned]!) : byChain.keys();
    const writes = new Set<number>();
    for (const chain of chains) for (const write of upTo(byChain.get(chain), limit(chain))) writes.add(write);
    return [...writes];
  }
}

const upTo = (entries: Entries | undefined, limit: number): readonly number[] =>
  entries?.latest[countBelow(entries.rows, limit) - 1] ?? [];

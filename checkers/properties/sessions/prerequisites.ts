import type { Budget } from '../../framework/budget.ts';
import type { PropertyViolation, Violations } from '../../framework/violations.ts';
import { ABSENT, type History } from '../../history/history.ts';
import { Frontier } from '../../transactions/frontier.ts';
import { type Action, describeMiss } from './actions.ts';
import type { Collection } from './collection.ts';
import { collections } from './collections.ts';
import type { StepsCheck } from './session-property.ts';
import { withoutDisturbedReads } from './session-steps.ts';
import type { WriteOrder } from './write-order.ts';
import { type CollectionRead, WriteTable } from './writes.ts';

interface Guarantee {
  readonly name: string;
  readonly order: (writes: WriteTable, budget: Budget) => WriteOrder;
  /**
   * Whether a transaction's reads are atomic. If not, the state may change between them, so each read is constrained
   * only by the reads before it.
   */
  readonly hasAtomicReads: boolean;
  /**
   * Whether to compare reads with the process's earlier observations of other collections. A miss then makes the
   * verdict undecided: either this guarantee is violated, or the process fell behind.
   */
  readonly checksSessions: boolean;
  /** Checks the order of the elements within each collection. */
  readonly checkOrder?: (collection: Collection, budget: Budget, breaches: Violations) => void;
}

/**
 * Checks that a read that observes a write also observes its predecessors in the specified order, across collections.
 * The verdict is undecided if no read was required to include anything, or if a miss may have another cause.
 *
 * Each read takes time linear in the size of its collection.
 */
export const prerequisiteCheck =
  (guarantee: Guarantee): StepsCheck =>
  (steps, budget, evidence) => {
    const { violations } = evidence;
    const writes = new WriteTable(steps.history, [...collections(withoutDisturbedReads(steps), budget, evidence)]);
    const checker = new PrerequisiteChecker(guarantee, writes, budget, violations);
    let reads = 0;
    for (const readings of writes.readings()) {
      checker.checkReads(readings);
      reads += readings.length;
    }
    for (const collection of writes.collections) guarantee.checkOrder?.(collection, budget, violations);
    return { keys: writes.collections.length, reads, isTested: checker.isTested, ambiguity: checker.undecidedReason };
  };

class PrerequisiteChecker {
  private readonly writes: WriteTable;
  private readonly breaches: Violations;
  private readonly guarantee: Guarantee;
  private readonly history: History;
  private readonly budget: Budget;
  private readonly order: WriteOrder;
  /** The writes that each process has observed so far. */
  private readonly sessions = new Map<number, Frontier>();
  isTested = false;
  undecidedReason: string | undefined;

  constructor(guarantee: Guarantee, writes: WriteTable, budget: Budget, breaches: Violations) {
    this.guarantee = guarantee;
    this.history = writes.history;
    this.budget = budget;
    this.breaches = breaches;
    this.writes = writes;
    this.order = guarantee.order(writes, budget);
  }

  /** Checks the reads of one operation. */
  checkReads(readings: readonly CollectionRead[]): void {
    const known = new Frontier();
    let isViolated = false;
    for (const [at, reading] of readings.entries()) {
      this.observe(known, reading);
      if (this.guarantee.hasAtomicReads && readings.length > 1) continue;
      const missing = this.findMissing(known, reading, true);
      if (missing === ABSENT) continue;
      isViolated = true;
      this.breaches.add('missing', reading.read.op, () => this.explain(missing, reading, readings.slice(0, at + 1)));
    }
    if (readings.length > 1 && !isViolated) this.checkTogether(readings, known);
    if (this.guarantee.checksSessions && this.writes.collections.length > 1)
      this.checkSession(readings, known, isViolated);
  }

  /** Checks the reads of one transaction against their combined observations. */
  private checkTogether(readings: readonly CollectionRead[], known: Frontier): void {
    const { name, hasAtomicReads } = this.guarantee;
    for (const reading of hasAtomicReads ? readings : readings.slice(0, -1)) {
      if (!hasAtomicReads && this.undecidedReason !== undefined) return;
      reading.collection.load(reading.read);
      const missing = this.findMissing(known, reading, hasAtomicReads);
      if (missing === ABSENT) continue;
      const breach = () => this.explain(missing, reading, readings);
      if (hasAtomicReads) this.breaches.add('missing', reading.read.op, breach);
      else
        this.undecidedReason = `${breach().why}, which it read first: this violates ${name} only if the reads of a transaction are atomic`;
    }
  }

  /** Marks the writes that a read observed as visible, except those of its own transaction. */
  private observe(known: Frontier, { collection, first, read }: CollectionRead): void {
    for (const element of collection.load(read)) {
      this.budget.step();
      if (this.writes.op[first + element] !== read.op) this.order.markVisible(known, first + element);
    }
  }

  /**
   * Finds a write that `known` requires but the most recently loaded read lacks. `isTest` means that the requirement is
   * definite, so a read that meets it counts as a test of the guarantee.
   */
  private findMissing(known: Frontier, { collection, first }: CollectionRead, isTest: boolean): number {
    const { since } = this.order;
    for (let element = 0; element < collection.writes.length && since[first + element]! < known.newest; element++) {
      this.budget.step();
      const isVisible = collection.includes(element);
      if ((isVisible && (this.isTested || !isTest)) || !this.order.requires(known, first + element)) continue;
      this.isTested ||= isTest;
      if (!isVisible) return first + element;
    }
    return ABSENT;
  }

  private explain(missing: number, { read }: CollectionRead, readings: readonly CollectionRead[]): PropertyViolation {
    const found = new Set(readings.flatMap((reading) => this.observedWrites(reading)));
    const actions = this.order.reason(missing, found);
    const last = actions.at(-1)!;
    return {
      why: describeMiss(this.history, actions, { read, missing: this.writes.of(missing), found: last }),
      operations: [...actions.map(({ step }) => step.op), read.op],
      despite: 'all-writes', // reads that a skipped write may have affected were left out
    };
  }

  private observedWrites({ collection, first, read }: CollectionRead): number[] {
    const found = collection.load(read).map((element) => first + element);
    return found.filter((write) => this.writes.op[write] !== read.op);
  }

  /** Compares the reads with their process's earlier observations. */
  private checkSession(readings: readonly CollectionRead[], known: Frontier, isViolated: boolean): void {
    const { process } = readings[0]!.read;
    const session = this.sessions.get(process);
    if (session === undefined) {
      this.sessions.set(process, known);
      return;
    }
    for (const reading of readings) {
      if (isViolated || this.undecidedReason !== undefined) break;
      if (readings.length > 1) reading.collection.load(reading.read);
      const missing = this.findMissing(session, reading, false);
      if (missing !== ABSENT && !this.hasForgotten(reading))
        this.undecidedReason = this.describeAmbiguity(missing, reading);
    }
    session.join(known);
  }

  /** Whether the read lacks an element that its process observed earlier, which already explains further misses. */
  private hasForgotten({ collection, read }: CollectionRead): boolean {
    return collection.observations.some(
      (seen, element) =>
        !collection.includes(element) && seen.some(({ process, row }) => process === read.process && row < read.row),
    );
  }

  private describeAmbiguity(missing: number, { read }: CollectionRead): string {
    const found = new Map<number, Action>();
    for (let write = 0; write < this.writes.count; write++) {
      const step = this.writes.observations[write]!.find(
        ({ process, row }) => process === read.process && row < read.row,
      );
      if (step !== undefined) found.set(write, { ...this.writes.of(write), step });
    }
    const actions = this.order.reason(missing, new Set(found.keys()));
    const last = actions.at(-1)!;
    const observation = [...found.values()].find(
      ({ collection, element }) => collection === last.collection && element === last.element,
    );
    const description = describeMiss(this.history, observation === undefined ? actions : [...actions, observation], {
      read,
      missing: this.writes.of(missing),
    });
    return `${description}: either monotonic-reads or ${this.guarantee.name} is violated, but the history does not show which`;
  }
}

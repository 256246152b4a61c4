import type { Budget } from '../../framework/budget.ts';
import type { Notes } from '../../framework/notes.ts';
import { ABSENT, FAILED, type History } from '../../history/history.ts';
import { EMPTY } from '../../history/tables/list-index.ts';
import { canonical } from '../../history/tables/values.ts';
import type { KeyRows } from '../../transactions/by-key.ts';
import { writtenTwice } from '../../transactions/writers.ts';
import { ElementNumbers } from './element-numbers.ts';
import type { Steps } from './session-steps.ts';

/** One access to a collection: an operation, or a step of a transaction. */
export interface Step {
  /** Rows follow program order within a process, and invocation order across operations. */
  readonly row: number;
  readonly op: number;
  readonly process: number;
}

/**
 * A grow-only collection and the accesses to it. A read reveals which writes had reached the replica that served it:
 * the DB(S, t) of Terry et al. 1994.
 *
 * Elements are numbered in write order; values that were never written are ignored. Uses up to 9 bytes per element and
 * process.
 */
export class Collection {
  readonly history: History;
  readonly name: string;
  /** Indexed by element. */
  readonly writes: readonly Step[];
  /** The reads that returned a value. */
  readonly reads: readonly Step[];
  private readonly steps: Steps;
  private readonly elements = new ElementNumbers();
  /** For each element, the number of the last `load` call that found it. */
  private readonly foundBy: Int32Array;
  private loadCount = 0;
  private last: Step | undefined;
  private readonly budget: Budget;
  private readonly notes: Notes;
  private hasUnwritten = false;
  private cachedObservations: readonly Step[][] | undefined;

  /** @throws CannotCheck if an element was written twice */
  constructor(steps: Steps, { key, rows }: KeyRows, budget: Budget, notes: Notes) {
    this.history = steps.history;
    this.name = steps.keyName(key);
    this.steps = steps;
    this.budget = budget;
    this.notes = notes;
    const writes: Step[] = [];
    const reads: Step[] = [];
    for (const row of rows) {
      budget.step();
      const op = steps.op[row]!;
      const step = { row, op, process: steps.history.process[op]! };
      if (!steps.isWrite(row)) {
        if (steps.value[row] !== ABSENT) reads.push(step);
      } else if (this.registerWrite(row, writes)) writes.push(step);
    }
    this.elements.seal();
    this.writes = writes;
    this.reads = reads;
    this.foundBy = new Int32Array(writes.length);
  }

  /**
   * For each element, the first read of each process that includes it, in order. Computed from all reads on first
   * access.
   */
  get observations(): readonly Step[][] {
    if (this.cachedObservations === undefined) {
      const { last } = this;
      this.cachedObservations = this.computeObservations(this.budget);
      if (last !== undefined) this.load(last);
    }
    return this.cachedObservations;
  }

  /** Makes this read the current one for `includes`, and returns its distinct elements in no particular order. */
  load(read: Step): readonly number[] {
    const { atoms, value } = this.steps;
    const { foundBy } = this;
    const found: number[] = [];
    this.loadCount++;
    this.last = read;
    for (let list = value[read.row]!; list !== EMPTY; list = atoms.lists.beginning(list)) {
      const element = this.elements.get(atoms.lists.last(list));
      if (element === ABSENT && !this.hasUnwritten) this.noteUnwritten(atoms.lists.last(list), read);
      if (element === ABSENT || foundBy[element] === this.loadCount) continue;
      foundBy[element] = this.loadCount;
      found.push(element);
    }
    return found;
  }

  /** Whether reads reveal the order of the elements. */
  get isList(): boolean {
    return this.writes.every(({ row }) => this.steps.isAppend(row));
  }

  /** The elements of a read, each at its first position. Does not affect `includes`. */
  inOrder(read: Step): ReadonlySet<number> {
    const { lists } = this.steps.atoms;
    const found: number[] = [];
    for (let list = this.steps.value[read.row]!; list !== EMPTY; list = lists.beginning(list)) {
      this.budget.step();
      const element = this.elements.get(lists.last(list));
      if (element !== ABSENT) found.push(element);
    }
    return new Set(found.reverse());
  }

  /** Whether the most recently loaded read includes the element. */
  includes(element: number): boolean {
    return this.foundBy[element] === this.loadCount;
  }

  /** The element's value as canonical JSON. */
  nameOf(element: number): string {
    return canonical(this.steps.atoms.get(this.steps.value[this.writes[element]!.row]!));
  }

  private noteUnwritten(item: number, read: Step): void {
    this.hasUnwritten = true;
    const element = canonical(this.steps.atoms.parts.get(item));
    this.notes.add('unwritten', () => [
      `${element} was read from ${this.name} and never written, so it was ignored`,
      read.op,
    ]);
  }

  /** Assigns the next element number to a row's value. A failed write yields to another write of the same value. */
  private registerWrite(row: number, before: readonly Step[]): boolean {
    const { atoms, value } = this.steps;
    const item = atoms.parts.find(atoms.get(value[row]!));
    const duplicate = item === ABSENT ? undefined : before[this.elements.get(item)];
    if (duplicate !== undefined && !this.hasFailed(duplicate.row)) {
      if (this.hasFailed(row)) return false;
      throw writtenTwice(this.steps, duplicate.row, row);
    }
    if (item !== ABSENT) this.elements.set(item, before.length);
    return true;
  }

  private hasFailed(row: number): boolean {
    return this.history.outcome[this.steps.op[row]!] === FAILED;
  }

  private computeObservations(budget: Budget): Step[][] {
    const observations = this.writes.map((): Step[] => []);
    const known = new Map<number, Uint8Array>();
    for (const read of this.reads) {
      let isKnown = known.get(read.process);
      if (isKnown === undefined) {
        isKnown = new Uint8Array(observations.length);
        known.set(read.process, isKnown);
        budget.claim(9 * observations.length * known.size);
      }
      for (const element of this.load(read)) {
        budget.step();
        if (isKnown[element] === 1) continue;
        isKnown[element] = 1;
        observations[element]!.push(read);
      }
    }
    return observations;
  }
}

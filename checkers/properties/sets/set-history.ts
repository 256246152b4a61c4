import { type Budget, CannotCheck } from '../../framework/budget.ts';
import { ofKey } from '../../framework/keyed.ts';
import type { Notes } from '../../framework/notes.ts';
import type { Evidence } from '../../framework/property.ts';
import { checkReadResult, whyUnclearWrite } from '../../framework/results.ts';
import type { SkippedWrites } from '../../framework/skipped-writes.ts';
import type { PropertyViolation, Violations } from '../../framework/violations.ts';
import { ABSENT, FAILED, type History, NEVER, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { saysApplied } from '../../history/placeholders.ts';
import { EMPTY } from '../../history/tables/list-index.ts';
import { canonical, ValueTable } from '../../history/tables/values.ts';
import { inputOf } from '../../linearizability/search/recorded.ts';
import { isFinal, readStartOf } from '../common/final-reads.ts';
import { type SetElement, unseenElement } from './set-element.ts';
import type { StabilityTally } from './stability.ts';

/** The guarantees to check; see `set-full.ts`. */
export interface SetRules {
  readonly linearizable: boolean;
  readonly unread: 'undecided' | 'noted';
  /**
   * Maelstrom's rules: a read may repeat an element, and the final reads must also agree on the elements whose add was not
   * acknowledged.
   */
  readonly isGossip: boolean;
}

export type SetTally = Record<'reads' | 'acknowledged' | 'seen' | 'neverRead' | 'stale', number>;

export interface SetFindings {
  readonly breaches: Violations;
  readonly notes: Notes;
  readonly tally: SetTally;
  readonly stability: StabilityTally | undefined;
}

/** The operations that add an element. Jepsen's tests also use `write`, and Maelstrom uses `broadcast`. */
export const addOperationNames = ['add', 'write', 'broadcast'];

export const nounOf = ({ names }: History): string => (names.find('broadcast') === ABSENT ? 'element' : 'message');

type Pair = readonly [witness: number, read: number];

/** The adds and reads of one set. */
export class SetHistory {
  private readonly history: History;
  private readonly key: number;
  private readonly budget: Budget;
  private readonly table = new ValueTable();
  private readonly elements: SetElement[] = [];
  /** By the element's number in the history's table of list items. */
  private readonly byPart = new Map<number, SetElement>();
  /** The reads that are ok, in order of invocation. */
  private readonly reads: number[] = [];
  /** The reads marked as final, which ran after the system had time to converge. */
  private readonly finals: number[] = [];
  private finalContents: readonly ReadonlySet<SetElement>[] | undefined;
  private readonly duplicates = new Map<number, number>();

  private readonly skippedWrites: SkippedWrites;
  /** Whether the system had time to converge before the last read, as far as the history shows. */
  readonly hasSettled: boolean;
  /** The final reads and the last one. */
  private readonly settledReads: readonly number[];
  /** The reason for an undecided verdict. */
  private undecidedReason: string | undefined;

  constructor(history: History, key: number, operations: Int32Array, budget: Budget, evidence: Evidence, notes: Notes) {
    this.history = history;
    this.key = key;
    this.budget = budget;
    this.skippedWrites = evidence.skippedWrites;
    const adds = addOperationNames.map((name) => history.names.find(name));
    const read = history.names.find('read');
    const recordRead = (op: number): void => this.recordRead(op);
    const recordAdd = (op: number): void => this.recordAdd(op, evidence, notes);
    // Adds come first, because a read makes an element known only if an add of it has started.
    for (const op of operations) {
      budget.step();
      if (adds.includes(history.f[op]!)) evidence.skipped.operation(op, recordAdd);
    }
    let isMarked = false;
    for (const op of operations) {
      if (history.f[op] !== read) continue;
      budget.step();
      isMarked ||= history.phase(op) !== undefined;
      evidence.skipped.operation(op, recordRead);
    }
    this.hasSettled = this.finals.length > 0 || !isMarked;
    if (!history.invocationsKnown) this.reads.sort((a, b) => readStartOf(history, a) - readStartOf(history, b));
    this.settledReads = [...this.finals, ...this.reads.slice(-1)];
    for (const [index, op] of this.reads.entries()) this.countPresent(op, index);
  }

  get hasFinalRead(): boolean {
    return this.finals.length > 0;
  }

  /** Elements were acknowledged, and no read could have seen any of them. */
  get isUnread(): boolean {
    const acknowledged = this.elements.filter(({ acknowledgedAt }) => acknowledgedAt !== NEVER);
    return acknowledged.length > 0 && acknowledged.every((element) => this.wasNeverRead(element));
  }

  /**
   * Records violations and notes. Returns the reason for an undecided verdict if a missing element may merely be late.
   */
  check(rules: SetRules, findings: SetFindings): string | undefined {
    const { tally, breaches, notes } = findings;
    const staleBefore = tally.stale;
    tally.reads += this.reads.length;
    // An altered element is also missing, so it comes first.
    for (const element of this.elements) this.checkOrigin(element, breaches);
    for (const element of this.elements) {
      this.budget.step();
      if (element.acknowledgedAt !== NEVER) tally.acknowledged++;
      if (element.seenBy !== ABSENT) tally.seen++;
      this.checkPresence(element, rules, findings);
      if (rules.isGossip) this.checkAgreement(element, breaches);
      findings.stability?.add(element, this.table.get(element.id), this.reads);
    }
    if (rules.linearizable && tally.stale > staleBefore) {
      for (const read of this.staleReads()) breaches.affect('stale', read);
    }
    for (const [id, op] of this.duplicates) {
      const why = () => `${this.show(id)} appears twice in one read`;
      if (rules.isGossip) notes.add('duplicated', () => [why(), op]);
      else breaches.add('duplicated', op, () => ({ why: why(), operations: [op], despite: 'all-writes' }));
    }
    return this.undecidedReason;
  }

  private recordAdd(op: number, evidence: Evidence, notes: Notes): void {
    const { history } = this;
    const input = inputOf(history, op);
    if (input === ABSENT) throw new CannotCheck(`add at index ${history.index(op)} has no element`);
    const element = this.element(history.values.get(input));
    if (element.addedBy === ABSENT) element.addedBy = op;
    if (history.outcome[op] === FAILED) return;
    if (history.invokedAt[op]! < element.startedAt) {
      element.startedAt = history.invokedAt[op]!;
      element.addedBy = op;
    }
    if (history.outcome[op] !== OK || history.completedAt[op]! >= element.acknowledgedAt) return;
    if (!this.isAcknowledged(op, evidence, notes)) return;
    element.acknowledgedAt = history.completedAt[op]!;
    element.acknowledgedBy = op;
    this.recordKnown(element, op);
  }

  private recordKnown(element: SetElement, op: number): void {
    const completedAt = this.history.completedAt[op]!;
    if (completedAt >= element.knownAt) return;
    element.knownAt = completedAt;
    element.knownBy = op;
  }

  /** An `ok` add with another result counts as indeterminate. */
  private isAcknowledged(op: number, { skipped }: Evidence, notes: Notes): boolean {
    const { result, values } = this.history;
    if (result[op] !== ABSENT && saysApplied(values.get(result[op]!)) === false) {
      // The add was refused, or the element was already there.
      notes.add('not applied', () => ['an add did not apply, so its element is not required to be present', op]);
      return false;
    }
    const unclear = result[op] === inputOf(this.history, op) ? undefined : whyUnclearWrite(this.history, op);
    if (unclear !== undefined) skipped.partly(unclear);
    return unclear === undefined;
  }

  private recordRead(op: number): void {
    if (this.history.outcome[op] !== OK) return;
    checkReadResult(this.history, op);
    const contents = this.contents(op);
    const index = this.reads.push(op) - 1;
    if (isFinal(this.history, op)) this.finals.push(op);
    const completedAt = this.history.completedAt[op]!;
    for (const element of contents) {
      this.budget.step();
      if (element.stamp === index) this.duplicates.set(element.id, op);
      element.stamp = index;
      if (completedAt > element.startedAt) this.recordKnown(element, op);
      if (completedAt >= element.seenAt) continue;
      element.seenAt = completedAt;
      element.seenBy = op;
    }
  }

  private countPresent(op: number, index: number): void {
    const invokedAt = readStartOf(this.history, op);
    const final = isFinal(this.history, op);
    for (const element of this.contents(op)) {
      this.budget.step();
      if (element.lastPresent === index) continue;
      if (element.lastPresent < index - 1) element.lastGap = index - 1;
      element.lastPresent = index;
      if (invokedAt <= element.knownAt) continue;
      element.presentAfter++;
      if (final) element.presentFinally++;
    }
  }

  private checkPresence(element: SetElement, rules: SetRules, { breaches, notes, tally }: SetFindings): void {
    const { id, knownAt } = element;
    if (knownAt === NEVER) return;
    const later = this.reads.length - this.firstAfter(knownAt, this.reads);
    if (later === 0 && this.wasNeverRead(element)) {
      tally.neverRead++;
      if (rules.unread === 'noted') {
        notes.add('unread', () => [`${this.show(id)} was never read`, element.acknowledgedBy]);
      }
    }
    if (later === element.presentAfter) return;
    const isLast = element.lastPresent === this.reads.length - 1;
    if (isLast) tally.stale++;
    const candidates = rules.linearizable ? this.reads : this.settledReads;
    if (!isLast && (rules.linearizable || this.hasSettled)) {
      this.reportLost(element, breaches, () => this.missing(element, 'the last read misses it', candidates));
    } else if (!isLast) {
      this.undecidedReason ??= `${this.show(id)} is missing from the last read, but no final read succeeded, so it may only be late`;
    } else if (rules.linearizable) {
      const end = 'a later read misses it, though the last one has it';
      breaches.add('stale', ABSENT, () => this.missing(element, end, candidates));
    } else this.checkLate(element, breaches, notes);
  }

  private wasNeverRead({ seenBy, knownAt }: SetElement): boolean {
    return seenBy === ABSENT && this.firstAfter(knownAt, this.reads) === this.reads.length;
  }

  /**
   * The reads that miss a known element which the last read contains. This does not charge the budget, because a
   * violation has already been found and must not be lost to a timeout.
   */
  private *staleReads(): Generator<number> {
    const isKept = ({ lastPresent }: SetElement): boolean => lastPresent === this.reads.length - 1;
    const knownAt = Int32Array.from(this.elements.filter(isKept), (element) => element.knownAt).sort();
    let known = 0;
    for (const [index, op] of this.reads.entries()) {
      while (known < knownAt.length && knownAt[known]! < readStartOf(this.history, op)) known++;
      let present = 0;
      for (const element of this.contents(op)) {
        if (element.stamp === ~index || !isKept(element) || element.knownAt > readStartOf(this.history, op)) continue;
        element.stamp = ~index;
        present++;
      }
      if (present < known) yield op;
    }
  }

  /**
   * Handles an element that a later read misses but the last read contains. It is late, or lost if a final read misses
   * it.
   */
  private checkLate(element: SetElement, breaches: Violations, notes: Notes): void {
    const finals = this.finals.length - this.firstAfter(element.knownAt, this.finals);
    if (element.presentFinally < finals) {
      this.reportLost(element, breaches, () => this.missing(element, 'a final read misses it', this.finals));
    } else {
      const what = `${this.show(element.id)} became visible late: it was known to be present, but a later read misses it`;
      notes.add('late', () => [what, this.lastWithout(element)]);
    }
  }

  /** An element that only final reads revealed must be in all of them, because the nodes had time to converge. */
  private checkAgreement(element: SetElement, breaches: Violations): void {
    const { id, addedBy, knownBy, startedAt } = element;
    if (element.isLost || element.acknowledgedBy !== ABSENT || knownBy === ABSENT) return;
    this.finalContents ??= this.finals.map((op) => new Set(this.contents(op)));
    const read = this.finals.find(
      (op, at) => startedAt < readStartOf(this.history, op) && !this.finalContents?.[at]?.has(element),
    );
    if (read === undefined) return;
    this.reportLost(element, breaches, () => ({
      why: `${this.show(id)} was seen by a read, and ${this.finalReadMisses(read) ?? 'a final read misses it'}`,
      operations: [addedBy, knownBy, read],
    }));
  }

  private reportLost(element: SetElement, breaches: Violations, explain: () => PropertyViolation): void {
    element.isLost = true;
    const { acknowledgedBy, addedBy } = element;
    breaches.add('lost', acknowledgedBy === ABSENT ? addedBy : acknowledgedBy, explain);
  }

  private finalReadMisses(read: number): string | undefined {
    const node = isFinal(this.history, read) ? this.history.node(read) : undefined;
    return node && `the final read of ${node} misses it`;
  }

  private checkOrigin(element: SetElement, breaches: Violations): void {
    const { id, seenBy, addedBy, startedAt, seenAt } = element;
    if (seenBy === ABSENT || seenAt > startedAt) return;
    const fields = { element: canonical(this.table.get(id)) };
    if (addedBy === ABSENT) {
      breaches.add('unexpected', seenBy, () => ({
        why: `${this.show(id)} was read and never added`,
        operations: [seenBy],
        fields,
      }));
      return;
    }
    const failed = startedAt === NEVER;
    const why = `${this.show(id)} was read ${failed ? 'though its add failed' : 'before its add started'}`;
    breaches.add(failed ? 'phantom' : 'unexpected', failed ? addedBy : seenBy, () => ({
      why,
      operations: [addedBy, seenBy],
      fields,
    }));
  }

  /** The add or read that made the element known, and one of `candidates` that misses it. */
  private missing(element: SetElement, end: string, candidates: readonly number[]): PropertyViolation {
    const last = this.lastWithout(element, candidates);
    const [witness, read] = this.unexplainedPair(element, [element.knownBy, last], candidates);
    const how = witness === element.acknowledgedBy ? 'acknowledged' : 'seen by a read';
    const ending = this.finalReadMisses(read) ?? (read === last ? end : 'a later read misses it');
    const why = `${this.show(element.id)} was ${how}, and ${ending}`;
    return { why, operations: [witness, read], despite: 'earlier-writes' };
  }

  /** `pair`, or else a witness and a read without the element between which no skipped write can have removed it. */
  private unexplainedPair(element: SetElement, pair: Pair, candidates: readonly number[]): Pair {
    const isExplained = (operations: Pair): boolean =>
      this.skippedWrites.explain({ operations, despite: 'earlier-writes' });
    if (!isExplained(pair)) return pair;
    const containing = new Set(this.reads.filter((op) => this.contains(op, element)));
    const witnesses = [...containing, element.acknowledgedBy].filter((op) => op !== ABSENT).sort((a, b) => a - b);
    for (const read of candidates) {
      if (containing.has(read)) continue;
      this.budget.checkDeadline();
      const witness = witnesses.findLast((op) => this.history.precedes(op, read));
      if (witness !== undefined && !isExplained([witness, read])) return [witness, read];
    }
    return pair;
  }

  /** The last read that should have contained the element but did not. */
  private lastWithout(element: SetElement, reads: readonly number[] = this.reads): number {
    const from = this.firstAfter(element.knownAt, reads);
    return reads.findLast((op, index) => index >= from && !this.contains(op, element))!;
  }

  private contains(op: number, element: SetElement): boolean {
    return this.contents(op).includes(element);
  }

  /** The index of the first of these reads that was invoked after the position. */
  private firstAfter(position: number, reads: readonly number[]): number {
    let low = 0;
    let high = reads.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (readStartOf(this.history, reads[middle]!) > position) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  /**
   * The elements that a read returned. A set that was never written may read as null. Lists are walked in their stored
   * form, because decoding every read takes several times as long.
   */
  private contents(op: number): readonly SetElement[] {
    const { values, output } = this.history;
    const id = output[op]!;
    let list = id === ABSENT ? ABSENT : values.list(id);
    if (list === ABSENT) {
      if (id !== ABSENT && values.get(id) === null) return [];
      throw new CannotCheck(`read at index ${this.history.index(op)} did not return a list of elements`);
    }
    const parts: number[] = [];
    for (; list !== EMPTY; list = values.lists.beginning(list)) parts.push(values.lists.last(list));
    return parts.reverse().map((part) => this.byPart.get(part) ?? this.elementOfPart(part));
  }

  private elementOfPart(part: number): SetElement {
    const element = this.element(this.history.values.parts.get(part));
    this.byPart.set(part, element);
    return element;
  }

  private element(value: Value): SetElement {
    const id = this.table.intern(value);
    this.elements[id] ??= unseenElement(id);
    return this.elements[id];
  }

  private show(id: number): string {
    return `${nounOf(this.history)} ${canonical(this.table.get(id))}${ofKey(this.history, this.key)}`;
  }
}

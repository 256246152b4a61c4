import type { Value } from '../../history/operation.ts';
import { isRead } from '../nil-reads.ts';
import type { Subproblem } from '../procedure.ts';
import { CellView, NO_VALUE } from './cell-view.ts';

/**
 * Why the last operation of an illegal subproblem cannot have observed its value. Operations are identified by their
 * number in the history. The reason holds for all operations of the subproblem, not only those shown.
 */
export type ValueReason = Unwritten | Replaced;

interface Observation {
  readonly finder: number;
  readonly value: Value;
}

/** No operation started by then can have written the value. */
export interface Unwritten extends Observation {
  readonly kind: 'unwritten';
  /** The first writer to start afterwards. */
  readonly later: number | undefined;
}

/**
 * The register held another value after `by`, which returned before the finder started, and nothing restored it: apart
 * from those in `spent` and `blocked`, all writers of the value had returned before `by` started.
 */
export interface Replaced extends Observation {
  readonly kind: 'replaced';
  readonly by: number;
  /** The operations that may have written the value, in order of invocation. */
  readonly writers: readonly number[];
  /** The acknowledged writer that started last. */
  readonly latestWriter: number | undefined;
  readonly isInitial: boolean;
  readonly spent: SpentWriter | undefined;
  /** The writers that may follow `by`. Each is a compare-and-set whose expected value cannot occur after `by`. */
  readonly blocked: readonly { readonly op: number; readonly needs: Value }[];
}

/** A writer that must have taken effect before `seenBy` returned, although it had not returned itself. */
interface SpentWriter {
  readonly writer: number;
  /** Observed the value, which no other writer can explain. */
  readonly seenBy: number;
  /** Showed another value after the earlier writers had returned, and before `seenBy` started. Missing if not needed. */
  readonly after: number | undefined;
}

/** The number of preceding operations that are searched for the one that overwrote the value. */
const maxNearby = 256;

/** More blocked writers than this do not make a short argument. */
const maxBlocked = 3;

/** The number of earlier observers of the value that are examined for a spent writer. Each costs O(writers). */
const maxObservers = 16;

/** The operations that a reason rests on. */
export function operationsCitedBy(reason: ValueReason): number[] {
  if (reason.kind === 'unwritten') return [reason.finder];
  const { finder, by, writers, latestWriter, spent, blocked } = reason;
  const writer = writers.length === 1 ? writers[0] : latestWriter;
  const cited = [finder, by, writer, spent?.writer, spent?.seenBy, spent?.after, ...blocked.map(({ op }) => op)];
  return [...new Set(cited)].filter((op) => op !== undefined);
}

/** The name of the anomaly in which an operation observes an outdated value. */
export const staleAnomaly = ({ model, history }: Subproblem, finder: number): string =>
  isRead(model, history.names.get(history.f[finder]!)) ? 'stale read' : 'stale compare-and-set';

/**
 * Returns `undefined` if no reason applies or the object is not a register. `whole` is the subproblem from which the
 * illegal one was cut. O(operations).
 */
export function valueReason(subproblem: Subproblem, whole: Subproblem): ValueReason | undefined {
  const view = CellView.of(subproblem);
  const { ops, definite, events } = subproblem.part;
  const last = events.at(-1)! >>> 1;
  const value = view?.finds(last) ?? NO_VALUE;
  if (view === undefined || value === NO_VALUE) return undefined;
  const observation = { finder: ops[last]!, value: view.valueOf(value) };
  const search = new ReplacementSearch(subproblem, view, last);
  const isInitial = view.initial === value;
  if (search.writers.length === 0 && !isInitial)
    return { kind: 'unwritten', ...observation, later: laterWriter(whole, value) };
  const found = search.afterAllWriters() ?? search.afterSpentWriter() ?? search.withBlockedWriters();
  if (found === undefined) return undefined;
  const writers = search.writers.map((own) => ops[own]!);
  const latestWriter = writers.findLast((_, at) => definite[search.writers[at]!] === 1);
  return { kind: 'replaced', ...observation, writers, latestWriter, isInitial, ...found };
}

/**
 * The observation of the subproblem's last operation, if an operation that returned before it started shows that the
 * register had that value. Since no order allows the observation, the value is then outdated in every order.
 */
export function outdatedObservation(subproblem: Subproblem): Observation | undefined {
  const view = CellView.of(subproblem);
  const { part, history } = subproblem;
  const last = part.events.at(-1)! >>> 1;
  const value = view?.finds(last) ?? NO_VALUE;
  if (view === undefined || value === NO_VALUE) return undefined;
  const finder = part.ops[last]!;
  const shows = (op: number, own: number): boolean =>
    part.definite[own] === 1 &&
    history.precedes(op, finder) &&
    (view.makes(own) === value || view.finds(own) === value);
  return view.initial === value || part.ops.some(shows) ? { finder, value: view.valueOf(value) } : undefined;
}

type Replacement = Pick<Replaced, 'by' | 'spent' | 'blocked'>;

/** Searches for the operation that replaced the value which `last` observed. Uses numbers in the part internally. */
class ReplacementSearch {
  readonly writers: number[] = [];
  private readonly subproblem: Subproblem;
  private readonly view: CellView;
  private readonly last: number;
  private readonly value: number;
  /** The operations that returned before `last` started, latest first. */
  private readonly earlier: number[] = [];
  /** Those of `earlier` that show another value. Writes come first, because they are clearer evidence than reads. */
  private readonly candidates: readonly number[];

  constructor(subproblem: Subproblem, view: CellView, last: number) {
    this.subproblem = subproblem;
    this.view = view;
    this.last = last;
    this.value = view.finds(last);
    const { ops, events } = subproblem.part;
    for (let own = 0; own < ops.length; own++) {
      if (own !== last && view.makes(own) === this.value) this.writers.push(own);
    }
    for (let at = events.lastIndexOf(2 * last); at >= 0 && this.earlier.length < maxNearby; at--) {
      if ((events[at]! & 1) === 1) this.earlier.push(events[at]! >>> 1);
    }
    const rank = (own: number): number => (view.makes(own) === NO_VALUE ? 1 : 0);
    this.candidates = this.earlier.filter((own) => this.showsOtherValue(own)).sort((a, b) => rank(a) - rank(b));
  }

  afterAllWriters(): Replacement | undefined {
    const by = this.candidateAfter(this.writers);
    return by === undefined ? undefined : { by: this.opOf(by), spent: undefined, blocked: [] };
  }

  /** A writer takes effect at most once, so it is over when an observer that needs it has returned. */
  afterSpentWriter(): Replacement | undefined {
    const observers = this.earlier.filter((own) => this.view.finds(own) === this.value).slice(0, maxObservers);
    for (const seenBy of observers) {
      const started = this.writers.filter((own) => this.startOf(own) < this.endOf(seenBy));
      const isAlone = started.length === 1 && this.view.initial !== this.value;
      const after = isAlone ? undefined : this.latestCandidateBefore(seenBy);
      if (!isAlone && after === undefined) continue;
      const [writer, another] = started.filter((own) => after === undefined || this.endOf(own) > this.startOf(after));
      if (writer === undefined || another !== undefined) continue;
      const by = this.candidateAfter([seenBy, ...this.writers.filter((own) => own !== writer)]);
      if (by === undefined) continue;
      const spent = {
        writer: this.opOf(writer),
        seenBy: this.opOf(seenBy),
        after: after === undefined ? undefined : this.opOf(after),
      };
      return { by: this.opOf(by), spent, blocked: [] };
    }
    return undefined;
  }

  /**
   * Finds a candidate after which the value is unreachable, even if every operation that may follow the candidate could
   * take effect any number of times and in any order.
   */
  withBlockedWriters(): Replacement | undefined {
    const { view, value } = this;
    const earliest = Math.min(...this.candidates.map((own) => this.startOf(own)));
    const mutators = Array.from(this.subproblem.part.ops.keys()).filter(
      (own) => own !== this.last && this.endOf(own) > earliest && view.makes(own) !== NO_VALUE,
    );
    const writers = mutators.filter((own) => view.makes(own) === value);
    for (const by of this.candidates) {
      const mayFollow = (own: number): boolean => own !== by && this.endOf(own) > this.startOf(by);
      const blocked = writers.filter(mayFollow);
      if (this.valueAfter(by) === NO_VALUE || blocked.length > maxBlocked) continue;
      if (blocked.some((own) => view.expects(own) === NO_VALUE)) continue;
      if (reachable(view, this.valueAfter(by), mutators.filter(mayFollow)).has(value)) continue;
      return {
        by: this.opOf(by),
        spent: undefined,
        blocked: blocked.map((own) => ({ op: this.opOf(own), needs: view.valueOf(view.expects(own)) })),
      };
    }
    return undefined;
  }

  /** The first candidate that started after all these operations had returned. */
  private candidateAfter(operations: readonly number[]): number | undefined {
    const overBy = operations.reduce((latest, own) => Math.max(latest, this.endOf(own)), -1);
    return this.candidates.find((own) => this.startOf(own) > overBy);
  }

  /** Operations are numbered in order of invocation, so the greatest number started last. */
  private latestCandidateBefore(observer: number): number | undefined {
    const before = this.candidates.filter((own) => this.endOf(own) < this.startOf(observer));
    return before.length === 0 ? undefined : Math.max(...before);
  }

  private showsOtherValue(own: number): boolean {
    const after = this.valueAfter(own);
    return after === NO_VALUE ? this.view.denies(own) === this.value : after !== this.value;
  }

  /** The value that the register held just after an operation, if the operation shows it. */
  private valueAfter(own: number): number {
    return this.view.makes(own) === NO_VALUE ? this.view.finds(own) : this.view.makes(own);
  }

  private opOf(own: number): number {
    return this.subproblem.part.ops[own]!;
  }

  private startOf(own: number): number {
    return this.subproblem.history.invokedAt[this.opOf(own)]!;
  }

  /** Infinite if the operation may take effect at any later time. */
  private endOf(own: number): number {
    const { part, history } = this.subproblem;
    return part.definite[own] === 0 ? Number.POSITIVE_INFINITY : history.completedAt[this.opOf(own)]!;
  }
}

/** The values that writes and compare-and-sets can lead to. O(mutators). */
function reachable(view: CellView, from: number, mutators: readonly number[]): ReadonlySet<number> {
  const byExpected = Map.groupBy(mutators, (own) => view.expects(own));
  // A write expects no value, so all writes are followed.
  const values = new Set([from, NO_VALUE]);
  for (const value of values) {
    for (const own of byExpected.get(value) ?? []) values.add(view.makes(own));
  }
  return values;
}

/** Nothing in the prefix wrote the value, so its first writer in the whole subproblem started later. */
function laterWriter(whole: Subproblem, value: number): number | undefined {
  const view = CellView.of(whole);
  return whole.part.ops.find((_, own) => view?.makes(own) === value);
}

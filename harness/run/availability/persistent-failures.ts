/** Finds the requests that keep failing while others succeed: those of one kind, at one node, or on some keys. */
import { ABSENT } from '../../../checkers/history/history.ts';
import { brief } from '../../../system-under-test/contract/json.ts';
import { firstWhere } from '../../diagnosis/operation-index.ts';
import { count } from '../../support/format.ts';
import type { Attempts } from './attempts.ts';
import type { Failures } from './failures.ts';
import { minAttempts, minFailingShare, minFailures, unexplainedNs } from './outages.ts';
import { type Interval, lengthOf, type Period } from './periods.ts';

/** A recovery explains some failures on keys that it has served again, as when an election follows it. */
const minShareInRecovery = 1 / 5;
/** A few outages are not a share of failures, however many requests they hit. */
const minBursts = 5;
const maxChance = 1e-6;
const maxNamedKeys = 5;

/** In the order of their invocations. */
type Operations = readonly number[];

export interface PersistentFailure {
  /** Follows the name of the operation: ` at n2`. Empty for all nodes and keys. */
  readonly where: string;
  readonly failed: Operations;
  readonly tried: number;
  /** They failed in a row, for longer than the limit. */
  readonly isOutage?: true;
}
type Found = PersistentFailure | undefined;

export interface Judged {
  readonly attempts: Attempts;
  readonly failures: Failures;
  readonly periods: readonly Period[];
  /** For how long the start or the end of a fault explains failures. */
  readonly graceNs: number;
  /** The longest time for which requests may all fail. */
  readonly limitNs: number;
  /** With a bound, the system must also serve during the faults that leave it the nodes that it needs. */
  readonly hasBound: boolean;
}

export const spanOf = (operations: Operations, attempts: Attempts): Interval => ({
  fromNs: attempts.invokedNs(operations[0] ?? 0),
  toNs: attempts.invokedNs(operations.at(-1) ?? 0),
});

function firstOf<T>(all: Iterable<T>, find: (one: T) => Found): Found {
  for (const one of all) {
    const found = find(one);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** The operations of one name. */
export class OperationKind {
  readonly #judged: Judged;
  readonly #attempts: Attempts;
  readonly #served: Operations;
  /** The attempts at healthy nodes since the first success, by the period in which they started and ended. */
  readonly #due = new Map<Period, Operations>();
  readonly #calm: readonly Period[];
  /** The time before the first fault. */
  readonly #start: Period | undefined;

  constructor(all: Operations, judged: Judged) {
    const { attempts, failures, periods } = judged;
    this.#judged = judged;
    this.#attempts = attempts;
    this.#served = all.filter(this.#isServed);
    this.#calm = periods.filter(({ faults, healthy }) => faults.length === 0 && healthy.length > 0);
    this.#start = this.#calm.find((period) => period === periods[0]);
    const [firstServed = Infinity] = this.#served;
    const due = all.filter((op) => op >= firstServed && attempts.isDue(op) && !failures.mayBeIntended(op));
    const indexAt = (ns: number): number => firstWhere(due.length, (at) => attempts.invokedNs(due[at] ?? 0) >= ns);
    for (const period of periods.filter(({ healthy }) => healthy.length > 0)) {
      const started = due.slice(indexAt(period.fromNs), indexAt(period.toNs));
      this.#due.set(
        period,
        started.filter((op) => attempts.endedNs(op) <= period.toNs),
      );
    }
  }

  get persistentFailure(): Found {
    return (
      this.#neverServingNode() ??
      firstOf(this.#judged.hasBound ? this.#due.keys() : this.#calm, (period) => this.#afterGrace(period)) ??
      this.#betweenFaults() ??
      this.#errorsAtStart()
    );
  }

  /** Before the first fault, the failures need not go on throughout. */
  #errorsAtStart(): Found {
    const tried = this.#start === undefined ? [] : this.#sinceFirstSuccess(this.#start);
    const failed = tried.filter((op) => !this.#isServed(op));
    const isFrequent = this.#hasShare(tried) && this.#lasts(failed, unexplainedNs);
    return isFrequent ? { where: '', failed, tried: tried.length } : undefined;
  }

  /** Conflicts and refusals count here, unless they are so frequent at the other nodes that chance may explain these. */
  #neverServingNode(): Found {
    const { failures } = this.#judged;
    const serving = new Set(this.#served.map(this.#nodeOf));
    const tried = this.#calm
      .flatMap((period) => this.#due.get(period) ?? [])
      .filter((op) => !failures.mayWaitForLock(op));
    const others = tried.filter((op) => serving.has(this.#nodeOf(op)));
    const conflictShare = others.filter((op) => !this.#counts(op)).length / Math.max(1, others.length);
    return firstOf(Map.groupBy(tried, this.#nodeOf), ([where, failed]) =>
      !serving.has(where) && failed.length >= minFailures && conflictShare ** failed.length < maxChance
        ? { where, failed, tried: failed.length }
        : undefined,
    );
  }

  #afterGrace(period: Period): Found {
    const { graceNs, hasBound } = this.#judged;
    const isStart = period === this.#start;
    const isLate = (op: number): boolean => isStart || this.#attempts.invokedNs(op) >= period.fromNs + graceNs;
    // A bound limits the whole outage, including the failover or the recovery.
    const due = (this.#due.get(period) ?? []).filter((op) => hasBound || isLate(op));
    // A node may be ready some time before it first serves.
    const counted = isStart ? this.#sinceFirstSuccess(period) : due.filter(this.#counts);
    // During a fault, a healthy node may be unable to reach the leader, or the node that has a key.
    if (period.faults.length > 0) return this.#outage('', due) ?? this.#failingKeys(counted, period.healthy);
    return (
      this.#outage('', due) ??
      firstOf(Map.groupBy(counted, this.#nodeOf), (node) => this.#outage(...node)) ??
      this.#failingKeys(counted, []) ??
      this.#failingShare(counted.filter(isLate))
    );
  }

  /** A recovery explains failures soon after a fault, except for these, which are summed over the run. */
  #betweenFaults(): Found {
    const healed = this.#calm.filter((period) => period !== this.#start);
    const sinceSuccess = this.#calm.flatMap((period) => this.#sinceFirstSuccess(period));
    const atStart = this.#start === undefined ? [] : this.#sinceFirstSuccess(this.#start);
    const failedAtStart = this.#hasShare(atStart) && this.#burstsIn(atStart).length > minAttempts;
    const afterSuccess = healed.flatMap((period) => this.#afterSuccessOnKey(period)).sort((a, b) => a - b);
    const written = new Set(this.#served.map(this.#keyOf));
    const neverWritten = this.#calm
      .flatMap((period) => this.#onServedKeys(period))
      .filter((op) => !written.has(this.#keyOf(op)));
    return (
      (failedAtStart ? this.#failingShare(sinceSuccess) : undefined) ??
      this.#failingShare(afterSuccess, 0, minShareInRecovery) ??
      this.#failingKeys(neverWritten, [])
    );
  }

  #sinceFirstSuccess(period: Period): Operations {
    const serving = new Set<string>();
    return (this.#due.get(period) ?? []).filter((op) => {
      if (this.#isServed(op)) serving.add(this.#nodeOf(op));
      return serving.has(this.#nodeOf(op)) && this.#counts(op);
    });
  }

  /** The attempts whose predecessor at the same node and on the same key succeeded. */
  #afterSuccessOnKey(period: Period): Operations {
    const groups = Map.groupBy(this.#sinceFirstSuccess(period), (op) => `${this.#keyOf(op)}${this.#nodeOf(op)}`);
    return [...groups.values()].flatMap((own) => own.slice(1).filter((_, at) => this.#isServed(own[at] ?? 0)));
  }

  /** The attempts on keys that another kind of operation has shown to be available again. */
  #onServedKeys(period: Period): Operations {
    const served = [...this.#attempts.invokedIn(period)].filter(this.#isServed);
    const firstServed = new Map(served.reverse().map((op) => [this.#keyOf(op), this.#attempts.endedNs(op)]));
    return this.#sinceFirstSuccess(period).filter(
      (op) => this.#attempts.invokedNs(op) > (firstServed.get(this.#keyOf(op)) ?? Infinity),
    );
  }

  #outage(where: string, operations: Operations): Found {
    const failed = this.#burstsIn(operations).find((burst) => this.#lasts(burst, this.#judged.limitNs));
    return failed && { where, failed, tried: failed.length, isOutage: true };
  }

  /** A workload soon moves on to other keys, so the keys that fail until then count together. */
  #failingKeys(operations: Operations, atNodes: readonly string[]): Found {
    const attempts = this.#attempts;
    const { limitNs } = this.#judged;
    const served = this.#served;
    const whileOthersServed = (burst: Operations): boolean =>
      (served[firstWhere(served.length, (at) => (served[at] ?? 0) > (burst[0] ?? 0))] ?? Infinity) <
      (burst.at(-1) ?? 0);
    const triedNodes = (burst: Operations): boolean =>
      attempts.seeksServer || atNodes.every((node) => burst.some((op) => attempts.chosenNode(op) === node));
    const failed = [...Map.groupBy(operations, this.#keyOf)]
      .flatMap(([key, own]) => {
        const bursts = key === ABSENT ? [] : this.#burstsIn(own);
        return bursts.filter((burst) => burst === bursts.at(-1) || lengthOf(spanOf(burst, attempts)) > limitNs);
      })
      .filter((burst) => burst.length >= minAttempts && whileOthersServed(burst) && triedNodes(burst))
      .flat()
      .sort((a, b) => a - b);
    if (!this.#lasts(failed, limitNs)) return undefined;
    const keys = [...new Set(failed.map(this.#keyOf))].map((key) => brief(attempts.history.keys.get(key)));
    const more = keys.length > maxNamedKeys ? ` and ${count(keys.length - maxNamedKeys)} more keys` : '';
    return { where: ` on ${keys.slice(0, maxNamedKeys).join(', ')}${more}`, failed, tried: failed.length };
  }

  /** Judges all nodes together, and then each. The failures must go on throughout: in each third of the attempts. */
  #failingShare(operations: Operations, bursts = minBursts, share = minFailingShare): Found {
    return firstOf([['', operations] as const, ...Map.groupBy(operations, this.#nodeOf)], ([where, own]) => {
      const failed = own.filter((op) => !this.#isServed(op));
      const thirds = [0, 1, 2].map((at) => own.slice((at * own.length) / 3, ((at + 1) * own.length) / 3));
      const goesOn = thirds.every((third) => this.#hasShare(third, share)) && this.#burstsIn(own).length > bursts;
      return goesOn && this.#lasts(failed, unexplainedNs) ? { where, failed, tried: own.length } : undefined;
    });
  }

  /** The sequences of failures between the successes. The last one is empty if the last operation succeeded. */
  #burstsIn(operations: Operations): Operations[] {
    const bursts: number[][] = [[]];
    for (const op of operations)
      if (!this.#isServed(op)) bursts.at(-1)?.push(op);
      else if (bursts.at(-1)?.length) bursts.push([]);
    return bursts;
  }

  #lasts(failed: Operations, limitNs: number): boolean {
    return failed.length >= minFailures && lengthOf(spanOf(failed, this.#attempts)) > limitNs;
  }

  #hasShare(operations: Operations, share = minFailingShare): boolean {
    return operations.filter((op) => !this.#isServed(op)).length >= share * operations.length;
  }

  readonly #counts = (op: number): boolean => this.#judged.failures.counts(op);

  readonly #isServed = (op: number): boolean => this.#attempts.isServed(op);

  readonly #keyOf = (op: number): number => this.#attempts.history.key[op] ?? ABSENT;

  readonly #nodeOf = (op: number): string => (this.#attempts.seeksServer ? '' : ` at ${this.#attempts.chosenNode(op)}`);
}

/** Finds the times in which clients tried and nothing succeeded. */

import { FAILED, type History, OK } from '../../../checkers/history/history.ts';
import { httpStatusIn } from '../../../system-under-test/contract/client-errors.ts';
import { cellOf, endTimesOf, operationName } from '../../diagnosis/history-columns.ts';
import { firstWhere } from '../../diagnosis/operation-index.ts';
import type { Outage } from '../../store/availability.ts';
import { defined } from '../../support/defined.ts';
import { isRead, isRefusal, valueAt } from '../../workloads/effects.ts';
import type { Workload } from '../../workloads/workload.ts';
import { type Interval, lengthOf, type Period } from './periods.ts';

/** The operations of a run, with what the measurements need to know about each. */
export class Attempts {
  readonly history: History;
  /** `write` and `read`, or only `operation`. */
  readonly kinds: readonly AttemptsOfKind[];
  /** Clients search for the node that serves them, so every attempt counts, whichever node it ended at. */
  readonly seeksServer: boolean;
  readonly #endedNs: Float64Array;
  readonly #periods: readonly Period[];
  readonly #countsRefusals: boolean;
  /** In the order in which they ended. Empty if it is unknown which operations write. */
  readonly writes: Int32Array;
  /** See `Clients.redirectedBy`. */
  readonly #redirectedBy: ReadonlyMap<number, string>;

  constructor(
    history: History,
    workload: Workload,
    periods: readonly Period[],
    seeksServer: boolean,
    redirectedBy: ReadonlyMap<number, string> = new Map(),
  ) {
    this.#redirectedBy = redirectedBy;
    this.history = history;
    this.seeksServer = seeksServer;
    this.#periods = periods;
    this.#countsRefusals = workload.object === 'request';
    this.#endedNs = endTimesOf(history);
    const all = Int32Array.from({ length: history.length }, (_, op) => op);
    all.sort((a, b) => this.endedNs(a) - this.endedNs(b) || a - b);
    // Only the user knows what the operations of an own workload do.
    const isOpaque = workload.isOwn || this.#countsRefusals;
    const reads = (op: number): boolean => isRead(this.nameOf(op), valueAt(history, history.input[op]));
    this.writes = all.filter((op) => !isOpaque && !reads(op));
    const groups = isOpaque ? { operation: all } : { write: this.#withoutRefusalsInOutages(), read: all.filter(reads) };
    this.kinds = Object.entries(groups).map(([name, operations]) => new AttemptsOfKind(name, operations, this));
  }

  /**
   * A refusal shows that the system responds, but not that it can write. So it counts as service, unless a write fails
   * before the next change. A failure is disregarded if the same request is then refused, since it had nothing to write.
   */
  #withoutRefusalsInOutages(): Int32Array {
    const { history } = this;
    const requestOf = (op: number): string => `${history.f[op]} ${history.key[op]}`;
    const refusedLater = new Set<string>();
    const kept: number[] = [];
    let failsLater = false;
    for (const op of this.writes.toReversed()) {
      if (this.#isRefusal(op)) {
        refusedLater.add(requestOf(op));
        if (failsLater) continue;
      } else if (this.isServed(op)) {
        refusedLater.clear();
        failsLater = false;
      } else failsLater ||= this.isDue(op) && !refusedLater.has(requestOf(op));
      kept.push(op);
    }
    return Int32Array.from(kept).reverse();
  }

  /** The writes, with every refusal as an unsuccessful attempt. */
  changes(): AttemptsOfKind {
    return new AttemptsOfKind('write', this.writes, this, (op) => this.isServed(op) && !this.#isRefusal(op));
  }

  nameOf(op: number): string {
    return operationName(this.history, op);
  }

  #isRefusal(op: number): boolean {
    return isRefusal(this.history, op, this.nameOf(op));
  }

  invokedNs(op: number): number {
    return cellOf(this.history.invokedNs, op);
  }

  /** When the client got its response or gave up. */
  endedNs(op: number): number {
    return cellOf(this.#endedNs, op);
  }

  intervalOf(op: number): Interval {
    return { fromNs: this.invokedNs(op), toNs: this.endedNs(op) };
  }

  /** An application that refuses a request has served it. */
  isServed(op: number): boolean {
    const { history } = this;
    const outcome = history.outcome[op];
    return (
      outcome === OK || (this.#countsRefusals && outcome === FAILED && httpStatusIn(history.error(op)) !== undefined)
    );
  }

  /** The node that the client chose. The history names another one after a redirect. */
  chosenNode(op: number): string | undefined {
    return this.#redirectedBy.get(this.history.index(op)) ?? this.history.node(op);
  }

  /**
   * Whether the operation went to a node that had to serve it. A healthy node must not keep redirecting clients to a
   * failed one, but it cannot know that clients have a faulty link to the leader.
   */
  isDue(op: number): boolean {
    if (this.seeksServer) return true;
    const periods = this.#periods;
    const period =
      periods[
        firstWhere(
          periods.length,
          (at) => defined(periods[at], 'the search stays within the periods').toNs > this.invokedNs(op),
        )
      ];
    if (period === undefined) return false;
    const node = this.history.node(op);
    if (node !== undefined && period.withBadClientLinks?.includes(node)) return false;
    const chosen = this.chosenNode(op);
    return chosen !== undefined && period.healthy.includes(chosen);
  }

  /** The operations that started in the interval. */
  *invokedIn({ fromNs, toNs }: Interval): Generator<number> {
    const { length } = this.history;
    const first = firstWhere(length, (op) => this.invokedNs(op) >= fromNs);
    for (let op = first; op < length && this.invokedNs(op) < toNs; op++) yield op;
  }
}

type Gap = Pick<Outage, 'fromNs' | 'toNs' | 'isOpen'>;

export class AttemptsOfKind {
  readonly name: string;
  readonly #attempts: Attempts;
  /** The successful operations and those that were due, in the order in which they ended. */
  readonly #operations: Int32Array;
  /** For each position: the earliest invocation among the operations from there on. */
  readonly #firstInvokedNs: Float64Array;
  readonly #isServed: (op: number) => boolean;

  constructor(name: string, all: Int32Array, attempts: Attempts, isServed = (op: number) => attempts.isServed(op)) {
    this.#isServed = isServed;
    this.name = name;
    this.#attempts = attempts;
    this.#operations = all.filter((op) => isServed(op) || attempts.isDue(op));
    const first = new Float64Array(this.#operations.length + 1).fill(Number.POSITIVE_INFINITY);
    for (let at = this.#operations.length - 1; at >= 0; at--)
      first[at] = Math.min(cellOf(first, at + 1), attempts.invokedNs(cellOf(this.#operations, at)));
    this.#firstInvokedNs = first;
  }

  get hasSucceeded(): boolean {
    return this.#operations.some(this.#isServed);
  }

  /** When the first success ended. */
  get firstSuccessNs(): number {
    const op = this.#operations.find(this.#isServed);
    return op === undefined ? Number.POSITIVE_INFINITY : this.#attempts.endedNs(op);
  }

  /** An outage lasts from the first attempt after a success until the next success, or else the last attempt. */
  outagesIn({ fromNs, toNs }: Interval, longerThanNs: number): Gap[] {
    const operations = this.#operations;
    const outages: Gap[] = [];
    let at = this.#firstEndingAfter(fromNs);
    let startNs = Math.max(fromNs, cellOf(this.#firstInvokedNs, at));
    let lastNs = fromNs;
    for (; at < operations.length && this.#endedNsAt(at) <= toNs; at++) {
      lastNs = this.#endedNsAt(at);
      if (!this.#isServed(cellOf(operations, at))) continue;
      if (lastNs - startNs > longerThanNs) outages.push({ fromNs: startNs, toNs: lastNs });
      startNs = Math.max(lastNs, cellOf(this.#firstInvokedNs, at + 1));
    }
    const isPending = cellOf(this.#firstInvokedNs, at) < toNs;
    const open: Gap = { fromNs: startNs, toNs: isPending ? toNs : lastNs, isOpen: true };
    if (lengthOf(open) > longerThanNs) outages.push(open);
    return outages;
  }

  longestOutage(interval: Interval): Gap | undefined {
    const outages = this.outagesIn(interval, 0);
    return outages.length === 0 ? undefined : outages.reduce((a, b) => (lengthOf(b) > lengthOf(a) ? b : a));
  }

  overlapping({ fromNs, toNs }: Interval): number[] {
    const found: number[] = [];
    for (let at = this.#firstEndingAfter(fromNs); cellOf(this.#firstInvokedNs, at) < toNs; at++) {
      const op = cellOf(this.#operations, at);
      if (this.#attempts.invokedNs(op) < toNs) found.push(op);
    }
    return found;
  }

  /** The operations that overlap the interval and were due but not served. */
  unsuccessfulIn(interval: Interval): number[] {
    return this.overlapping(interval).filter((op) => !this.#isServed(op));
  }

  #firstEndingAfter(ns: number): number {
    return firstWhere(this.#operations.length, (at) => this.#endedNsAt(at) > ns);
  }

  #endedNsAt(at: number): number {
    return this.#attempts.endedNs(cellOf(this.#operations, at));
  }
}

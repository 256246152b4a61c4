/** Finds the times in which clients tried and nothing succeeded. */

import { FAILED, type History, OK } from '../../../checkers/history/history.ts';
import { isHttpError } from '../../../system-under-test/contract/application.ts';
import { firstWhere } from '../../diagnosis/operation-index.ts';
import type { Outage } from '../../store/availability.ts';
import type { Workload } from '../../workloads/workload.ts';
import type { Interval, Period } from './periods.ts';

/** The operations of a run, with what the measurements need to know about each. */
export class Attempts {
  readonly history: History;
  /** When the client got its response or gave up. */
  readonly endedNs: Float64Array;
  /** `write` and `read`, or only `operation`. */
  readonly kinds: readonly AttemptsOfKind[];
  /** Clients search for the node that serves them, so every attempt counts, whichever node it ended at. */
  readonly seeksServer: boolean;
  readonly #periods: readonly Period[];
  readonly #countsRefusals: boolean;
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
    this.endedNs = history.completedNs.slice();
    for (const [row, op] of history.givenUp.op.entries()) this.endedNs[op] = history.givenUp.ns[row]!;
    const all = Int32Array.from({ length: history.length }, (_, op) => op);
    all.sort((a, b) => this.endedNs[a]! - this.endedNs[b]! || a - b);
    // Only the user knows what the operations of an own workload do.
    const groups =
      workload.isOwn || this.#countsRefusals
        ? { operation: all }
        : { write: all.filter((op) => !isRead(history, op)), read: all.filter((op) => isRead(history, op)) };
    this.kinds = Object.entries(groups).map(([name, operations]) => new AttemptsOfKind(name, operations, this));
  }

  /** An application that refuses a request has served it. */
  isServed(op: number): boolean {
    const { history } = this;
    const outcome = history.outcome[op];
    return outcome === OK || (this.#countsRefusals && outcome === FAILED && isHttpError(history.error(op)));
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
    const period = periods[firstWhere(periods.length, (at) => periods[at]!.toNs > this.history.invokedNs[op]!)];
    if (period === undefined || period.withBadClientLinks?.includes(this.history.node(op)!)) return false;
    return period.healthy.includes(this.chosenNode(op)!);
  }

  /** The operations that started in the interval. */
  *invokedIn({ fromNs, toNs }: Interval): Generator<number> {
    const { length, invokedNs } = this.history;
    for (let op = firstWhere(length, (at) => invokedNs[at]! >= fromNs); op < length && invokedNs[op]! < toNs; op++)
      yield op;
  }
}

export class AttemptsOfKind {
  readonly name: string;
  readonly #attempts: Attempts;
  /** The successful operations and those that were due, in the order in which they ended. */
  readonly #operations: Int32Array;
  /** For each position: the earliest invocation among the operations from there on. */
  readonly #firstInvokedNs: Float64Array;

  constructor(name: string, all: Int32Array, attempts: Attempts) {
    this.name = name;
    this.#attempts = attempts;
    this.#operations = all.filter((op) => attempts.isServed(op) || attempts.isDue(op));
    const first = new Float64Array(this.#operations.length + 1).fill(Number.POSITIVE_INFINITY);
    for (let at = this.#operations.length - 1; at >= 0; at--)
      first[at] = Math.min(first[at + 1]!, attempts.history.invokedNs[this.#operations[at]!]!);
    this.#firstInvokedNs = first;
  }

  get hasSucceeded(): boolean {
    return this.#operations.some((op) => this.#attempts.isServed(op));
  }

  /** An outage lasts from the first attempt after a success until the next success, or else the last attempt. */
  longestOutage({ fromNs, toNs }: Interval): Pick<Outage, 'fromNs' | 'toNs' | 'isOpen'> | undefined {
    const { endedNs } = this.#attempts;
    const operations = this.#operations;
    let at = this.#firstEndingAfter(fromNs);
    let startNs = Math.max(fromNs, this.#firstInvokedNs[at]!);
    let lastNs = fromNs;
    let longest: Interval = { fromNs, toNs: fromNs };
    for (; at < operations.length && endedNs[operations[at]!]! <= toNs; at++) {
      lastNs = endedNs[operations[at]!]!;
      if (!this.#attempts.isServed(operations[at]!)) continue;
      if (lastNs - startNs > lengthOf(longest)) longest = { fromNs: startNs, toNs: lastNs };
      startNs = Math.max(lastNs, this.#firstInvokedNs[at + 1]!);
    }
    const isPending = this.#firstInvokedNs[at]! < toNs;
    const open = { fromNs: startNs, toNs: isPending ? toNs : lastNs };
    if (lengthOf(open) > lengthOf(longest)) return { ...open, isOpen: true };
    return lengthOf(longest) > 0 ? longest : undefined;
  }

  /** The operations that overlap the interval and were due but not served. */
  unsuccessfulIn({ fromNs, toNs }: Interval): number[] {
    const found: number[] = [];
    for (let at = this.#firstEndingAfter(fromNs); this.#firstInvokedNs[at]! < toNs; at++) {
      const op = this.#operations[at]!;
      if (!this.#attempts.isServed(op) && this.#attempts.history.invokedNs[op]! < toNs) found.push(op);
    }
    return found;
  }

  #firstEndingAfter(ns: number): number {
    return firstWhere(this.#operations.length, (at) => this.#attempts.endedNs[this.#operations[at]!]! > ns);
  }
}

export const lengthOf = ({ fromNs, toNs }: Interval): number => toNs - fromNs;

/** The names that the built-in workloads give to reads. */
const readNames = ['read', 'get', 'fetch'];

function isRead({ names, f, input, values }: History, op: number): boolean {
  const name = names.get(f[op]!);
  if (name !== 'txn' || input[op]! < 0) return readNames.includes(name);
  const steps = values.get(input[op]!);
  return Array.isArray(steps) && steps.every((step) => Array.isArray(step) && step[0] === 'r');
}

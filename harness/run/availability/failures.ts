/** Tells the requests that a system failed from those that it was right to refuse. */
import { FAILED } from '../../../checkers/history/history.ts';
import { isTimeout } from '../../client/request-timeout.ts';
import { firstWhere } from '../../diagnosis/operation-index.ts';
import { nsPerMs } from '../../support/time.ts';
import { abortedOnPurpose } from '../../workloads/aborts.ts';
import type { Workload } from '../../workloads/workload.ts';
import type { Attempts } from './attempts.ts';

/** A system can execute these in any state. It may refuse others, such as a request for a lock that is held. */
const unconditional = new Set('read get write put delete add enqueue produce generate txn'.split(' '));

/** A transaction's locks may outlast its response, and a snapshot may lag behind it. */
const conflictMarginNs = 100 * nsPerMs;

export class Failures {
  readonly #attempts: Attempts;
  readonly #workload: Workload;
  /** The writes that can have won a conflict, in the order of their invocations. */
  readonly #winners: readonly number[];
  /** For each of them: when it and all earlier ones had ended. */
  readonly #allEndedNs: number[] = [];

  constructor(attempts: Attempts, workload: Workload) {
    const { history } = attempts;
    this.#attempts = attempts;
    this.#workload = workload;
    this.#winners = [...attempts.writes]
      .filter((op) => history.outcome[op] !== FAILED || history.error(op) === abortedOnPurpose)
      .sort((a, b) => a - b);
    for (const op of this.#winners) this.#allEndedNs.push(Math.max(this.#allEndedNs.at(-1) ?? 0, attempts.endedNs(op)));
  }

  /** Whether the request may fail however long the system works. A user's data may run out, for example. */
  mayBeIntended(op: number): boolean {
    const { history } = this.#attempts;
    if (this.#attempts.isServed(op)) return false;
    const error = String(history.error(op));
    if (history.outcome[op] === FAILED && this.#workload.isOwn) return true;
    return error === abortedOnPurpose || error.includes('too-large');
  }

  isTimeout(op: number): boolean {
    return isTimeout(String(this.#attempts.history.error(op)));
  }

  /** Status 503 blames the server, and not the state that the request met. */
  isUnavailable(op: number): boolean {
    return /(^|: )HTTP 503\b/.test(String(this.#attempts.history.error(op)));
  }

  /** Whether the system's state may have kept it from executing the request. */
  mayBeRefusal(op: number): boolean {
    const attempts = this.#attempts;
    if (attempts.isServed(op)) return false;
    return (
      this.mayWaitForLock(op) || (attempts.history.outcome[op] === FAILED && !unconditional.has(attempts.nameOf(op)))
    );
  }

  /** A lock need not be fair, so the clients of one node may never get it. */
  mayWaitForLock(op: number): boolean {
    const attempts = this.#attempts;
    if (attempts.isServed(op)) return false;
    if (attempts.nameOf(op) === 'acquire' && this.isTimeout(op)) return true;
    return attempts.history.outcome[op] === FAILED && this.#workload.object === 'lease';
  }

  /** Whether the system aborted the request while another one wrote. The key is ignored, since a lock may cover many. */
  mayBeConflict(op: number): boolean {
    const attempts = this.#attempts;
    if (attempts.history.outcome[op] !== FAILED) return false;
    const { fromNs, toNs } = attempts.intervalOf(op);
    const begun = firstWhere(this.#winners.length, (at) => attempts.invokedNs(this.#winners[at] ?? 0) > toNs);
    const marginNs = attempts.nameOf(op) === 'txn' ? conflictMarginNs : 0;
    return (this.#allEndedNs[begun - 1] ?? Number.NEGATIVE_INFINITY) + marginNs > fromNs;
  }
}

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
  readonly #mayRefuseAny: boolean;
  /** The writes that can have won a conflict, in the order of their invocations. */
  readonly #winners: readonly number[];
  /** For each of them: when it and all earlier ones had ended. */
  readonly #allEndedNs: number[] = [];

  constructor(attempts: Attempts, { isOwn, object }: Workload) {
    const { history } = attempts;
    this.#attempts = attempts;
    this.#mayRefuseAny = isOwn === true || object === 'lease';
    this.#winners = [...attempts.writes]
      .filter((op) => history.outcome[op] !== FAILED || history.error(op) === abortedOnPurpose)
      .sort((a, b) => a - b);
    for (const op of this.#winners) this.#allEndedNs.push(Math.max(this.#allEndedNs.at(-1) ?? 0, attempts.endedNs(op)));
  }

  /** Whether the request alone shows that the system may have been right not to execute it. */
  mayBeRefusal(op: number): boolean {
    const { history } = this.#attempts;
    if (this.#attempts.isServed(op)) return false;
    const f = this.#attempts.nameOf(op);
    const error = String(history.error(op));
    // The client rejects a response that is too large, and a request for a lock may wait for it.
    if (error.includes('too-large') || (f === 'acquire' && isTimeout(error))) return true;
    return (
      history.outcome[op] === FAILED && (this.#mayRefuseAny || !unconditional.has(f) || error === abortedOnPurpose)
    );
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

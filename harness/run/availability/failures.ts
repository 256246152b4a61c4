/** Tells the requests that a system failed from those that it was right to refuse. */
import { FAILED } from '../../../checkers/history/history.ts';
import { httpStatusIn } from '../../../system-under-test/contract/client-errors.ts';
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

/** A request that was not served. */
interface Unserved {
  readonly f: string;
  readonly isDefinite: boolean;
  readonly error: string;
  /** Another client wrote meanwhile. */
  readonly mayConflict: boolean;
}

/** Whether the system failed the request, as opposed to refusing it for a reason that its state may justify. */
export function isFailure(request: Unserved, workload: Workload): boolean {
  const { f, isDefinite, mayConflict } = request;
  if (mayBeIntended(request, workload) || mayWaitForLock(request, workload) || isConflict(request, workload))
    return false;
  return !isDefinite || isServerError(request) || (unconditional.has(f) && !mayConflict);
}

/** Whether the request may fail however long the system works. A user's data may run out, for example. */
const mayBeIntended = ({ isDefinite, error }: Unserved, { isOwn }: Workload): boolean =>
  (isDefinite && isOwn === true) || error === abortedOnPurpose || error.includes('too-large');

/** A lock need not be fair, so the clients of one node may never get it. */
const mayWaitForLock = (request: Unserved, { object }: Workload): boolean =>
  (request.f === 'acquire' && isTimeout(request.error)) ||
  (request.isDefinite && object === 'lease' && !isServerError(request));

/** CouchDB, for example, responds with 202 if some replicas already have a concurrent write. The outcome stays unknown. */
const isConflict = ({ f, error, mayConflict }: Unserved, { writesMayConflict }: Workload): boolean =>
  writesMayConflict === true &&
  mayConflict &&
  ['write', 'cas'].includes(f) &&
  [202, 409].includes(httpStatusIn(error) ?? 0);

/** Many servers report the conflict of a transaction with status 500. */
function isServerError({ f, error }: Unserved): boolean {
  const status = httpStatusIn(error) ?? 0;
  return f === 'txn' ? status === 503 : status >= 500;
}

/** The same for the operations of a history. */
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

  /** Whether it was served or failed, as opposed to refused. */
  counts(op: number): boolean {
    return this.#attempts.isServed(op) || isFailure(this.#requestOf(op), this.#workload);
  }

  mayBeIntended(op: number): boolean {
    return !this.#attempts.isServed(op) && mayBeIntended(this.#requestOf(op), this.#workload);
  }

  mayWaitForLock(op: number): boolean {
    return !this.#attempts.isServed(op) && mayWaitForLock(this.#requestOf(op), this.#workload);
  }

  isTimeout(op: number): boolean {
    return isTimeout(String(this.#attempts.history.error(op)));
  }

  #requestOf(op: number): Unserved {
    const { history } = this.#attempts;
    return {
      f: this.#attempts.nameOf(op),
      isDefinite: history.outcome[op] === FAILED,
      error: String(history.error(op)),
      mayConflict: this.#mayConflict(op),
    };
  }

  /** The key is ignored, since a lock may cover many. */
  #mayConflict(op: number): boolean {
    const attempts = this.#attempts;
    const { fromNs, toNs } = attempts.intervalOf(op);
    const begun = firstWhere(this.#winners.length, (at) => attempts.invokedNs(this.#winners[at] ?? 0) > toNs);
    const marginNs = attempts.nameOf(op) === 'txn' ? conflictMarginNs : 0;
    return (this.#allEndedNs[begun - 1] ?? Number.NEGATIVE_INFINITY) + marginNs > fromNs;
  }
}

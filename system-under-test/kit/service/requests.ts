import { type ErrorCode, failure } from '../../contract/client-errors.ts';
import type { Outcome, Respond } from '../node/program.ts';
import { hostOf } from './member.ts';
import type { DriverRules, NoResponseReason } from './rules.ts';

interface Waiting {
  readonly respond: Respond;
  readonly dueMs: number;
  /** The term of the leader that has the request. */
  readonly term: number;
  /** The response at the deadline. Default: an indefinite timeout. */
  readonly late?: Outcome;
}

/**
 * Requests of this node's clients that were passed to a leader. Each gets exactly one response: its outcome from the
 * log, a rejection, or an indefinite error if it may still be executed.
 */
export class Requests {
  readonly #rules: Pick<DriverRules, 'withoutAnswer'>;
  readonly #waiting = new Map<number, Waiting>();
  #next = 1;

  constructor(rules: Pick<DriverRules, 'withoutAnswer'>) {
    this.#rules = rules;
  }

  get size(): number {
    return this.#waiting.size;
  }

  /** Updates and admin commands share one sequence of request numbers per incarnation. */
  nextNumber(): number {
    return this.#next++;
  }

  add(request: number, waiting: Waiting): void {
    this.#waiting.set(request, waiting);
  }

  /** Does nothing if the request already has a response. */
  respond(request: number, outcome: Outcome): void {
    const waiting = this.#waiting.get(request);
    if (waiting === undefined) return;
    this.#waiting.delete(request);
    waiting.respond(outcome);
  }

  /** The leaders of earlier terms may be gone, so the requests passed to them are indeterminate. */
  loseTermsBefore(term: number): void {
    for (const [request, waiting] of this.#waiting) {
      if (waiting.term < term) this.respond(request, this.#rules.withoutAnswer('lost-leadership'));
    }
  }

  expire(nowMs: number): void {
    for (const [request, waiting] of this.#waiting) {
      if (waiting.dueMs <= nowMs) this.respond(request, waiting.late ?? this.#rules.withoutAnswer('timeout'));
    }
  }
}

export function notLeader(leader: string | null): Outcome {
  if (leader === null) return { ...failure('no-leader', 'no leader is known here'), leader };
  const host = hostOf(leader);
  return { ...failure('not-leader', `the leader is ${host}`), leader: host };
}

export function indefinite(code: ErrorCode<'outcomeUnknown' | 'gaveUp'>, text: string): Outcome {
  return failure(code, `${text}; it may still take effect`);
}

/** The outcomes of a request whose response never came through the log. */
export const indeterminateOutcomes: Readonly<Record<NoResponseReason, Outcome>> = {
  'lost-leadership': indefinite('lost-leadership', 'the leader changed'),
  timeout: indefinite('timeout', 'a majority did not confirm the request in time'),
};

/** A read that timed out had no effect, so the error is definite. */
export function readTimedOut(): Outcome {
  return failure('no-quorum', 'a majority did not confirm the leader in time');
}

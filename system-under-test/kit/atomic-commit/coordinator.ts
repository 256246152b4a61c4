import { failure } from '../../contract/client-errors.ts';
import type { Json } from '../../contract/json.ts';
import type { Clock, NodeId, Random } from '../../contract/world.ts';
import type { Outcome, Respond } from '../node/program.ts';
import type { MicroOperation, SessionCall } from '../service/command.ts';
import type { Vote, WorkResult } from './participant.ts';
import {
  type Branch,
  branchesOf,
  type Decision,
  isReadOnly,
  maxAttempts,
  nameOf,
  originOf,
  type Transaction,
} from './transaction.ts';

/** Requests to local or remote participants. A result of undefined means that the request timed out. */
export interface Participants {
  work(
    node: NodeId,
    transaction: Transaction,
    ops: readonly MicroOperation[],
    waitMs: number,
  ): Promise<WorkResult | undefined>;
  /** `writers`: all participants that have something to write. */
  prepare(
    node: NodeId,
    transaction: Transaction,
    writers: readonly NodeId[],
    waitMs: number,
  ): Promise<Vote | undefined>;
  abort(node: NodeId, transaction: Transaction): void;
}

/** A transaction that all participants have prepared. */
export interface Prepared {
  readonly transaction: Transaction;
  /** The participants that have writes. */
  readonly participants: readonly NodeId[];
  /** The client's result if the transaction commits. */
  readonly value: Json;
}

/** A recorded decision, with the result to return to the client. */
export type RecordedOutcome = { readonly decision: Decision; readonly value: Json };

/** The steps in which two-phase and three-phase commit differ. */
export interface Protocol {
  /** Resolves as soon as the client may be notified, and continues until every participant has the decision. */
  conclude(prepared: Prepared): Promise<Decision>;
  /**
   * Returns the outcome of a transaction that this node is not currently coordinating; the lookup may itself force a
   * decision. Undefined if the transaction was forgotten because its client has made a later call.
   */
  recall(transaction: Transaction): Promise<RecordedOutcome | undefined>;
  /** Whether this node can look up the transactions of other nodes' clients. */
  readonly recallsOthers: boolean;
  /** The client has made a new call, so the outcomes of its earlier calls can be forgotten. */
  superseded?(client: string, call: number): void;
}

export interface CoordinatorRules {
  /** A retried transaction returns the values of the current attempt, not those of an earlier one. */
  readonly seen: (earlier: Json | undefined, now: Json) => Json;
}

export const coordinatorRules: CoordinatorRules = { seen: (_, now) => now };

export interface CoordinatorParts {
  readonly id: NodeId;
  readonly incarnation: number;
  readonly members: readonly NodeId[];
  readonly clock: Clock;
  readonly random: Random;
  readonly participants: Participants;
  readonly protocol: Protocol;
  readonly rules: CoordinatorRules;
  /** Timeout for a client request. */
  readonly requestMs: number;
  /** How long the first attempt waits for the locks of one participant. */
  readonly lockWaitMs: number;
  /** How long the first attempt waits for votes. */
  readonly timeoutMs: number;
  readonly onRetry: () => void;
}

interface Call {
  readonly call: number;
  readonly outcome: Promise<Outcome>;
  isOver: boolean;
}

/** Maximum random backoff before retrying an aborted transaction, so that conflicting transactions separate. */
const maxBackoffMs = 40;

/**
 * Coordinates the transactions of the clients whose ids this node allocated. A transaction does all its work, under
 * locks, before any participant is asked to prepare. The commit protocol then decides its outcome.
 */
export class Coordinator {
  readonly #parts: CoordinatorParts;
  /** The latest call of each client, so that a retry gets the same response. */
  readonly #calls = new Map<string, Call>();
  readonly #undecided = new Set<Transaction>();
  #clientCount = 0;

  constructor(parts: CoordinatorParts) {
    this.#parts = parts;
  }

  /** Allocates a globally unique client id. */
  allocateClientId(): string {
    const { id, incarnation } = this.#parts;
    return `${id}.${incarnation}.${++this.#clientCount}`;
  }

  isUndecided(transaction: Transaction): boolean {
    return this.#undecided.has(transaction);
  }

  get undecided(): number {
    return this.#undecided.size;
  }

  /** Responds exactly once. Without a `session`, the outcome cannot be queried later. */
  perform(ops: readonly MicroOperation[], session: SessionCall | undefined, respond: Respond): void {
    const outcome = session === undefined ? this.#once(ops) : this.#outcomeOf(session, ops);
    let hasResponded = false;
    const answer = (outcome: Outcome): void => {
      if (!hasResponded) respond(outcome);
      hasResponded = true;
      late.cancel();
    };
    const late = this.#parts.clock.after(this.#parts.requestMs, () => answer(notKnownYet));
    void outcome.then(answer);
  }

  /**
   * Reports a call's outcome: `committed`, `aborted` or `open`. A call that has not arrived yet is fenced off and will
   * never run.
   */
  reportOutcome(session: SessionCall, respond: Respond): void {
    const { client, seq } = session;
    if (this.#isElsewhere(client)) {
      respond(elsewhere(client));
      return;
    }
    const latest = this.#calls.get(client);
    if (latest?.call === seq && !latest.isOver) {
      respond({ ok: true, value: 'open' });
      return;
    }
    const known = this.#known(session) ?? this.#begin(client, seq, Promise.resolve(neverStarted));
    void known.then((outcome) => {
      if (outcome.ok) respond({ ok: true, value: 'committed' });
      else respond(outcome.definite ? { ok: true, value: 'aborted' } : outcome);
    });
  }

  #outcomeOf(session: SessionCall, ops: readonly MicroOperation[]): Promise<Outcome> {
    const { client, seq } = session;
    return this.#known(session) ?? this.#begin(client, seq, this.#execute(client, seq, ops));
  }

  /** Runs a transaction for a client without a session, which will not retry. */
  async #once(ops: readonly MicroOperation[]): Promise<Outcome> {
    const client = this.allocateClientId();
    const outcome = await this.#execute(client, 1, ops);
    this.#parts.protocol.superseded?.(client, 2);
    return outcome;
  }

  /** Undefined for a new call that this node may execute. */
  #known({ client, seq }: SessionCall): Promise<Outcome> | undefined {
    const { id, incarnation } = this.#parts;
    if (this.#isElsewhere(client)) return Promise.resolve(elsewhere(client));
    const home = originOf(client);
    if (home.node !== id || home.incarnation !== incarnation) return this.#recall(client, seq);
    const latest = this.#calls.get(client);
    if (latest === undefined || seq > latest.call) return undefined;
    return seq === latest.call ? latest.outcome : Promise.resolve(superseded);
  }

  /** Whether only another node knows the outcomes of the client's calls. */
  #isElsewhere(client: string): boolean {
    const { id, protocol } = this.#parts;
    return originOf(client).node !== id && !protocol.recallsOthers;
  }

  #begin(client: string, call: number, outcome: Promise<Outcome>): Promise<Outcome> {
    const entry: Call = { call, outcome, isOver: false };
    this.#calls.set(client, entry);
    this.#parts.protocol.superseded?.(client, call);
    void outcome.then(() => {
      entry.isOver = true;
    });
    return outcome;
  }

  /** For a client of another node or of an earlier incarnation. An attempt that has not committed by now never will. */
  async #recall(client: string, call: number): Promise<Outcome> {
    const attempts = Array.from({ length: maxAttempts }, (_, at) => nameOf({ client, call, attempt: at + 1 }));
    const found = await Promise.all(attempts.map((transaction) => this.#parts.protocol.recall(transaction)));
    const committed = found.find((recalled) => recalled?.decision === 'committed');
    if (committed !== undefined) return { ok: true, value: committed.value };
    return found.includes(undefined) ? superseded : expired(client);
  }

  async #execute(client: string, call: number, ops: readonly MicroOperation[]): Promise<Outcome> {
    const { clock, members, random, requestMs, onRetry } = this.#parts;
    const branches = branchesOf(ops, members);
    // Reserve the remaining time for voting and the decision.
    const untilMs = clock.monotonicMs() + 0.7 * requestMs;
    const seen: Json[] = [];
    for (let attempt = 1; ; attempt++) {
      const transaction = nameOf({ client, call, attempt });
      this.#undecided.add(transaction);
      // Increase the timeout with each attempt, or a slightly slow participant would time out every time.
      const scaledTimeout = (baseMs: number): number => Math.min(attempt * baseMs, untilMs - clock.monotonicMs());
      const outcome = await this.#attempt(transaction, branches, seen, scaledTimeout);
      this.#undecided.delete(transaction);
      if (outcome !== 'aborted') return outcome;
      if (attempt === maxAttempts || clock.monotonicMs() >= untilMs) return aborted;
      onRetry();
      await new Promise<void>((resolve) => void clock.after(maxBackoffMs * random.next(), resolve));
    }
  }

  async #attempt(
    transaction: Transaction,
    branches: readonly Branch[],
    seen: Json[],
    scaledTimeout: (baseMs: number) => number,
  ): Promise<Outcome | 'aborted'> {
    const { participants, protocol, rules, lockWaitMs, timeoutMs } = this.#parts;
    const abort = (): void => {
      for (const { node } of branches) participants.abort(node, transaction);
    };
    // Sequential, so that all transactions acquire locks in the same order and cannot deadlock.
    for (const { node, ops, places } of branches) {
      const worked = await participants.work(node, transaction, ops, Math.max(0, scaledTimeout(lockWaitMs)));
      if (!worked?.ok) {
        abort();
        return worked ?? 'aborted';
      }
      for (const [at, micro] of (worked.value as readonly Json[]).entries())
        seen[places[at]!] = rules.seen(seen[places[at]!], micro);
    }
    const writers = branches.filter(({ ops }) => !isReadOnly(ops)).map(({ node }) => node);
    const voteMs = Math.max(timeoutMs, scaledTimeout(timeoutMs));
    const votes = await Promise.all(
      branches.map(({ node }) => participants.prepare(node, transaction, writers, voteMs)),
    );
    if (votes.some((vote) => vote === undefined || vote === 'no')) {
      abort();
      return 'aborted';
    }
    const value = [...seen];
    if (writers.length === 0) return { ok: true, value };
    const decision = await protocol.conclude({ transaction, participants: writers, value });
    return decision === 'committed' ? { ok: true, value } : 'aborted';
  }
}

const aborted = failure(
  'aborted',
  'the transaction was aborted: a participant did not respond, or keys were locked too long',
);
const neverStarted = failure('aborted', 'the call had not arrived when its outcome was queried');
const elsewhere = (client: string): Outcome =>
  failure(
    'session-expired',
    `client ${client} belongs to ${originOf(client).node}, the only node that knows its transactions`,
  );
const expired = (client: string): Outcome =>
  failure(
    'session-expired',
    `client ${client} belongs to an earlier incarnation of ${originOf(client).node}; its call was aborted`,
  );
const superseded = failure('session-stale', 'only the outcome of the latest call of a client is known');
const notKnownYet = failure('timeout', 'the transaction is not decided yet; query its outcome later');

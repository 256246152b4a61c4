import type { Json } from '../../contract/json.ts';
import type { NodeId } from '../../contract/world.ts';
import type { Prepared, RecordedOutcome } from '../../kit/atomic-commit/coordinator.ts';
import type { NodeProtocol, ProtocolContext, ProtocolRequest } from '../../kit/atomic-commit/node.ts';
import type { State, Work } from '../../kit/atomic-commit/participant.ts';
import { coordinatorOf, type Decision, isDecision, type Transaction } from '../../kit/atomic-commit/transaction.ts';
import { SyncedLog } from '../../kit/node/synced-log.ts';
import type { Reached } from './milestones.ts';
import type { Mode, TerminationTally, ThreePhaseRules } from './rules.ts';

type PreDecision = 'precommitted' | 'preaborted';

export type ThreePhaseRequest =
  /** To a participant: precommit or preabort. The response is true if it did. */
  | (ProtocolRequest & { readonly kind: 'enter'; readonly state: PreDecision })
  /** To a participant: report the transaction's state. A participant that has not voted yet never will. */
  | (ProtocolRequest & { readonly kind: 'state' })
  /**
   * To the coordinator. The response is the decision, `open` while it is deciding, or null if it has crashed since and
   * must find out itself.
   */
  | (ProtocolRequest & { readonly kind: 'decision' });

export const logName = 'coordinator';

type LogRecord = Prepared | { readonly transaction: Transaction; readonly decision: Decision };

type Parts = ProtocolContext<ThreePhaseRequest> & {
  readonly mode: Mode;
  readonly rules: ThreePhaseRules;
  readonly reached: Reached;
};

/**
 * A precommit phase separates the votes from the commit. If no surviving participant is precommitted, none has
 * committed, so they can abort without the coordinator.
 */
export class ThreePhaseProtocol implements NodeProtocol<ThreePhaseRequest> {
  readonly recallsOthers = false;
  readonly #parts: Parts;
  readonly #log: SyncedLog<LogRecord>;
  /** Transactions for which this coordinator has started the precommit phase. */
  readonly #announced = new Map<Transaction, Prepared>();
  readonly #decided = new Map<Transaction, Decision>();

  private constructor(parts: Parts) {
    this.#parts = parts;
    this.#log = new SyncedLog(parts.world.disk, logName, parts.failed);
  }

  /** Rejects if the data on disk is corrupt. */
  static async start(parts: Parts): Promise<ThreePhaseProtocol> {
    const protocol = new ThreePhaseProtocol(parts);
    for (const record of await protocol.#log.read()) {
      if ('decision' in record) protocol.#decided.set(record.transaction, record.decision);
      else protocol.#announced.set(record.transaction, record);
    }
    return protocol;
  }

  async conclude(prepared: Prepared): Promise<Decision> {
    const { mode, rules } = this.#parts;
    const { transaction, participants } = prepared;
    this.#announced.set(transaction, prepared);
    await this.#log.append(prepared);
    const ready = await this.#requestAll<boolean>(participants, { kind: 'enter', transaction, state: 'precommitted' });
    const acknowledged = ready.filter((isReady) => isReady === true).length;
    const mayCommit = rules.mayCommit(mode, { writers: participants.length, acknowledged });
    const decision = mayCommit ? 'committed' : await this.#awaitDecision(prepared);
    this.#decided.set(transaction, decision);
    await this.#log.append({ transaction, decision });
    return this.#broadcastDecision(transaction, participants, decision);
  }

  async recall(transaction: Transaction): Promise<RecordedOutcome> {
    const announced = this.#announced.get(transaction);
    if (announced === undefined) return { decision: 'aborted', value: null };
    const decision = this.#decided.get(transaction) ?? (await this.#awaitDecision(announced));
    return { decision, value: announced.value };
  }

  async resolve(work: Work): Promise<Decision | undefined> {
    const { transaction, writers } = work;
    const coordinator = coordinatorOf(transaction);
    const waitMs = this.#parts.timeoutSince(work.sinceMs);
    const response = await this.#parts.call(coordinator, { kind: 'decision', transaction }, waitMs);
    if (isDecision(response)) return response;
    if (response === 'open') return undefined;
    return this.#terminate({ transaction, participants: writers }, work, response !== undefined, waitMs);
  }

  async handle(request: ThreePhaseRequest): Promise<Json> {
    const { transaction } = request;
    switch (request.kind) {
      case 'enter':
        return this.#enter(transaction, request.state);
      case 'state':
        return this.#stateOf(transaction);
      case 'decision':
        if (this.#parts.isUndecided(transaction)) return 'open';
        return this.#decided.get(transaction) ?? (this.#announced.has(transaction) ? null : 'aborted');
    }
  }

  /** A precommitted participant never becomes preaborted, and vice versa. */
  async #enter(transaction: Transaction, state: PreDecision): Promise<boolean> {
    const { participant, rules } = this.#parts;
    if (participant.stateOf(transaction) === 'prepared')
      await participant.enter(transaction, state, { isNoted: rules.isNoted(state) });
    else await participant.durable;
    const now = participant.stateOf(transaction);
    return now === state || now === (state === 'precommitted' ? 'committed' : 'aborted');
  }

  async #stateOf(transaction: Transaction): Promise<State> {
    const { participant } = this.#parts;
    const state = participant.stateOf(transaction);
    if (state === undefined || state === 'working') {
      await participant.refuse(transaction);
      return 'aborted';
    }
    await participant.durable;
    return state;
  }

  /**
   * For a coordinator that cannot decide alone: runs the termination protocol like a participant until there is a
   * decision.
   */
  async #awaitDecision(prepared: Pick<Prepared, 'transaction' | 'participants'>): Promise<Decision> {
    const { timeoutMs, world } = this.#parts;
    const sinceMs = world.clock.monotonicMs();
    for (;;) {
      const decision = await this.#terminate(prepared, { isRestored: true }, true, this.#parts.timeoutSince(sinceMs));
      if (decision !== undefined) return decision;
      await new Promise<void>((resolve) => void world.clock.after(timeoutMs, resolve));
    }
  }

  /** The termination protocol: decides from the participants' states. Returns undefined if too few respond. */
  async #terminate(
    { transaction, participants }: Pick<Prepared, 'transaction' | 'participants'>,
    self: { readonly isRestored: boolean },
    coordinatorResponded: boolean,
    waitMs: number,
  ): Promise<Decision | undefined> {
    const { mode, rules, reached } = this.#parts;
    const states = await this.#requestAll<State>(participants, { kind: 'state', transaction }, waitMs);
    const known = states.find(isDecision);
    if (known !== undefined) return known;
    const answered = states.filter((state) => state !== undefined).length;
    const writers = participants.length;
    const tally: TerminationTally = { writers, answered, isComplete: coordinatorResponded && answered === writers };
    if (!rules.mayTerminate(mode, self, tally)) {
      reached('waited-for-others');
      return undefined;
    }
    const count = (expected: State): number => states.filter((state) => state === expected).length;
    const prepared = count('prepared');
    const commits = count('precommitted');
    const aborts = count('preaborted');
    const quorums = rules.quorums(mode, tally);
    // With a quorum of one, a preaborted participant means that an earlier termination found no precommit.
    const canCommit = commits > 0 && commits + prepared >= quorums.commit && !(mode === 'classic' && aborts > 0);
    if (!canCommit && aborts + prepared < quorums.abort) {
      reached('waited-for-others');
      return undefined;
    }
    const [state, needed] = canCommit
      ? (['precommitted', quorums.commit] as const)
      : (['preaborted', quorums.abort] as const);
    const ready = await this.#requestAll<boolean>(participants, { kind: 'enter', transaction, state }, waitMs);
    // Some participant is prepared for the opposite outcome, so another round is needed.
    const isDisputed = mode === 'classic' && ready.includes(false);
    if (isDisputed || ready.filter((isReady) => isReady === true).length < needed) return undefined;
    reached('ended-by-others');
    if (canCommit) reached('committed-by-others');
    return this.#broadcastDecision(transaction, participants, canCommit ? 'committed' : 'aborted');
  }

  /** Best effort: a participant that misses the decision will request it. */
  #broadcastDecision(transaction: Transaction, participants: readonly NodeId[], decision: Decision): Decision {
    for (const node of participants) void this.#parts.end(node, transaction, decision);
    return decision;
  }

  async #requestAll<Reply extends Json>(
    nodes: readonly NodeId[],
    request: ThreePhaseRequest,
    waitMs = this.#parts.timeoutMs,
  ): Promise<readonly (Reply | undefined)[]> {
    return Promise.all(nodes.map(async (node) => (await this.#parts.call(node, request, waitMs)) as Reply | undefined));
  }
}

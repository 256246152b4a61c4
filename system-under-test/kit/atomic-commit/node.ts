import type { Json } from '../../contract/json.ts';
import type { Disk, NodeId, World } from '../../contract/world.ts';
import type { NodeService } from '../node/program.ts';
import type { MicroOperation } from '../service/command.ts';
import { Coordinator, type CoordinatorRules, type Protocol } from './coordinator.ts';
import { Messenger } from './messenger.ts';
import type { CommitOptions } from './options.ts';
import {
  Participant,
  type ParticipantRules,
  type State,
  type Vote,
  type Work,
  type WorkResult,
} from './participant.ts';
import { requestsTo } from './requests.ts';
import type { Decision, Transaction } from './transaction.ts';

/** Requests from a coordinator to participants that both protocols share. */
type CommonRequest =
  | { readonly kind: 'work'; readonly transaction: Transaction; readonly ops: readonly MicroOperation[] }
  | { readonly kind: 'prepare'; readonly transaction: Transaction; readonly writers: readonly NodeId[] }
  | { readonly kind: 'end'; readonly transaction: Transaction; readonly decision: Decision };

/** A request between nodes that is specific to one protocol. */
export interface ProtocolRequest {
  readonly kind: string;
  readonly transaction: Transaction;
}

export interface CommitRules extends ParticipantRules, CoordinatorRules {
  /** Whether a participant may abort a transaction unilaterally after a timeout. */
  readonly mayAbortAlone: (state: State) => boolean;
}

/** Only before it has prepared: after that, the coordinator may already have decided. */
export const mayAbortAlone: CommitRules['mayAbortAlone'] = (state) => state === 'working';

/** The services that a node provides to its commit protocol. */
export interface ProtocolContext<Own extends ProtocolRequest> {
  readonly id: NodeId;
  readonly world: Pick<World, 'clock' | 'disk' | 'random'>;
  readonly participant: Participant;
  readonly timeoutMs: number;
  /** A timeout that grows with the time already waited, so that slightly slow replies do not time out indefinitely. */
  timeoutSince(sinceMs: number): number;
  /** Resolves to undefined on timeout. `waitMs` defaults to `timeoutMs`. */
  call(node: NodeId, request: Own, waitMs?: number): Promise<Json | undefined>;
  /**
   * Sends the decision to a participant, and resolves to whether it confirmed that the decision is durable. `waitMs`
   * defaults to `timeoutMs`.
   */
  end(node: NodeId, transaction: Transaction, decision: Decision, waitMs?: number): Promise<boolean>;
  /** Whether this node coordinates the transaction and has not decided yet. */
  isUndecided(transaction: Transaction): boolean;
  readonly failed: (error: Error) => void;
}

export interface NodeProtocol<Own extends ProtocolRequest> extends Protocol {
  handle(request: Own): Promise<Json>;
  /**
   * The termination protocol, for a participant that timed out in a state that it cannot leave unilaterally. Undefined
   * while the decision is unknown.
   */
  resolve(work: Work): Promise<Decision | undefined>;
}

export interface NodeParts<Own extends ProtocolRequest> {
  readonly id: NodeId;
  readonly members: readonly NodeId[];
  readonly world: World;
  readonly options: CommitOptions;
  readonly rules: CommitRules;
  /** See `ParticipantParts`. */
  readonly remembersDecisions?: boolean;
  protocol(context: ProtocolContext<Own>): Promise<NodeProtocol<Own>>;
  readonly fatal: (error: Error) => void;
  readonly reached: (milestone: 'tried-again' | 'abandoned') => void;
}

/** Timeout for a client request. */
const requestMs = 900;
/** After this long, the coordinator has given up on any transaction that is not prepared. */
const abandonMs = 1.5 * requestMs;
const maxTimeoutMs = 2000;
/** Maximum interval between scans for stalled transactions. */
const scanIntervalMs = 100;
const incarnationName = 'incarnation';

/** A node that stores a shard of the keys and coordinates its clients' transactions. */
export class CommitNode<Own extends ProtocolRequest> {
  readonly incarnation: number;
  readonly perform: NodeService['perform'];
  readonly #parts: NodeParts<Own>;
  readonly #participant: Participant;
  readonly #messenger: Messenger<CommonRequest | Own, unknown>;
  #protocol!: NodeProtocol<Own>;
  #coordinator!: Coordinator;
  /** Transactions for which the termination protocol is running. */
  readonly #resolving = new Set<Transaction>();
  #stopped = false;

  private constructor(parts: NodeParts<Own>, incarnation: number, participant: Participant) {
    const { id, world } = parts;
    this.#parts = parts;
    this.incarnation = incarnation;
    this.#participant = participant;
    const { clock, network } = world;
    this.#messenger = new Messenger({ id, incarnation, clock, network, handle: (request) => this.#handle(request) });
    this.perform = (name, body, respond) => requestsTo(this.#coordinator)(name, body, respond);
  }

  /** Rejects if the data on disk is corrupt. */
  static async start<Own extends ProtocolRequest>(parts: NodeParts<Own>): Promise<CommitNode<Own>> {
    const { disk, clock } = parts.world;
    const incarnation = await countStart(disk);
    let node: CommitNode<Own> | undefined;
    const failed = (error: Error): void => {
      if (node === undefined || !node.#stopped) parts.fatal(error);
      node?.stop();
    };
    const { rules, remembersDecisions = false } = parts;
    const participant = await Participant.start({ disk, clock, rules, remembersDecisions, failed });
    node = new CommitNode(parts, incarnation, participant);
    await node.#open(failed);
    return node;
  }

  status(): { readonly inDoubt: number; readonly undecided: number } {
    const open = [...this.#participant.open()];
    return {
      inDoubt: open.filter(({ state }) => state !== 'working').length,
      undecided: this.#coordinator.undecided,
    };
  }

  stop(): void {
    this.#stopped = true;
    this.#messenger.stop();
  }

  async #open(failed: (error: Error) => void): Promise<void> {
    const { id, members, world, rules, options, reached } = this.#parts;
    const { timeoutMs, lockWaitMs } = options;
    this.#protocol = await this.#parts.protocol({
      id,
      world,
      participant: this.#participant,
      timeoutMs,
      timeoutSince: (sinceMs) => Math.max(timeoutMs, Math.min(maxTimeoutMs, (world.clock.monotonicMs() - sinceMs) / 5)),
      call: (node, request, waitMs) => this.#call(node, request, waitMs),
      end: async (node, transaction, decision, waitMs) =>
        (await this.#call<true>(node, { kind: 'end', transaction, decision }, waitMs)) === true,
      isUndecided: (transaction) => this.#coordinator.isUndecided(transaction),
      failed,
    });
    this.#coordinator = new Coordinator({
      id,
      members,
      rules,
      requestMs,
      lockWaitMs,
      timeoutMs,
      incarnation: this.incarnation,
      clock: world.clock,
      random: world.random,
      protocol: this.#protocol,
      participants: {
        work: (node, transaction, ops, waitMs) =>
          this.#call<WorkResult>(node, { kind: 'work', transaction, ops }, waitMs),
        prepare: (node, transaction, writers, waitMs) =>
          this.#call<Vote>(node, { kind: 'prepare', transaction, writers }, waitMs),
        abort: (node, transaction) => this.#messenger.notify(node, { kind: 'end', transaction, decision: 'aborted' }),
      },
      onRetry: () => reached('tried-again'),
    });
    this.#messenger.listen();
    this.#watch();
  }

  async #call<Reply>(
    node: NodeId,
    request: CommonRequest | Own,
    waitMs = this.#parts.options.timeoutMs,
  ): Promise<Reply | undefined> {
    return (await this.#messenger.call(node, request, waitMs)) as Reply | undefined;
  }

  #handle(request: CommonRequest | Own): Promise<unknown> {
    const { transaction } = request;
    if (isCommon(request))
      switch (request.kind) {
        case 'work':
          return this.#participant.work(transaction, request.ops);
        case 'prepare':
          return this.#participant.prepare(transaction, request.writers);
        case 'end':
          return this.#participant.end(transaction, request.decision).then(() => true);
      }
    return this.#protocol.handle(request);
  }

  /** Periodically scans for stalled transactions. */
  #watch(): void {
    if (this.#stopped) return;
    const { world, options, rules, reached } = this.#parts;
    const { inDoubtTimeoutMs } = options;
    for (const work of [...this.#participant.open()]) {
      const waitedMs = world.clock.monotonicMs() - work.sinceMs;
      if (waitedMs >= abandonMs && rules.mayAbortAlone(work.state)) {
        reached('abandoned');
        void this.#participant.end(work.transaction, 'aborted');
      } else if (waitedMs >= inDoubtTimeoutMs && work.state !== 'working') void this.#resolve(work);
    }
    world.clock.after(Math.min(inDoubtTimeoutMs / 2, scanIntervalMs), () => this.#watch());
  }

  async #resolve(work: Work): Promise<void> {
    const { transaction } = work;
    if (this.#resolving.has(transaction)) return;
    this.#resolving.add(transaction);
    const decision = await this.#protocol.resolve(work);
    this.#resolving.delete(transaction);
    if (decision !== undefined && !this.#stopped) await this.#participant.end(transaction, decision);
  }
}

const isCommon = (request: CommonRequest | ProtocolRequest): request is CommonRequest =>
  ['work', 'prepare', 'end'].includes(request.kind);

async function countStart(disk: Disk): Promise<number> {
  const incarnation = (((await disk.readFile(incarnationName)) as number | undefined) ?? 0) + 1;
  await disk.writeFile(incarnationName, incarnation);
  return incarnation;
}

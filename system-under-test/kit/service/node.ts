import { notAnOperation } from '../../contract/client-errors.ts';
import type { NodeStatus } from '../../contract/health.ts';
import type { Json } from '../../contract/json.ts';
import type { World } from '../../contract/world.ts';
import type { Consensus, CoreEvent, Effect, Entry, Protocol, Snapshot } from '../consensus/consensus.ts';
import type { Outcome, Respond } from '../node/program.ts';
import { AdminRequests, type ClusterCommand } from './admin-requests.ts';
import type { AnyOperation, Application, ApplicationContext, StateMachine } from './application.ts';
import type { Command, Operation, Origin, Response, SessionCall } from './command.ts';
import { hostOf } from './member.ts';
import type { ServiceOptions } from './options.ts';
import { type PendingRead, Reads } from './reads.ts';
import { notLeader, Requests } from './requests.ts';
import type { DriverRules, Submission } from './rules.ts';
import { Storage } from './storage.ts';
import type { WatcherRequest } from './watchers.ts';

export interface NodeOptions extends ServiceOptions {
  /** The host's name. */
  readonly id: string;
  /** How many times the host has started without data, from 1. */
  readonly generation: number;
  readonly cluster: string;
  /** The cluster's initial members. */
  readonly members: readonly string[];
}

export interface NodeParts<Op extends AnyOperation = Operation, Query = string> {
  readonly world: World;
  readonly protocol: Protocol;
  readonly rules: DriverRules<Op>;
  readonly application: (surroundings: ApplicationContext<Op>) => Application<Op, Query>;
  readonly log: (text: string) => void;
  /** Reports an unrecoverable error, after which the node must get no more requests. Called at most once. */
  readonly fatal: (error: Error) => void;
  /** Called for each milestone of the protocol or the service. */
  readonly reached: (milestone: string) => void;
}

/**
 * A message between nodes: a consensus message or a forwarded client request. It names members because the network
 * addresses only hosts, and a host may become a different member while the message is in flight.
 */
type Envelope = { readonly from: string; readonly to: string } & (
  | { readonly message: unknown }
  | { readonly request: Forward | Refused }
);

interface Forward {
  readonly kind: 'forward';
  /** Only the leader of this term may accept it. */
  readonly term: number;
  readonly command: Command<unknown>;
}

interface Refused {
  readonly kind: 'refused';
  readonly origin: Origin;
  readonly leader: string | null;
}

const incarnationName = 'incarnation';

/** More starts than one disk will ever see. */
const maxIncarnations = 2 ** 32;

/** Starts a node from the data on its disk. Rejects if that is corrupt, or lost and the protocol cannot recover it. */
export async function startNode<Op extends AnyOperation, Query>(
  parts: NodeParts<Op, Query>,
  options: NodeOptions,
): Promise<ServiceNode<Op, Query>> {
  const { world, protocol } = parts;
  const { id, generation } = options;
  if (generation > 1 && !protocol.membersChange && !protocol.recoversLostData) {
    throw new Error(`${id} has lost its data, including its promises, so it must not rejoin`);
  }
  const { disk } = world;
  // A member that continues without its data must not reuse incarnation numbers.
  const first = protocol.recoversLostData ? (generation - 1) * maxIncarnations : 0;
  const earlier = (await disk.readFile(incarnationName)) as number | undefined;
  const incarnation = (earlier ?? first) + 1;
  await disk.writeFile(incarnationName, incarnation);
  const node = new ServiceNode(parts, options, incarnation);
  await node.open();
  return node;
}

/**
 * The driver: feeds events to the consensus core, performs its effects in order, and responds to clients after commit
 * and apply. There is no await between an event and its effects, so nothing can interleave.
 */
export class ServiceNode<Op extends AnyOperation = Operation, Query = string> {
  readonly #parts: NodeParts<Op, Query>;
  readonly #options: NodeOptions;
  /** This node's member name. */
  readonly #member: string;
  readonly #incarnation: number;
  readonly #application: Application<Op, Query>;
  readonly #machine: StateMachine<Op, Query>;
  readonly #storage: Storage;
  readonly #requests: Requests;
  readonly #adminRequests: AdminRequests;
  readonly #reads = new Reads();
  #core!: Consensus;
  #role = '';
  #term = 0;
  #leader: string | null = null;
  /** This incarnation does not know what earlier ones did in this term or before. */
  #restoredTerm = Number.POSITIVE_INFINITY;
  #snapshotIndex = 0;
  #nextRequest = 1;
  #stopped = false;
  /** Commands that wait for the write in flight to complete, and then share the next one (group commit). */
  #proposals: Command<Op>[] = [];
  /** Messages that wait for a write to become durable, oldest first. */
  #deferredSends: Extract<Effect, { kind: 'send' }>[] = [];
  /** Each node's latest forwarded request that was accepted or rejected, so that delayed duplicates are ignored. */
  readonly #forwarded = new Map<string, Origin>();
  readonly #events: CoreEvent[] = [];
  #stepping = false;

  constructor(parts: NodeParts<Op, Query>, options: NodeOptions, incarnation: number) {
    this.#parts = parts;
    this.#options = options;
    const { recoversLostData } = parts.protocol;
    this.#member = recoversLostData ? options.id : parts.rules.memberOf(options.id, options.generation);
    this.#incarnation = incarnation;
    this.#requests = new Requests(parts.rules);
    this.#adminRequests = new AdminRequests(this.#requests);
    this.#application = parts.application({
      clock: parts.world.clock,
      answered: (origin, response) => this.#respond(origin, response),
      propose: (operation) => this.#enqueue({ operation }),
      reached: parts.reached,
    });
    this.#machine = this.#application.machine;
    this.#storage = new Storage(parts.world.disk, parts.protocol.journal(), parts.rules, {
      durable: (sequence) => this.#durable(sequence),
      failed: (error) => this.#fail(error),
    });
  }

  async open(): Promise<void> {
    const restored = await this.#storage.recover();
    if (restored.snapshot !== null) this.#restore(restored.snapshot);
    const { world, protocol, reached } = this.#parts;
    this.#core = protocol.start({
      id: this.#member,
      members: this.#options.members,
      restored,
      generation: this.#options.generation,
      incarnation: this.#incarnation,
      random: () => world.random.next(),
      now: this.#now(),
      reached,
    });
    const { role, term } = this.#core.status();
    this.#role = role;
    this.#term = term;
    if (role !== 'recovering') this.#restoredTerm = term;
    world.network.receive((_host, envelope) => this.#receive(envelope as Envelope));
    this.#tick();
  }

  /** Runs an operation through the log. Responds exactly once. */
  update(operation: Op, session: SessionCall | undefined, respond: Respond): void {
    const request = { operation, ...(session && { session }) };
    this.#parts.rules.carryOut(request, (one, then) => this.#submit(one, then), respond);
  }

  /** Passes the operation to the leader, unless it is a retry of one that was already applied here. */
  #submit({ operation, session }: Submission<Op>, respond: Respond): void {
    const call = session && { seq: session.seq, op: operation.op, term: this.#term };
    const known = call && this.#machine.answerTo?.(session.client, call);
    if (known !== undefined) {
      respond(this.#outcomeOf(known));
      return;
    }
    if (this.#leader === null) {
      respond(notLeader(null));
      return;
    }
    const request = this.#nextRequest++;
    const origin = { node: this.#member, incarnation: this.#incarnation, request };
    const command: Command<Op> = { origin, ...(session && { session }), operation };
    const waitMs = this.#application.waitMsOf?.(operation) ?? 0;
    const dueMs = this.#parts.world.clock.monotonicMs() + waitMs + this.#options.requestTimeoutMs;
    this.#requests.add(request, { respond, dueMs, term: this.#term });
    if (this.#role === 'leader') {
      this.#enqueue(command);
    } else {
      this.#parts.reached('request-forwarded');
      this.#sendRequest(this.#leader, { kind: 'forward', term: this.#term, command });
    }
  }

  /** A linearizable read. Responds exactly once. */
  read(query: Query, respond: Respond): void {
    this.#confirm(() => this.#machine.read(query), respond);
  }

  /** Responds with `value()` once a majority has confirmed that the local state is not stale. */
  #confirm(value: () => Json, respond: Respond): void {
    const dueMs = this.#parts.world.clock.monotonicMs() + this.#options.requestTimeoutMs;
    this.#handle({ kind: 'read', id: this.#reads.add({ value, respond, dueMs }) });
  }

  /** Creates or polls a watcher. Any node serves these from its own state, however stale. Responds exactly once. */
  watch(request: WatcherRequest, respond: Respond): void {
    const { watchers } = this.#application;
    const { id, generation } = this.#options;
    if (watchers === undefined) respond(notAnOperation('this service has no change feed'));
    else watchers.perform(request, `${id}.${generation}.${this.#incarnation}`, respond);
  }

  /** Changes the membership or transfers leadership. This node must be the leader. Responds exactly once. */
  admin(order: ClusterCommand, respond: Respond): void {
    const id = this.#nextRequest++;
    const dueMs = this.#parts.world.clock.monotonicMs() + this.#options.requestTimeoutMs;
    const endsTerm = order.kind === 'transfer' || this.#parts.protocol.changesEndTerms === true;
    this.#adminRequests.add(id, { order, term: this.#term, endsTerm }, dueMs, respond);
    if (order.kind === 'transfer') this.#handle({ kind: 'transfer', id, to: order.to });
    else this.#handle({ kind: 'change-member', id, change: order });
  }

  status(): Omit<Required<NodeStatus>, 'syncMs'> {
    const { clock } = this.#parts.world;
    const { commitIndex, configuration } = this.#core.status();
    return {
      id: this.#options.id,
      member: this.#member,
      voters: configuration.voters,
      learners: configuration.learners,
      cluster: this.#options.cluster,
      role: this.#role,
      term: this.#term,
      leader: this.#leader === null ? null : hostOf(this.#leader),
      commit: commitIndex,
      applied: this.#machine.applied,
      digest: this.#machine.digest,
      clocks: { monotonicMs: clock.monotonicMs(), wallMs: clock.wallMs() },
    };
  }

  get term(): number {
    return this.#term;
  }

  get takesOrders(): boolean {
    return this.#parts.protocol.membersChange;
  }

  get incarnation(): number {
    return this.#incarnation;
  }

  /** Stops all activity and output. */
  stop(): void {
    this.#stopped = true;
    this.#application.overseer?.follow();
    this.#application.watchers?.stop();
  }

  #now() {
    const { clock } = this.#parts.world;
    return { monotonicMs: clock.monotonicMs(), wallMs: clock.wallMs() };
  }

  #tick(): void {
    if (this.#stopped) return;
    this.#handle({ kind: 'tick' });
    const nowMs = this.#parts.world.clock.monotonicMs();
    this.#requests.expire(nowMs);
    this.#reads.expire(nowMs);
    for (const id of this.#reads.takeRetries()) this.#handle({ kind: 'read', id });
    this.#parts.world.clock.after(this.#options.core.heartbeatMs / 2, () => this.#tick());
  }

  #receive(envelope: Envelope): void {
    const { from, to } = envelope;
    if (to !== this.#member) return;
    if ('message' in envelope) this.#handle({ kind: 'receive', from, message: envelope.message });
    else if (envelope.request.kind === 'forward') this.#takeForward(from, envelope.request);
    else this.#takeRefusal(envelope.request);
  }

  #takeRefusal({ origin, leader }: Refused): void {
    if (this.#isOwn(origin)) this.#requests.respond(origin.request, notLeader(leader));
  }

  /**
   * Logs a forwarded request at most once: a network duplicate is recognised by its number within this incarnation, and
   * by its term in a later one. A rejection is definite, so it is sent only if no copy was accepted.
   */
  #takeForward(from: string, { term, command }: Forward): void {
    const { origin } = command;
    if (origin === undefined || this.#stopped || !this.#isNewer(origin)) return;
    if (term <= this.#restoredTerm) return;
    this.#forwarded.set(origin.node, origin);
    if (this.#role === 'leader' && this.#term === term) {
      this.#enqueue(command as Command<Op>);
    } else {
      this.#parts.reached('forward-refused');
      this.#sendRequest(from, { kind: 'refused', origin, leader: this.#leader });
    }
  }

  #isNewer(origin: Origin): boolean {
    const latest = this.#forwarded.get(origin.node);
    if (latest === undefined || origin.incarnation > latest.incarnation) return true;
    return origin.incarnation === latest.incarnation && origin.request > latest.request;
  }

  #isOwn(origin: Origin): boolean {
    const self = { node: this.#member, incarnation: this.#incarnation };
    return this.#parts.rules.isOwnRequest(origin, self);
  }

  #enqueue(command: Command<Op>): void {
    const earlier = this.#application.overseer?.before?.(command.operation) ?? [];
    for (const operation of earlier) this.#proposals.push({ operation });
    this.#proposals.push(command);
    if (this.#storage.idle) this.#propose();
  }

  #propose(): void {
    if (this.#proposals.length === 0) return;
    const commands = this.#proposals;
    this.#proposals = [];
    this.#handle({ kind: 'propose', commands });
  }

  /** Processes events one at a time, in order. An event caused by an effect is queued. */
  #handle(event: CoreEvent): void {
    if (this.#stepping) {
      this.#events.push(event);
      return;
    }
    this.#stepping = true;
    try {
      for (let next: CoreEvent | undefined = event; next && !this.#stopped; next = this.#events.shift()) {
        for (const effect of this.#core.step(next, this.#now())) this.#perform(effect);
      }
    } catch (error) {
      this.#fail(error as Error);
    } finally {
      this.#stepping = false;
    }
  }

  #perform(effect: Effect): void {
    switch (effect.kind) {
      case 'persist':
        this.#storage.persist(effect);
        break;
      case 'send':
        if (effect.after <= this.#storage.durable) this.#send(effect.to, effect.message);
        else this.#deferredSends.push(effect);
        break;
      case 'apply':
        this.#apply(effect.entries);
        break;
      case 'restore':
        this.#restore(effect.snapshot);
        break;
      case 'read-ready':
        this.#readReady(effect);
        break;
      case 'read-refused':
        this.#reads.take(effect.id)?.respond(notLeader(effect.leader));
        break;
      case 'refused':
        for (const command of effect.commands) this.#refuse(command as Command<unknown>, effect.leader);
        break;
      case 'order-refused':
        this.#refuseAdminCommand(effect);
        break;
      case 'role':
        this.#changeRole(effect);
        break;
      default:
        unknownEffect(effect);
    }
  }

  #refuseAdminCommand({ id, why }: Extract<Effect, { kind: 'order-refused' }>): void {
    const refuse = () => this.#adminRequests.refused(id, why, this.#machine.applied, this.#leader);
    // A deposed leader's view may be stale, so this needs confirmation by a majority, like a read.
    if (why === 'already-so')
      this.#confirm(
        () => null,
        (outcome) => (outcome.ok ? refuse() : this.#requests.respond(id, outcome)),
      );
    else refuse();
  }

  #durable(sequence: number): void {
    if (this.#stopped) return;
    const ready = this.#deferredSends;
    this.#deferredSends = [];
    for (const effect of ready) {
      if (effect.after <= sequence) this.#send(effect.to, effect.message);
      else this.#deferredSends.push(effect);
    }
    this.#handle({ kind: 'persisted', sequence });
    if (this.#storage.idle) this.#propose();
  }

  #send(to: string, message: unknown): void {
    this.#post({ from: this.#member, to, message });
  }

  #sendRequest(to: string, request: Forward | Refused): void {
    this.#post({ from: this.#member, to, request });
  }

  #post(envelope: Envelope): void {
    if (!this.#stopped) this.#parts.world.network.send(hostOf(envelope.to), envelope);
  }

  #apply(entries: readonly Entry[]): void {
    for (const entry of entries) {
      switch (entry.kind) {
        case 'command':
          this.#machine.apply(entry, entry.command as Command<Op>);
          break;
        case 'noop':
          this.#machine.beginTerm(entry.index);
          break;
        case 'configuration':
          this.#machine.skip(entry.index);
          this.#adminRequests.configured(entry.config, entry.index, entry.term);
          break;
      }
    }
    this.#serveAppliedReads();
    this.#compactIfDue();
  }

  #restore({ data }: Snapshot): void {
    this.#machine.restore(data);
    this.#snapshotIndex = this.#machine.applied;
    this.#serveAppliedReads();
  }

  #compactIfDue(): void {
    const index = this.#machine.applied;
    if (index - this.#snapshotIndex < this.#options.snapshotEntries || this.#storage.snapshotting) return;
    this.#snapshotIndex = index;
    this.#handle({ kind: 'compact', index, data: this.#machine.snapshot() });
  }

  #respond(origin: Origin, response: Response): void {
    if (!this.#isOwn(origin)) return;
    this.#requests.respond(origin.request, this.#outcomeOf(response));
  }

  #outcomeOf(response: Response): Outcome {
    return response.ok ? { ...response, index: this.#machine.applied } : response;
  }

  #refuse({ origin, operation }: Command<unknown>, leader: string | null): void {
    if (origin === undefined) this.#application.overseer?.refused?.(operation as Op);
    else if (this.#isOwn(origin)) this.#requests.respond(origin.request, notLeader(leader));
    else this.#sendRequest(origin.node, { kind: 'refused', origin, leader });
  }

  #changeRole({ role, term, leader }: Extract<Effect, { kind: 'role' }>): void {
    const before = this.#role;
    const termBefore = this.#term;
    if (role !== before || term !== termBefore || leader !== this.#leader) {
      this.#parts.log(`${role} in term ${term}, leader ${leader ?? 'unknown'}`);
    }
    if (before === 'recovering' && role !== before) this.#restoredTerm = term;
    this.#role = role;
    this.#term = term;
    this.#leader = leader;
    if (leader !== null) this.#adminRequests.leaderKnown(leader, this.#machine.applied);
    if (role === 'leader' && (before !== 'leader' || term !== termBefore)) this.#application.overseer?.lead();
    if (before !== 'leader' || (role === 'leader' && term === termBefore)) {
      this.#requests.loseTermsBefore(term);
      return;
    }
    this.#application.overseer?.follow();
    // Commands that were not proposed yet definitely never will be.
    for (const command of this.#proposals.splice(0)) this.#refuse(command, leader);
    this.#requests.loseTermsBefore(term + 1);
  }

  #readReady({ id, index, lease }: Extract<Effect, { kind: 'read-ready' }>): void {
    const read = this.#reads.get(id);
    if (read === undefined) return;
    if (this.#machine.applied < index) {
      this.#parts.reached('read-waited-for-apply');
      this.#reads.park(id, index, lease);
    } else {
      this.#serveRead(id, read, lease);
    }
  }

  #serveAppliedReads(): void {
    for (const { id, read, lease } of this.#reads.takeApplied(this.#machine.applied)) this.#serveRead(id, read, lease);
  }

  /** Reads first and checks the lease afterwards, so that a pause in between cannot return a stale value. */
  #serveRead(id: number, read: PendingRead, lease: boolean): void {
    const value = read.value();
    if (lease && !this.#core.leaseHolds(this.#now())) {
      this.#reads.retry(id);
      return;
    }
    this.#reads.take(id);
    read.respond({ ok: true, value, index: this.#machine.applied });
  }

  #fail(error: Error): void {
    if (this.#stopped) return;
    this.stop();
    this.#parts.fatal(error);
  }
}

export type { Outcome };

function unknownEffect(effect: never): never {
  throw new Error(`unknown consensus effect: ${JSON.stringify(effect)}`);
}

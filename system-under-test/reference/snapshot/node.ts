import { failure } from '../../contract/client-errors.ts';
import { defined } from '../../contract/defined.ts';
import type { Json } from '../../contract/json.ts';
import type { NodeId, World } from '../../contract/world.ts';
import { GroupedSync } from '../../kit/node/grouped-sync.ts';
import type { Respond } from '../../kit/node/program.ts';
import { Account } from './account.ts';
import { type Frame, Inbox, Outbox } from './channel.ts';
import { Cuts } from './cuts.ts';
import type { Marker, Message } from './messages.ts';
import type { Reached } from './milestones.ts';
import type { SnapshotOptions } from './options.ts';
import { Recordings } from './recordings.ts';
import type { SnapshotRules } from './rules.ts';

export const logName = 'events';

/** One change to a node's state, as logged. */
type Change =
  /** A message was put into the channels to these nodes. */
  | { readonly put: Message; readonly to: readonly NodeId[] }
  /** A message was taken from the channel of a node. */
  | { readonly took: Frame; readonly from: NodeId }
  /** The state was recorded for a snapshot. */
  | { readonly began: string };

/** The wire format: messages, or a cumulative acknowledgement. */
type Packet = { readonly frames: readonly Frame[] } | { readonly taken: number };

export interface NodeParts {
  readonly id: NodeId;
  readonly members: readonly NodeId[];
  readonly world: World;
  readonly rules: SnapshotRules;
  readonly options: SnapshotOptions;
  readonly fatal: (error: Error) => void;
  readonly reached: Reached;
}

/** Comparable to the latency of a message. */
const soonMs = 10;

/**
 * Pays other nodes and takes part in snapshots. Each event is one record, synced before any of its effects are sent, so
 * a crash rolls back only whole events that no other node has seen. Recordings in progress are kept only in memory.
 */
export class SnapshotNode {
  readonly #parts: NodeParts;
  readonly #peers: readonly NodeId[];
  readonly #account: Account;
  readonly #syncs: GroupedSync;
  readonly #outboxes: ReadonlyMap<NodeId, Outbox>;
  readonly #inboxes: ReadonlyMap<NodeId, Inbox>;
  readonly #recordings: Recordings;
  readonly #cuts: Cuts;
  /** Snapshots for which the state has been recorded. */
  readonly #recorded = new Set<string>();
  /** The current event's changes so far, and the messages to send once they are on disk. */
  #changes: Change[] = [];
  #outgoing: { readonly peer: NodeId; readonly frame: Frame }[] = [];
  #stopped = false;

  private constructor(parts: NodeParts) {
    const { id, members, world, rules, options } = parts;
    this.#parts = parts;
    this.#peers = members.filter((member) => member !== id);
    this.#account = new Account(id, options.balance);
    this.#outboxes = new Map(this.#peers.map((peer) => [peer, new Outbox()]));
    this.#inboxes = new Map(this.#peers.map((peer) => [peer, new Inbox(rules)]));
    this.#recordings = new Recordings(rules);
    this.#cuts = new Cuts(members);
    this.#syncs = new GroupedSync(world.disk, (error) => {
      if (!this.#stopped) parts.fatal(error);
      this.stop();
    });
  }

  /** Rejects if the data on disk is corrupt. */
  static async start(parts: NodeParts): Promise<SnapshotNode> {
    const { disk, network } = parts.world;
    const node = new SnapshotNode(parts);
    const events = (await disk.readLog(logName)) as readonly (readonly Change[])[];
    node.#recover(events.flat());
    network.receive((from, packet) => node.#onPacket(from, packet as Packet));
    node.#resend();
    return node;
  }

  stop(): void {
    this.#stopped = true;
  }

  /** Number of unacknowledged messages. */
  get undelivered(): number {
    return [...this.#outboxes.values()].reduce((sum, { size }) => sum + size, 0);
  }

  transfer(to: NodeId, amount: number, respond: Respond): void {
    const { id } = this.#parts;
    if (!this.#peers.includes(to)) {
      const text = `"to" must be another node: ${this.#peers.join(', ')}`;
      respond(failure('bad-request', text));
      return;
    }
    if (amount > this.#account.state.balance) {
      respond(failure('insufficient-funds', `${id} has less than ${amount}`));
      return;
    }
    const payment = this.#account.paymentTo(to, amount);
    const value = { from: id, to, amount, number: payment.number };
    void this.#event(() => this.#put(payment, [to])).then(() => respond({ ok: true, value }));
  }

  /** Idempotent for the same snapshot. */
  startSnapshot(snapshot: string, respond: Respond): void {
    const begin = (): void => {
      if (!this.#recorded.has(snapshot)) this.#record({ kind: 'marker', snapshot, initiator: this.#parts.id });
    };
    void this.#event(begin).then(() => respond({ ok: true, value: null }));
  }

  /** Returns the recordings by node; null while the snapshot is incomplete. */
  readSnapshot(snapshot: string): Json {
    return this.#cuts.read(snapshot);
  }

  /** Runs `work` as one event. Resolves once its changes are on disk, which is when its messages are sent. */
  #event(work: () => void): Promise<void> {
    this.#changes = [];
    this.#outgoing = [];
    work();
    const outgoing = this.#outgoing;
    if (this.#changes.length > 0) this.#parts.world.disk.append(logName, this.#changes);
    return this.#syncs.sync().then(() => {
      for (const { peer, frame } of outgoing) {
        defined(this.#outboxes.get(peer), 'every peer has an outbox').durable = frame.number;
        this.#send(peer, { frames: [frame] });
      }
    });
  }

  #soon = (work: () => void): void => {
    this.#parts.world.clock.after(soonMs, () => this.#stopped || this.#event(work));
  };

  #recover(changes: readonly Change[]): void {
    const interrupted = new Set<string>();
    for (const change of changes) {
      if ('began' in change) {
        this.#recorded.add(change.began);
        interrupted.add(change.began);
      } else if ('put' in change) {
        const { put: message, to } = change;
        for (const peer of to) defined(this.#outboxes.get(peer), 'every peer has an outbox').recover(message);
        if (message.kind === 'part' || message.kind === 'abort') interrupted.delete(message.snapshot);
        this.#sent(message, to);
      } else {
        defined(this.#inboxes.get(change.from), 'every peer has an inbox').arrive(change.took);
        this.#received(change.from, change.took.message);
      }
    }
    for (const snapshot of interrupted) {
      this.#parts.reached('snapshot-interrupted');
      const message = this.#parts.rules.afterCrash(snapshot, this.#account.state);
      void this.#event(() => this.#put(message, this.#peers));
    }
  }

  #send(peer: NodeId, packet: Packet): void {
    if (!this.#stopped) this.#parts.world.network.send(peer, packet);
  }

  #resend(): void {
    if (this.#stopped) return;
    for (const [peer, outbox] of this.#outboxes) {
      const frames = outbox.overdue();
      if (frames.length > 0) this.#send(peer, { frames });
    }
    this.#parts.world.clock.after(this.#parts.options.resendMs, () => this.#resend());
  }

  #onPacket(from: NodeId, packet: Packet): void {
    const inbox = this.#inboxes.get(from);
    const outbox = this.#outboxes.get(from);
    if (this.#stopped || inbox === undefined || outbox === undefined) return;
    if ('taken' in packet) outbox.acknowledged(packet.taken);
    else this.#arrive(from, inbox, packet.frames);
  }

  #arrive(from: NodeId, inbox: Inbox, frames: readonly Frame[]): void {
    const { reached } = this.#parts;
    const takeAll = (): void => {
      for (const frame of frames) {
        if (inbox.isRepeated(frame.number)) reached('message-repeated');
        else if (frame.number > inbox.taken + 1) reached('message-overtook');
        for (const due of inbox.arrive(frame)) this.#deliver(from, due);
      }
    };
    const durable = this.#event(takeAll);
    const { taken } = inbox;
    void durable.then(() => this.#send(from, { taken }));
  }

  #deliver(from: NodeId, took: Frame): void {
    const { message } = took;
    this.#changes.push({ took, from });
    this.#received(from, message);
    if (message.kind === 'payment') this.#recordings.payment(from, message);
    else if (message.kind === 'marker') this.#parts.rules.takeMarker(() => this.#onMarker(from, message), this.#soon);
  }

  /** The marker-receiving rule (rule 2). */
  #onMarker(from: NodeId, marker: Marker): void {
    if (!this.#recorded.has(marker.snapshot)) this.#record(marker);
    this.#recordings.marker(from, marker.snapshot);
    this.#finish(marker.snapshot);
  }

  /** The marker-sending rule (rule 1). */
  #record(marker: Marker): void {
    const { id, rules, reached } = this.#parts;
    const { snapshot, initiator } = marker;
    const senders = this.#peers.filter((from) => rules.hasMarker({ from, to: id }, initiator));
    const receivers = this.#peers.filter((to) => rules.hasMarker({ from: id, to }, initiator));
    this.#recorded.add(snapshot);
    this.#changes.push({ began: snapshot });
    this.#recordings.begin(snapshot, this.#account.state, senders);
    if (this.#recordings.size > 1) reached('snapshots-at-once');
    rules.sendMarkers(() => this.#put(marker, receivers), this.#soon);
    this.#finish(snapshot);
  }

  /** Broadcasts the recording once every marker has arrived. */
  #finish(snapshot: string): void {
    const part = this.#recordings.finish(snapshot);
    if (part === undefined) return;
    if (Object.keys(part.recorded.inTransit).length > 0) this.#parts.reached('money-in-transit');
    this.#put(part, this.#peers);
  }

  #put(message: Message, to: readonly NodeId[]): void {
    this.#changes.push({ put: message, to });
    for (const peer of to)
      this.#outgoing.push({ peer, frame: defined(this.#outboxes.get(peer), 'every peer has an outbox').put(message) });
    this.#sent(message, to);
  }

  /** Applies a message's effect on its sender. */
  #sent(message: Message, to: readonly NodeId[]): void {
    if (message.kind === 'payment') this.#account.paid(to[0]!, message);
    else this.#collect(this.#parts.id, message);
  }

  /** Applies a message's effect on its receiver. */
  #received(from: NodeId, message: Message): void {
    if (message.kind === 'payment') this.#account.received(from, message);
    else this.#collect(from, message);
  }

  #collect(from: NodeId, message: Message): void {
    if (message.kind === 'part') this.#cuts.add(from, message);
    else if (message.kind === 'abort') this.#cuts.abort(message.snapshot);
  }
}

/** One direction between two hosts, while it has a fault. */
import type { LinkQuality } from '../../../../nemesis/cluster.ts';
import { LinkTiming } from '../link-timing.ts';
import { flags, flowOf, type Segment } from './frames.ts';

/** A duplicate or an overtaken datagram is late by up to this. */
export const maxLatenessMs = 1000;
/** Like the buffer of a router. */
const maxQueuedBytes = 8 * 2 ** 20;

const controlFlags = flags.fin | flags.syn | flags.reset | flags.ack;
const isAcknowledgment = (segment: Segment): boolean =>
  segment.payloadBytes === 0 && (segment.flags & controlFlags) === flags.ack;

export interface PacketLinkOptions {
  readonly random: () => number;
  /** The nodes send only on connections that they have opened, so a one-way cut lets them accept new ones. */
  readonly passesHandshakes: boolean;
  isOppositeCut(): boolean;
  deliver(frame: Buffer): void;
}

export class PacketLink {
  /** How many datagrams of the nodes it has seen. */
  datagrams = 0;
  readonly #options: PacketLinkOptions;
  readonly #timing: LinkTiming;
  /** The earliest first. */
  readonly #queue: { readonly frame: Buffer; readonly dueMs: number }[] = [];
  /** The latest copy of each segment that the cut has dropped. */
  readonly #dropped = new Map<string, Buffer>();
  /** Those that have lost more than acknowledgments. */
  readonly #stalledFlows = new Set<string>();
  #queuedBytes = 0;
  #droppedBytes = 0;
  #timer: NodeJS.Timeout | undefined;
  #isCut = false;

  constructor(options: PacketLinkOptions) {
    this.#options = options;
    this.#timing = new LinkTiming(options.random);
  }

  get isCut(): boolean {
    return this.#isCut;
  }

  get hasFault(): boolean {
    return this.#isCut || this.#timing.isDegraded;
  }

  /**
   * TCP doubles its pause between retransmissions, in real time. After a heal it could stay silent for as long as the cut
   * lasted, which on fast clocks would be a long outage. So the heal delivers the last retransmissions.
   */
  cut(isCut: boolean): void {
    this.#isCut = isCut;
    if (isCut) return;
    const late = [...this.#dropped.values()];
    this.#dropped.clear();
    this.#stalledFlows.clear();
    this.#droppedBytes = 0;
    for (const frame of late) this.sendReliably(frame);
    this.#deliverUntil(performance.now());
  }

  /** Queued frames keep their time, unless shaping is removed: then they are delivered at once. */
  shape(quality: LinkQuality): void {
    this.#timing.shape(quality);
    if (this.#timing.isDegraded) return;
    for (const [at, { frame }] of this.#queue.entries()) this.#queue[at] = { frame, dueMs: 0 };
    this.#deliverUntil(0);
  }

  sendSegment(frame: Buffer, segment: Segment): void {
    if (!this.#isCut) this.sendReliably(frame);
    else if (this.#passesOneWayCut(segment)) this.#options.deliver(frame);
    else this.#drop(frame, segment);
  }

  /** The data of the opposite direction needs these. Once this end has lost data, both ends must see the cut. */
  #passesOneWayCut(segment: Segment): boolean {
    const { passesHandshakes, isOppositeCut } = this.#options;
    const accepts = passesHandshakes && (segment.flags & controlFlags) === (flags.syn | flags.ack);
    return (isAcknowledgment(segment) || accepts) && !isOppositeCut() && !this.#stalledFlows.has(flowOf(segment));
  }

  #drop(frame: Buffer, segment: Segment): void {
    const flow = flowOf(segment);
    if (!isAcknowledgment(segment)) this.#stalledFlows.add(flow);
    const key = `${flow} ${segment.sequence} ${segment.payloadBytes} ${segment.flags}`;
    // In the order of their timestamps, or the receiver would reject the older ones (RFC 7323).
    if (this.#dropped.delete(key)) this.#dropped.set(key, frame);
    else if (this.#droppedBytes < maxQueuedBytes) {
      this.#dropped.set(key, frame);
      this.#droppedBytes += frame.length;
    }
  }

  /** A loss only delays the frame, so that no timer of the kernel outlasts the fault. */
  sendReliably(frame: Buffer): void {
    if (!this.#isCut) this.#enqueue(frame, this.#timing.dueInStreamMs(frame.length, performance.now()));
  }

  sendDatagram(frame: Buffer): void {
    const { random } = this.#options;
    const { loss = 0, duplication = 0, reordering = 0 } = this.#timing.quality;
    if (this.#isCut || this.#queuedBytes > maxQueuedBytes || random() < loss) return;
    const dueMs = this.#timing.dueMs(frame.length, performance.now());
    this.#enqueue(frame, dueMs + (random() < reordering ? random() * maxLatenessMs : 0));
    if (random() < duplication) this.#enqueue(frame, dueMs + random() * maxLatenessMs);
  }

  #enqueue(frame: Buffer, dueMs: number): void {
    const at = this.#queue.findLastIndex((queued) => queued.dueMs <= dueMs) + 1;
    this.#queue.splice(at, 0, { frame, dueMs });
    this.#queuedBytes += frame.length;
    if (at === 0) this.#deliverUntil(performance.now());
  }

  /** Nothing gets through a cut, not even what was on its way. */
  #deliverUntil(nowMs: number): void {
    clearTimeout(this.#timer);
    for (let head = this.#queue[0]; head !== undefined && !this.#isCut; head = this.#queue[0]) {
      if (head.dueMs > nowMs) {
        this.#timer = setTimeout(() => this.#deliverUntil(performance.now()), Math.ceil(head.dueMs - nowMs));
        return;
      }
      this.#queue.shift();
      this.#queuedBytes -= head.frame.length;
      this.#options.deliver(head.frame);
    }
  }
}

import { type LinkQuality, retransmissionMs } from '../../../../nemesis/cluster.ts';
import type { LinkClock, NetworkLink, Packet } from '../../../environments/network/in-memory/link-set.ts';
import { maxOutOfBandDelayMs } from '../../../environments/network/in-memory/link-set.ts';
import type { MessageFate } from '../../../store/message-journal.ts';
import type { Random } from '../../../support/random.ts';

export interface MessageLinkContext {
  readonly time: LinkClock;
  /** Draws the latency of a message on a healthy link. */
  latencyMs(random: Random): number;
  /** Calls `arrive` after the delay, in the order of arrival times. */
  schedule(delayMs: number, arrive: () => void): void;
  /** Returns an independent random generator for each purpose. */
  random(purpose: string): Random;
  /** Called when a copy of a message sets out. Returns the callback for the end of its way. */
  depart(message: unknown): (fate: MessageFate) => void;
}

interface Lane {
  readonly random: Random;
  /** Until when a bandwidth-limited link is transferring earlier packets. */
  busyUntilMs: number;
}

/** One direction between two participants. Unlike TCP, it drops what arrives while it is cut, and keeps no order. */
export class MessageLink implements NetworkLink {
  readonly #context: MessageLinkContext;
  readonly #messages: Lane;
  #isCut = false;
  quality: LinkQuality = {};

  constructor(context: MessageLinkContext) {
    this.#context = context;
    this.#messages = { random: context.random('messages'), busyUntilMs: 0 };
  }

  send(message: unknown, bytes = 0): void {
    const { latencyMs, schedule, depart } = this.#context;
    const lane = this.#messages;
    const baseMs = latencyMs(lane.random);
    const isLost = this.#happens(lane, this.quality.loss);
    for (const delayMs of this.#delaysMs(lane, bytes)) {
      const end = depart(message);
      schedule(baseMs + delayMs, () => end(this.#isCut ? 'cut' : isLost ? 'lost' : 'delivered'));
    }
  }

  /** Probes measure faults only, so they skip the configured latency. A lost probe is sent again, and arrives late. */
  probe(probes: readonly Packet[]): void {
    const { time, schedule, random } = this.#context;
    const lane = { random: random(`probes at ${time.nowMs()}`), busyUntilMs: this.#messages.busyUntilMs };
    for (const { content, arrive } of probes) {
      const resendMs = this.#happens(lane, this.quality.loss) ? retransmissionMs : 0;
      for (const delayMs of this.#delaysMs(lane, String(content).length))
        schedule(resendMs + delayMs, () => {
          if (!this.#isCut) arrive(content);
        });
    }
  }

  cut(): void {
    this.#isCut = true;
  }

  heal(): void {
    this.#isCut = false;
  }

  shape(quality: LinkQuality): void {
    this.quality = quality;
  }

  unshape(): void {
    this.quality = {};
    this.#messages.busyUntilMs = 0;
  }

  /** The delay that the link's quality adds to each copy of a packet. */
  #delaysMs(lane: Lane, bytes: number): number[] {
    const { delayMs = 0, jitterMs = 0, duplication, reordering, bytesPerSecond } = this.quality;
    const lateMs = (): number => maxOutOfBandDelayMs * lane.random() ** 3;
    let ms = delayMs + (jitterMs > 0 ? jitterMs * lane.random() : 0);
    if (bytesPerSecond !== undefined) {
      const nowMs = this.#context.time.nowMs();
      lane.busyUntilMs = Math.max(lane.busyUntilMs, nowMs) + (1000 * bytes) / bytesPerSecond;
      ms += lane.busyUntilMs - nowMs;
    }
    if (this.#happens(lane, reordering)) ms += lateMs();
    return this.#happens(lane, duplication) ? [ms, ms + lateMs()] : [ms];
  }

  #happens({ random }: Lane, probability = 0): boolean {
    return probability > 0 && random() < probability;
  }
}

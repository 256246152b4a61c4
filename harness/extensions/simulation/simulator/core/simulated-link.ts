import { type LinkQuality, retransmissionMs } from '../../../../../nemesis/cluster.ts';
import type { NetworkLink, Packet } from '../../../../environments/network/in-memory/link-set.ts';
import { maxOutOfBandDelayMs } from '../../../../environments/network/in-memory/link-set.ts';
import type { ScheduledEvent } from '../../../../support/event-queue.ts';
import type { Random } from '../../../../support/random.ts';
import { drawMs, type LatencyDistribution } from './latency-profile.ts';
import type { Simulation } from './simulation.ts';

const unshaped: LinkQuality = {};

/** A FIFO stream of packets with its own random generator. */
interface Lane {
  readonly random: Random;
  lastArrivalMs: number;
}

interface QueuedPacket {
  readonly lane: Lane;
  readonly packet: Packet;
}

export interface SimulatedLinkContext {
  readonly simulation: Simulation;
  readonly latency: LatencyDistribution;
  readonly deliver: (message: unknown) => void;
  /** Returns an independent random generator for each purpose. */
  readonly random: (purpose: string) => Random;
}

/** One direction between two nodes. Like TCP, it delivers in order and without loss, and stalls while it is cut. */
export class SimulatedLink implements NetworkLink {
  readonly #context: SimulatedLinkContext;
  readonly #messages: Lane;
  /** Messages in flight, in order. */
  #inFlight: { readonly message: Packet; readonly event: ScheduledEvent }[] = [];
  /** Packets sent while the link was cut. They arrive late, after the heal. */
  #stalled: QueuedPacket[] = [];
  #cut = false;
  #quality: LinkQuality = unshaped;

  constructor(context: SimulatedLinkContext) {
    this.#context = context;
    this.#messages = { random: context.random('messages'), lastArrivalMs: 0 };
  }

  get quality(): LinkQuality {
    return this.#quality;
  }

  send(message: unknown, bytes?: number): void {
    this.#submit(this.#messages, { content: message, bytes, arrive: this.#context.deliver });
  }

  /**
   * Sends a batch of probes. They are subject to the same faults as messages, but use their own lane and a generator
   * seeded only by the time, so probing never affects messages or other probes.
   */
  probe(probes: readonly Packet[]): void {
    const random = this.#context.random(`probes at ${this.#context.simulation.nowNs()}`);
    const lane: Lane = { random, lastArrivalMs: 0 };
    for (const probe of probes) this.#submit(lane, probe);
  }

  cut(): void {
    this.#cut = true;
  }

  heal(): void {
    this.#cut = false;
    const stalled = this.#stalled;
    this.#stalled = [];
    for (const { lane, packet } of stalled) this.#transmit(lane, packet);
  }

  shape(quality: LinkQuality): void {
    this.#quality = quality;
  }

  /** Messages in flight are rescheduled as on a healthy link. */
  unshape(): void {
    if (this.#quality === unshaped) return;
    this.#quality = unshaped;
    this.#messages.lastArrivalMs = 0;
    const inFlight = this.#inFlight;
    this.#inFlight = [];
    for (const { message, event } of inFlight) {
      event.cancel();
      this.#transmit(this.#messages, message);
    }
  }

  #submit(lane: Lane, packet: Packet): void {
    if (this.#cut) this.#stalled.push({ lane, packet });
    else this.#transmit(lane, packet);
  }

  #transmit(lane: Lane, packet: Packet): void {
    const { simulation, latency } = this.#context;
    const { random } = lane;
    const { delayMs = 0, jitterMs = 0, loss = 0, duplication = 0, reordering = 0, bytesPerSecond } = this.#quality;
    let travelMs = drawMs(latency, random) + delayMs;
    if (jitterMs > 0) travelMs += jitterMs * random();
    if (loss > 0 && random() < loss) travelMs += retransmissionMs;
    if (duplication > 0 && random() < duplication) this.#deliverOutOfBand(lane, packet, travelMs);
    if (reordering > 0 && random() < reordering) {
      this.#deliverOutOfBand(lane, packet, travelMs);
      return;
    }
    const nowMs = simulation.nowMs();
    const transferMs =
      bytesPerSecond === undefined
        ? 0
        : (1000 * (packet.bytes ?? JSON.stringify(packet.content).length)) / bytesPerSecond;
    const arrivalMs = Math.max(nowMs + travelMs, this.#messages.lastArrivalMs, lane.lastArrivalMs) + transferMs;
    lane.lastArrivalMs = arrivalMs;
    if (lane === this.#messages) this.#scheduleDelivery(packet, arrivalMs - nowMs);
    else simulation.after(arrivalMs - nowMs, () => packet.arrive(packet.content));
  }

  #scheduleDelivery(message: Packet, delayMs: number): void {
    const event = this.#context.simulation.after(delayMs, () => {
      this.#inFlight.shift(); // delivery is FIFO
      message.arrive(message.content);
    });
    this.#inFlight.push({ message, event });
  }

  /** Delivers a packet out of band, like a leftover from an earlier connection. Most arrive soon, a few very late. */
  #deliverOutOfBand(lane: Lane, packet: Packet, travelMs: number): void {
    const late = lane.random();
    this.#context.simulation.after(travelMs + maxOutOfBandDelayMs * late * late * late, () => {
      if (this.#cut) this.#stalled.push({ lane, packet });
      else packet.arrive(packet.content);
    });
  }
}

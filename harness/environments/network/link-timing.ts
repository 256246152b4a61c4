import { type LinkQuality, retransmissionMs } from '../../../nemesis/cluster.ts';

const maxConsecutiveLosses = 5;

/** When a degraded link delivers what it gets. */
export class LinkTiming {
  readonly #random: () => number;
  #quality: LinkQuality = {};
  #freeAtMs = 0;

  constructor(random: () => number) {
    this.#random = random;
  }

  get quality(): LinkQuality {
    return this.#quality;
  }

  get isDegraded(): boolean {
    return Object.keys(this.#quality).length > 0;
  }

  shape(quality: LinkQuality): void {
    this.#quality = quality;
    this.#freeAtMs = 0;
  }

  /** Of bytes that arrive now, and are not lost. */
  dueMs(bytes: number, nowMs: number): number {
    const { delayMs = 0, jitterMs = 0, bytesPerSecond } = this.#quality;
    if (bytesPerSecond !== undefined)
      this.#freeAtMs = Math.max(this.#freeAtMs, nowMs) + (1000 * bytes) / bytesPerSecond;
    return Math.max(this.#freeAtMs, nowMs) + delayMs + jitterMs * this.#random();
  }

  /** Of bytes in a stream, where a loss is a wait for the retransmission. */
  dueInStreamMs(bytes: number, nowMs: number): number {
    const { loss = 0 } = this.#quality;
    let dueMs = this.dueMs(bytes, nowMs);
    for (let lost = 0; lost < maxConsecutiveLosses && this.#random() < loss; lost++) dueMs += retransmissionMs;
    return dueMs;
  }
}

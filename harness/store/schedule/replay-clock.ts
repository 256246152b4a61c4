import type { Time } from '../../../nemesis/fault.ts';

const stepMs = 10;

/** The time of a replay. It falls behind while the replay waits, which postpones later actions and operations alike. */
export class ReplayClock implements Time {
  readonly #time: Time;
  readonly #beganMs: number;
  #delayMs = 0;

  constructor(time: Time) {
    this.#time = time;
    this.#beganMs = time.nowMs();
  }

  /** The total of all waits, less the time that was skipped. */
  get delayMs(): number {
    return this.#delayMs;
  }

  nowMs(): number {
    return this.#time.nowMs() - this.#delayMs;
  }

  /** A timer for each action that is already due would spread one fault over many turns of a busy event loop. */
  async sleep(ms: number, signal?: AbortSignal): Promise<void> {
    if (ms > 0) await this.#time.sleep(ms, signal);
  }

  /** Puts the clock back to its beginning, and keeps it there until the preparation, which must not reject, is done. */
  async startAfter(preparation: Promise<unknown> | undefined, signal: AbortSignal): Promise<void> {
    this.#delayMs = this.#time.nowMs() - this.#beganMs;
    let isDone = preparation === undefined;
    void preparation?.then(() => {
      isDone = true;
    });
    await this.holdUntil(() => isDone, Number.POSITIVE_INFINITY, signal);
  }

  /** Moves the clock forward, so that everything within this time is due at once. */
  skip(ms: number): void {
    this.#delayMs -= Math.max(0, ms);
  }

  /** Keeps the clock from advancing until `isOver` is true, for at most `limitMs`. */
  async holdUntil(isOver: () => boolean, limitMs: number, signal: AbortSignal): Promise<void> {
    const heldAtMs = this.nowMs();
    const maxDelayMs = this.#delayMs + limitMs;
    while (!isOver() && this.#delayMs < maxDelayMs && !signal.aborted) {
      // The delay grows before the sleep, so that nothing becomes due during it.
      this.#delayMs += stepMs;
      await this.#time.sleep(stepMs, signal);
      this.#delayMs += this.nowMs() - heldAtMs;
    }
  }
}

import type { Time } from '../../nemesis/fault.ts';

/** The time of a replay. It falls behind while the replay waits, which postpones later actions and operations alike. */
export class ReplayClock implements Time {
  readonly #time: Time;
  #delayMs = 0;

  constructor(time: Time) {
    this.#time = time;
  }

  /** The total of all waits. */
  get delayMs(): number {
    return this.#delayMs;
  }

  nowMs(): number {
    return this.#time.nowMs() - this.#delayMs;
  }

  sleep(ms: number, signal?: AbortSignal): Promise<void> {
    return this.#time.sleep(ms, signal);
  }

  /** Keeps the clock from advancing until `isOver` is true, which is checked every `stepMs`. Returns false on timeout. */
  async holdUntil(isOver: () => boolean, { stepMs, limitMs, signal }: Hold): Promise<boolean> {
    const heldAtMs = this.nowMs();
    for (let waitedMs = 0; !isOver(); waitedMs += stepMs) {
      if (waitedMs >= limitMs || signal.aborted) return false;
      // The delay grows before the sleep, so that nothing becomes due during it.
      this.#delayMs += stepMs;
      await this.sleep(Math.max(0, heldAtMs - this.nowMs()), signal);
    }
    return true;
  }
}

interface Hold {
  readonly stepMs: number;
  readonly limitMs: number;
  readonly signal: AbortSignal;
}

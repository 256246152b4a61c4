/** What a run is waiting for, for its progress line. */

export interface Wait {
  /** Completes "waiting for". */
  readonly what: string;
  /** Until the run gives up. It grows if the system improves. */
  readonly leftMs: number;
}

interface OpenWait {
  readonly what: string;
  readonly beganMs: number;
  readonly leftMs: () => number;
}

/** A shorter wait is not worth a mention. */
const minShownMs = 3000;

export const describeWait = ({ what, leftMs }: Wait): string =>
  `waiting for ${what}, up to ${Math.max(1, Math.ceil(leftMs / 1000))} s more`;

export class Waits {
  readonly #nowMs: () => number;
  readonly #open = new Set<OpenWait>();

  readonly #onBlocking: (() => void) | undefined;
  #isBlocking = false;

  constructor(nowMs: () => number, onBlocking?: () => void) {
    this.#nowMs = nowMs;
    this.#onBlocking = onBlocking;
  }

  get isBlocking(): boolean {
    return this.#isBlocking;
  }

  /**
   * For work during which no timer runs. Until the next wait, the process counts as blocking. Like any other wait, it is
   * shown only if the work is slow, and then lets the timers run.
   */
  block(what: string, limitMs: number): Disposable {
    const wait = this.begin(what, limitMs);
    this.#isBlocking = true;
    this.#onBlocking?.();
    return wait;
  }

  /** The wait lasts until the result is disposed. `limit` is its length, or returns the time that is left. */
  begin(what: string, limit: number | (() => number)): Disposable {
    this.#isBlocking = false;
    const beganMs = this.#nowMs();
    const leftMs = typeof limit === 'number' ? () => beganMs + limit - this.#nowMs() : limit;
    const wait = { what, beganMs, leftMs };
    this.#open.add(wait);
    return { [Symbol.dispose]: () => this.#open.delete(wait) };
  }

  /** The latest of the slow ones, which is usually the most specific. */
  get current(): Wait | undefined {
    const wait = [...this.#open].findLast(({ beganMs }) => this.#nowMs() - beganMs >= minShownMs);
    return wait && { what: wait.what, leftMs: Math.max(0, wait.leftMs()) };
  }
}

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
  #blocking: OpenWait | undefined;

  constructor(nowMs: () => number, onBlocking?: () => void) {
    this.#nowMs = nowMs;
    this.#onBlocking = onBlocking;
  }

  get isBlocking(): boolean {
    return this.#blocking !== undefined;
  }

  /** For work during which no timer runs, so that it is announced at once. It lasts until the next wait. */
  block(what: string, limitMs: number): void {
    this.#blocking = { what, beganMs: -Infinity, leftMs: () => limitMs };
    this.#onBlocking?.();
  }

  /** The wait lasts until the result is disposed. `limit` is its length, or returns the time that is left. */
  begin(what: string, limit: number | (() => number)): Disposable {
    this.#blocking = undefined;
    const beganMs = this.#nowMs();
    const leftMs = typeof limit === 'number' ? () => beganMs + limit - this.#nowMs() : limit;
    const wait = { what, beganMs, leftMs };
    this.#open.add(wait);
    return { [Symbol.dispose]: () => this.#open.delete(wait) };
  }

  /** The latest of the slow ones, which is usually the most specific. */
  get current(): Wait | undefined {
    const wait = this.#blocking ?? [...this.#open].findLast(({ beganMs }) => this.#nowMs() - beganMs >= minShownMs);
    return wait && { what: wait.what, leftMs: Math.max(0, wait.leftMs()) };
  }
}

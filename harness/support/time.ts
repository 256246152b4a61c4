/**
 * The harness's clock. A run gets it from its environment: real time on `local` and virtual time in a simulation, so
 * that simulated and real runs execute the same code.
 */
export interface Time {
  /** Monotonic nanoseconds since the run started. */
  nowNs(): number;
  /** Calls `run` once after `delayMs`, possibly late but never early. */
  after(delayMs: number, run: () => void): { cancel(): void };
}

/** Resolves after `delayMs`, or immediately when the signal is aborted; never rejects. */
export function sleep(time: Time, delayMs: number, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const timer = time.after(delayMs, done);
    function done(): void {
      timer.cancel();
      signal?.removeEventListener('abort', done);
      resolve();
    }
    signal?.addEventListener('abort', done, { once: true });
  });
}

/** Resolves when the signal is aborted. */
export const aborted = (signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener('abort', () => resolve(), { once: true });
  });

/** A longer timer would fire at once. */
export const maxTimerMs = 2 ** 31 - 1;

export const nsPerMs = 1_000_000;
export const nsPerSecond = 1_000_000_000;

export const nowMs = (time: Time): number => time.nowNs() / nsPerMs;

import { nowMs } from '../../../../support/time.ts';
import { type RaceTime, whileBusy } from '../traffic/race-time.ts';
import type { ExecutionOptions } from './execution-options.ts';

/** The factor for silences where the harness cannot see whether the application computes. */
const blindFactor = 5;

const pollMs = 2;

interface Watched {
  /** The nodes that may work for the lanes. */
  nodes(): string[];
  /** Reads the hooks' reports, and notifies of a change. Returns whether further ones are expected. */
  readReports(): boolean;
}

/** Waits for the application to do something by itself in an execution. */
export class Progress {
  count = 0;
  readonly #time: RaceTime;
  readonly #testbed: ExecutionOptions['testbed'];
  readonly #watched: Watched;
  #wake: () => void = () => undefined;

  constructor(time: RaceTime, testbed: ExecutionOptions['testbed'], watched: Watched) {
    this.#time = time;
    this.#testbed = testbed;
    this.#watched = watched;
  }

  notify(): void {
    this.count++;
    this.#wake();
  }

  async comesWithin(ms: number): Promise<boolean> {
    const { count } = this;
    const endMs = nowMs(this.#time) + ms;
    let leftMs = ms;
    do {
      const expectsReports = this.#watched.readReports();
      if (count !== this.count || (await this.#isWokenWithin(expectsReports ? Math.min(leftMs, pollMs) : leftMs)))
        return true;
      leftMs = expectsReports ? endMs - nowMs(this.#time) : 0;
    } while (leftMs > 0);
    return count !== this.count;
  }

  #isWokenWithin(ms: number): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = this.#time.after(ms, () => resolve(false));
      this.#wake = () => {
        timer.cancel();
        resolve(true);
      };
    });
  }

  async staysSilent(baseMs: number, gapMs: number): Promise<boolean> {
    const { count } = this;
    const nodes = [...new Set(this.#watched.nodes())];
    if (await this.comesWithin(baseMs * (this.#testbed.processes.seesCpu ? 1 : blindFactor) + gapMs)) return false;
    await whileBusy(this.#time, () => count === this.count && this.#testbed.isBusy(nodes));
    this.#watched.readReports();
    return count === this.count;
  }
}

import { type RaceTime, whileBusy } from '../traffic/race-time.ts';
import type { ExecutionOptions } from './execution-options.ts';

/** The factor for silences where the harness cannot see whether the application computes. */
const blindFactor = 5;

/** Waits for the application to do something by itself in an execution. */
export class Progress {
  count = 0;
  readonly #time: RaceTime;
  readonly #testbed: ExecutionOptions['testbed'];
  readonly #nodes: () => string[];
  #wake: () => void = () => undefined;

  constructor(time: RaceTime, testbed: ExecutionOptions['testbed'], nodes: () => string[]) {
    this.#time = time;
    this.#testbed = testbed;
    this.#nodes = nodes;
  }

  notify(): void {
    this.count++;
    this.#wake();
  }

  comesWithin(ms: number): Promise<boolean> {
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
    const nodes = [...new Set(this.#nodes())];
    if (await this.comesWithin(baseMs * (this.#testbed.processes.seesCpu ? 1 : blindFactor) + gapMs)) return false;
    await whileBusy(this.#time, () => count === this.count && this.#testbed.isBusy(nodes));
    return count === this.count;
  }
}

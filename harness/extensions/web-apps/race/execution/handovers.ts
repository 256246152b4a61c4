import { nowMs } from '../../../../support/time.ts';
import { maxBusyMs } from '../traffic/race-time.ts';
import type { ExecutionOptions } from './execution-options.ts';
import type { Lane } from './lane.ts';

/**
 * A hook reports the end of a timer or call before the code that follows it runs. So a lane stays open until its process
 * has been idle at two readings, between which the sockets have been read.
 */
export class Handovers {
  readonly #options: ExecutionOptions;
  readonly #closing = new Map<Lane, { readonly sinceMs: number; wasIdle: boolean }>();

  constructor(options: ExecutionOptions) {
    this.#options = options;
  }

  keepsOpen(lane: Lane, isReportedOpen: boolean): boolean {
    const { time, testbed } = this.#options;
    const closing = this.#closing.get(lane) ?? { sinceMs: nowMs(time), wasIdle: false };
    this.#closing.delete(lane);
    if (isReportedOpen || !lane.hasOpenWork || lane.hasSteps) return isReportedOpen;
    const isIdle = !testbed.isBusy([lane.node]);
    if ((isIdle && closing.wasIdle) || nowMs(time) - closing.sinceMs > maxBusyMs) return false;
    this.#closing.set(lane, closing);
    if (isIdle)
      void time.afterIo().then(async () => {
        await time.afterIo();
        closing.wasIdle = true;
      });
    else closing.wasIdle = false;
    return true;
  }
}

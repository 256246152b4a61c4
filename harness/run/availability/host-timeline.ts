import { nsPerMs, sleep, type Time } from '../../support/time.ts';
import type { HostUsage } from '../host-load.ts';
import { lengthOf } from './attempts.ts';
import type { Interval } from './periods.ts';

const sampleMs = 250;
const saturatedShare = 0.9;
const maxDelayMs = 100;
/** Starting a node briefly saturates a small machine. */
const maxOverloadedShare = 0.25;

/** The times at which the machine was too busy to judge a system by a deadline. */
export class HostTimeline {
  readonly #overloaded: Interval[] = [];

  async sample(time: Time, usage: () => HostUsage, stop: AbortSignal): Promise<void> {
    let before = usage();
    let fromNs = time.nowNs();
    while (!stop.aborted) {
      await sleep(time, sampleMs, stop);
      const after = usage();
      const toNs = time.nowNs();
      const busyMs = after.hostBusyMs - before.hostBusyMs;
      const idleMs = after.hostIdleMs - before.hostIdleMs;
      const isLate = (toNs - fromNs) / nsPerMs > sampleMs + maxDelayMs;
      if (isLate || busyMs > saturatedShare * (busyMs + idleMs)) this.#overloaded.push({ fromNs, toNs });
      before = after;
      fromNs = toNs;
    }
  }

  /** Describes the overload during the interval. Undefined if there was too little to matter. */
  overloadIn(interval: Interval): string | undefined {
    const overlaps = this.#overloaded.map(
      ({ fromNs, toNs }) => Math.min(toNs, interval.toNs) - Math.max(fromNs, interval.fromNs),
    );
    const share = overlaps.reduce((sum, ns) => sum + Math.max(0, ns), 0) / lengthOf(interval);
    return share > maxOverloadedShare
      ? `the machine was overloaded for ${Math.round(100 * share)}% of that time`
      : undefined;
  }
}

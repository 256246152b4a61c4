import { hostClock } from '../../../system-under-test/kit/world/clock.ts';

/** Counts, by kind, of the timers, files and sockets that keep the process alive. */
export type ActiveResources = ReadonlyMap<string, number>;

/** Waits for timers, files and sockets, which the scheduler does not control. */
export class IdleWait {
  readonly limitMs: number;
  /** Set once waiting has led to progress. From then on, every wait may use the full timeout. */
  useFullTimeout: boolean;

  constructor(limitMs: number, useFullTimeout = false) {
    this.limitMs = limitMs;
    this.useFullTimeout = useFullTimeout;
  }

  /**
   * Waits until `moved` is true and returns whether it is. Unless waiting has helped before, gives up as soon as no
   * more resources are active than `before` the object was created: those probably belong to other code, such as the
   * test runner.
   */
  async wait(moved: () => boolean, before: ActiveResources): Promise<boolean> {
    const endMs = hostClock.monotonicMs() + this.limitMs;
    while (!moved() && hostClock.monotonicMs() < endMs && (this.useFullTimeout || moreThan(before))) await sleepMs(1);
    if (moved()) this.useFullTimeout = true;
    return moved();
  }
}

export const sleepMs = (ms: number): Promise<void> =>
  new Promise((resolve) => {
    hostClock.after(ms, resolve);
  });

export function activeNow(): ActiveResources {
  const counts = new Map<string, number>();
  for (const kind of process.getActiveResourcesInfo()) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  return counts;
}

const moreThan = (before: ActiveResources): boolean =>
  [...activeNow()].some(([kind, count]) => count > (before.get(kind) ?? 0));

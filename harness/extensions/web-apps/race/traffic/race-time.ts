import { nowMs, sleep, type Time } from '../../../../support/time.ts';

/** The scheduler decides by what has not arrived, so it must also know that the sockets have been read. */
export interface RaceTime extends Time {
  /** Resolves after the event loop's next poll for I/O. */
  afterIo(): Promise<void>;
}

/** A blocking pop or a node that always computes must not stop the search. */
export const maxBusyMs = 1000;

/** Work that has just ended may have sent something, so the condition must be false both before and after reading. */
export async function whileBusy(time: RaceTime, isBusy: () => boolean): Promise<void> {
  for (const endMs = nowMs(time) + maxBusyMs; nowMs(time) < endMs; await sleep(time, 1)) {
    if (isBusy()) continue;
    await time.afterIo();
    await time.afterIo();
    if (!isBusy()) return;
  }
}

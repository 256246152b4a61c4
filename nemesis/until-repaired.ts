/** A step of the system's `repair`, such as a forced rejoin, may do harm during a fault. So faults wait for it. */
import type { Time } from './fault.ts';

const pollMs = 50;

interface RepairContext {
  readonly isRepairing?: (() => boolean) | undefined;
  readonly time: Time;
  readonly signal: AbortSignal;
}

/** Returns the time that it waited. */
export async function untilRepaired(
  { isRepairing, time, signal }: RepairContext,
  deadlineMs = Infinity,
): Promise<number> {
  const startMs = time.nowMs();
  while (isRepairing?.() && !signal.aborted && time.nowMs() < deadlineMs) await time.sleep(pollMs, signal);
  return time.nowMs() - startMs;
}

/** For a fault with several actions, such as a walk. A repair may begin whenever it sleeps, so its sleeps outlast that. */
export function timeAroundRepairs(context: RepairContext): Time {
  const { isRepairing, time } = context;
  if (isRepairing === undefined) return time;
  return {
    nowMs: () => time.nowMs(),
    async sleep(ms, signal) {
      await time.sleep(ms, signal);
      await untilRepaired({ isRepairing, time, signal: signal ?? context.signal });
    },
  };
}

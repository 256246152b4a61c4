import type { RunState } from '../run-state.ts';

/**
 * The final phase is abandoned after this long without a success, unless the system may take longer to recover. Each
 * final operation reads one key on one node, so there may be many.
 */
export const minFinalIdleTimeoutMs = 15_000;
/** For a run that has already waited in vain for its system. */
const minLastChanceMs = 5000;

/** A node may report that it is ready before it serves again. */
export function idleTimeoutOf({ options: { plan }, extensibleTimeout }: RunState): number {
  if (extensibleTimeout !== undefined && extensibleTimeout.leftMs <= 0)
    return Math.max(minLastChanceMs, 3 * plan.workload.timeoutMs);
  return Math.max(minFinalIdleTimeoutMs, plan.system.processes?.readyWithinMs ?? 0);
}

import type { Walker } from './walker.ts';

/** Whether the walker has a way to take a leader out of a cluster that could elect another. */
export const canDepose = (walker: Walker): boolean =>
  walker.whole.nodes.length >= 3 && ['partition', 'kill', 'pause'].some((fault) => walker.has(fault));

/**
 * Takes the leader away, and does not heal that. Undefined if there is no leader within `leaderWaitMs`, or no successor
 * within `waitMs`.
 */
export async function measureFailover(
  walker: Walker,
  waitMs: number,
  leaderWaitMs = waitMs,
): Promise<number | undefined> {
  const { time } = walker.stage;
  if (!canDepose(walker) || !(await walker.until(() => walker.findLeader(), leaderWaitMs / walker.unitMs)))
    return undefined;
  if (walker.has('partition')) await walker.split([walker.leader]);
  else if (walker.has('kill')) await walker.context().kill(walker.leader);
  else await walker.context().pause(walker.leader);
  const startMs = time.nowMs();
  return (await walker.untilNewLeader(waitMs / walker.unitMs)) ? time.nowMs() - startMs : undefined;
}

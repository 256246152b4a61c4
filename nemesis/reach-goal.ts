import type { Goal, Json, Stage } from './fault.ts';

const pollIntervalMs = 100;

export interface GoalResult {
  readonly isReached: boolean;
  /** 0 if it had been reached already. */
  readonly waitedMs: number;
}

/** Waits until an active fault has reached its goal, at most until `untilMs`. */
export async function reachGoal(goal: Goal<Json>, stage: Stage, target: Json, untilMs: number): Promise<GoalResult> {
  const { time, signal } = stage;
  const startMs = time.nowMs();
  const deadlineMs = Math.min(untilMs, startMs + (goal.maxWaitMs ?? Infinity));
  if (await goal.isReached(stage, target)) return { isReached: true, waitedMs: 0 };
  let isReached = false;
  while (!isReached && !signal.aborted && time.nowMs() < deadlineMs) {
    await time.sleep(pollIntervalMs, signal);
    isReached = await goal.isReached(stage, target);
  }
  if (isReached) await time.sleep(Math.max(0, Math.min(goal.thenMs ?? 0, untilMs - time.nowMs())), signal);
  return { isReached, waitedMs: time.nowMs() - startMs };
}

/** The elections that a replay in real time waits for. */
import { definitionOf, nodesIn } from '../../../nemesis/actions/action.ts';
import type { ReplayClock } from './replay-clock.ts';
import type { Election, Schedule } from './schedule.ts';

const pollMs = 10;
/** A step may restart the leader before it starts to wait. */
const maxRestartMs = 1000;
/** An election may take this many times as long as the recorded one, and at least `minWaitMs`. */
const maxSlowdown = 4;
const minWaitMs = 2000;

/** Leaves out the elections whose faults shrinking has removed, since they would never come. */
export const electionsWithCause = ({ elections = [], actions }: Schedule): Election[] =>
  elections.filter(({ candidates, atMs, untilMs }) =>
    actions.some(
      (action) =>
        (action.kind === 'cut' || definitionOf(action.kind).stopsNode === true) &&
        action.atMs < untilMs &&
        action.untilMs >= atMs - maxRestartMs &&
        nodesIn(action).some((node) => !candidates.includes(node)),
    ),
  );

interface ElectionWait {
  readonly clock: ReplayClock;
  /** Time 0 of the schedule, on that clock. */
  readonly beganMs: number;
  /** Resolves to the leader, if it is one of the candidates. */
  findWinner(): Promise<string | undefined>;
  readonly signal: AbortSignal;
}

/**
 * Brings the clock to the end of the recorded wait at the moment when a candidate leads: it stands still for a late
 * election, and skips ahead after an early one. Undefined if none is elected in time.
 */
export async function awaitElection(
  { atMs, untilMs }: Election,
  { clock, beganMs, findWinner, signal }: ElectionWait,
): Promise<{ readonly leader: string; readonly waitedMs: number } | undefined> {
  const leftMs = (ms: number): number => beganMs + ms - clock.nowMs();
  const realMs = (): number => clock.nowMs() + clock.delayMs;
  await clock.sleep(leftMs(atMs), signal);
  const startMs = realMs();
  let leader: string | undefined;
  let isOver = false;
  // A query takes its full timeout while a node is paused, and must not keep the clock from stopping.
  const poll = async (): Promise<void> => {
    while (!isOver && leader === undefined && !signal.aborted) {
      leader = await findWinner();
      if (leader === undefined) await clock.sleep(pollMs, signal);
    }
  };
  void poll();
  while (leader === undefined && leftMs(untilMs) > 0 && !signal.aborted)
    await clock.sleep(Math.min(pollMs, Math.ceil(leftMs(untilMs))), signal);
  await clock.holdUntil(() => leader !== undefined, Math.max(minWaitMs, maxSlowdown * (untilMs - atMs)), signal);
  isOver = true;
  if (leader === undefined) return undefined;
  clock.skip(leftMs(untilMs));
  return { leader, waitedMs: realMs() - startMs };
}

import type { Schedule } from '../../../store/schedule/schedule.ts';
import { simulatedRun } from './one-run.ts';

/**
 * Adds the leaders to the actions of a simulated replay, such as a shrunk run, which has seen only its first leader.
 * They come from another simulation, so that the queries cannot change a stored history.
 */
export async function withObservedLeaders(schedule: Schedule): Promise<Schedule> {
  const { request, leaders, actions, endedMs } = schedule;
  const [firstLeader] = leaders;
  const [firstAction] = actions;
  if (firstLeader === undefined || firstAction === undefined) return schedule;
  // The progress test queries the leader after the faults.
  const isDuringFaults = (ms: number): boolean => ms > 0 && ms < endedMs;
  const hasOnlyFirstLeader = !leaders.some(({ atMs, untilMs }) => isDuringFaults(atMs) || isDuringFaults(untilMs));
  const hasLaterActions = actions.some(({ atMs }) => atMs > firstAction.atMs);
  if (!hasOnlyFirstLeader || !hasLaterActions) return schedule;
  const observed = (await simulatedRun(request, { schedule, verdictOnly: true, watchesLeader: true })).schedule;
  // The program has changed since, so its elections say nothing about the recorded ones.
  if (observed === undefined || observed.leaders[0]?.node !== firstLeader.node) return schedule;
  return {
    ...schedule,
    actions: actions.map((action) => {
      const leader = observed.actions.find(({ atMs }) => atMs === action.atMs)?.leader;
      return leader === undefined ? action : { ...action, leader };
    }),
  };
}

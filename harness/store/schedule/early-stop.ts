import { toNanosecond } from '../../../nemesis/actions/recording.ts';
import { withoutDurations } from '../../../nemesis/fault-length.ts';
import { nsPerMs } from '../../support/time.ts';
import { durationMs } from '../../support/units.ts';
import type { Schedule } from './schedule.ts';

interface RunPhases {
  readonly phases: readonly { readonly name: string; readonly startNs: number; readonly endNs?: number }[];
}

/**
 * Ends the schedule of a run that stopped during its load at that point. The schedule of a simulated crash, for
 * example, has the time limit that was requested.
 */
export function endingWithRun(schedule: Schedule, { phases }: RunPhases): Schedule {
  const { request, endedMs, operations } = schedule;
  const at = phases.findIndex(({ name }) => name === 'load');
  // The time limit of a run with `--at` is how long it waits for the crash point.
  if (at < 0 || phases[at + 1]?.name !== 'stop' || request.at !== undefined) return schedule;
  const { startNs, endNs = startNs } = phases[at]!;
  // The phase also includes the heal and the pending operations, so its end is used only if no operation was recorded.
  const lastOperationMs = operations.at(-1)?.atMs ?? (endNs - startNs) / nsPerMs;
  const stoppedMs = toNanosecond(Math.max(endedMs, lastOperationMs) + 1);
  if (stoppedMs >= durationMs(request.timeLimit, 'timeLimit')) return schedule;
  const nemesis = withoutDurations(request.nemesis);
  return { ...schedule, request: { ...request, nemesis, timeLimit: `${stoppedMs}ms` } };
}

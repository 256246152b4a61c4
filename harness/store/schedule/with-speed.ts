import type { Action } from '../../../nemesis/actions/action.ts';
import { scaleDurations } from '../../workloads/scale-durations.ts';
import type { Schedule } from './schedule.ts';
import { mapTimes } from './times.ts';

/** The schedule that looks the same to the nodes when their clocks have another speed. */
export function withSpeed(schedule: Schedule, speed: number): Schedule {
  const { speed: recorded = 1 } = schedule.request;
  if (speed === recorded) return schedule;
  const factor = recorded / speed;
  const moved = mapTimes(schedule, (ms) => ms * factor);
  const { speed: _, ...request } = moved.request;
  return {
    ...moved,
    request: speed === 1 ? request : { ...request, speed },
    actions: moved.actions.map((action) => scaleDelays(action, factor)),
    operations: moved.operations.map(({ thinkMs, ...operation }) => ({
      ...scaleDurations(operation, factor),
      ...(thinkMs !== undefined && { thinkMs: thinkMs * factor }),
    })),
  };
}

function scaleDelays(action: Action, factor: number): Action {
  if ('delayMs' in action) return { ...action, delayMs: action.delayMs * factor };
  if (!('quality' in action)) return action;
  const { delayMs, jitterMs } = action.quality;
  const quality = {
    ...action.quality,
    ...(delayMs !== undefined && { delayMs: delayMs * factor }),
    ...(jitterMs !== undefined && { jitterMs: jitterMs * factor }),
  };
  return { ...action, quality };
}

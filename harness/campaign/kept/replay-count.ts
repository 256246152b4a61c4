import { isSimulated } from '../../environments/simulated/is-simulated.ts';
import { cleanReplaysNeeded } from '../replay/luck.ts';
import type { KeptReplay } from './kept-file.ts';

/** A finding that needs more replays than this is too rare for a test. */
export const maxReplays = 100;
/** The first simulated replay is exact. The others only guard against changes of timing. */
const maxSimulatedReplays = 20;

/** The number of clean replays which show that the finding is fixed. Undefined if that is more than `maxReplays`. */
export function replaysNeeded({ rate, schedule }: Pick<KeptReplay, 'rate' | 'schedule'>): number | undefined {
  const needed = cleanReplaysNeeded(rate) ?? Infinity;
  if (isSimulated(schedule.request.environment)) return Math.min(needed, maxSimulatedReplays);
  return needed > maxReplays ? undefined : needed;
}

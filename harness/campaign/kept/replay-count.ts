import { isSimulated } from '../../environments/simulated/is-simulated.ts';
import { cleanReplaysNeeded } from '../replay/luck.ts';
import type { KeptReplay } from './kept-file.ts';

type Replay = Pick<KeptReplay, 'rate' | 'schedule'>;

/** A finding that needs more replays than this is too rare for a test. */
export const maxReplays = ({ schedule }: Replay): number => (isSimulated(schedule.request.environment) ? 1000 : 100);

/** The number of clean replays which show that the finding is fixed. Undefined if that is more than `maxReplays`. */
export function replaysNeeded(replay: Replay): number | undefined {
  const needed = cleanReplaysNeeded(replay.rate) ?? Infinity;
  return needed > maxReplays(replay) ? undefined : needed;
}

/** These cannot confirm the fix of a finding that is too rare. But the first is exact, so it may show a recurrence. */
export const replaysOfRare = ({ schedule }: Replay): number => (isSimulated(schedule.request.environment) ? 20 : 0);

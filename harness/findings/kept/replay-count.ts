import { hasVirtualTime } from '../../environments/catalogue.ts';
import type { Recurrence } from '../../store/recurrence.ts';
import { limitMs } from '../../store/schedule/times.ts';
import { counted } from '../../support/format.ts';
import { describeSeconds } from '../replay/describe-rate.ts';
import { cleanReplaysNeeded, exposureNeeded } from '../replay/luck.ts';
import type { KeptReplay } from './kept-file.ts';

type Replay = Pick<KeptReplay, 'rate' | 'schedule'>;

/** A finding that needs more replays than this is too rare for a test. */
export const maxReplays = ({ schedule }: Replay): number => (hasVirtualTime(schedule.request.environment) ? 1000 : 100);

/** The number of clean replays which show that the finding is fixed. Undefined if that is more than `maxReplays`. */
export function replaysNeeded(replay: Replay): number | undefined {
  const needed = cleanReplaysNeeded(replay.rate) ?? Infinity;
  return needed > maxReplays(replay) ? undefined : needed;
}

/** These cannot confirm the fix of a finding that is too rare. But the first is exact, so it may show a recurrence. */
export const replaysOfRare = ({ schedule }: Replay): number => (hasVirtualTime(schedule.request.environment) ? 20 : 0);

/** What a finding that is too rare would need. The time leaves out the starts of the clusters. */
export function describeNeed({ rate, schedule }: Replay): string {
  const needed = cleanReplaysNeeded(rate) ?? 0;
  if (hasVirtualTime(schedule.request.environment)) return counted(needed, 'replay');
  return `${counted(needed, 'replay')} and over ${describeSeconds((needed * limitMs(schedule)) / 1000)}`;
}

/** The default limit for the test of one recipe. */
export const maxRecipeTest = '15m';

/** How long a recipe must run to confirm a fix, if its steps hit as often as they did. */
export const secondsNeeded = ({ failed, seconds }: Recurrence): number => seconds * exposureNeeded(failed);

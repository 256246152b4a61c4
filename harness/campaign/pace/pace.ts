import type { TrialResult } from '../../run/trial/result.ts';

/** What a search knows about the timing of its system. */
export interface Pace {
  /** The trial at normal speed, or at the speed that the user has set. */
  readonly base: TrialResult;
  /** The trial at the speed that the search has chosen. */
  readonly fast?: TrialResult;
  /** Why it has chosen none. */
  readonly whyNotFaster?: string;
}

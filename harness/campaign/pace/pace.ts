import type { TrialResult } from '../../store/trial-result.ts';

/** What a search knows about the timing of its system. */
export interface Pace {
  /** The trial at normal speed, or at the speed that the user has set. */
  readonly base: TrialResult;
  /** The trial at the speed that the search has chosen. */
  readonly fast?: TrialResult;
  /** Why it has chosen none. */
  readonly whyNotFaster?: string;
}

/** For the clients, the harness, and the nodes' work for them. */
const loadCores = 0.5;

/** Nodes on fast clocks do not slow down on a busy machine, but miss their timeouts. So their CPU time is reserved. */
export function maxRunsAt({ base, fast = base }: Pace): number {
  const { speed, cores, idleCores = 0 } = fast;
  return speed === 1 ? Infinity : Math.max(1, Math.floor(cores / (idleCores + loadCores)));
}

/** How long the parts of a run take besides its time limit, from what the trials have measured. */
import { faultKindNamed } from '../../../nemesis/faults/catalogue.ts';
import type { TrialResult } from '../../store/trial-result.ts';
import type { Pace } from './pace.ts';

/** To start a process, and to write the report. */
const harnessMs = 1000;
/** To prove a fault alone, before a walk. */
const proofMs = 1500;
/** For a reference system, which gets no trial. */
const usual = { startMs: 2000, restartMs: 500, failoverMs: 500, afterLoadMs: 3000 };

export interface Overheads {
  readonly beforeLoadMs: number;
  readonly afterLoadMs: number;
  /** The shortest walk that is worth its start, apart from the proofs of its faults. */
  readonly minWalkMs: number;
  proofMsOf(fault: string): number;
}

export function overheadsAt(pace: Pace | undefined, isFast: boolean): Overheads {
  const trial: Partial<TrialResult> = (isFast && pace?.fast) || pace?.base || usual;
  const { startMs = 0, restartMs = 0, failoverMs = 0, afterLoadMs = 0 } = trial;
  return {
    beforeLoadMs: harnessMs + startMs,
    afterLoadMs: harnessMs + restartMs + failoverMs + afterLoadMs,
    minWalkMs: Math.max(5000, 4 * failoverMs + 2 * restartMs),
    proofMsOf: (fault) => proofMs + (faultKindNamed(fault)?.stopsNodes ? restartMs + failoverMs : 0),
  };
}

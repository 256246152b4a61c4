/** How long the parts of a run take besides its time limit, from what the trials have measured. */
import { faultKindNamed } from '../../../nemesis/faults/catalogue.ts';
import type { Pace } from './pace.ts';

/** To start a process, and to write the report. */
const harnessMs = 1000;
/** To prove a fault alone, before a walk. */
const proofMs = 1500;
const minWalkMs = 7000;
/** For a reference system, which gets no trial. */
const usual: Pace = { base: { speed: 1, cores: 1, startMs: 2000, restartMs: 500, failoverMs: 500, afterLoadMs: 3000 } };

export interface Overheads {
  readonly beforeLoadMs: number;
  readonly afterLoadMs: number;
  /** The shortest walk that is worth its start, apart from the proofs of its faults. */
  readonly minWalkMs: number;
  proofMsOf(fault: string): number;
}

type Figure = 'startMs' | 'restartMs' | 'failoverMs' | 'afterLoadMs';

/** A duration is a wait, which shrinks with the speed, and work, which does not. Two trials determine both. */
export function durationAt(speed: number, figure: Figure, { base, fast }: Pace): number {
  const baseMs = base[figure] ?? 0;
  if (fast === undefined) return baseMs;
  const share = (1 - 1 / speed) / (1 - 1 / fast.speed);
  return baseMs + share * ((fast[figure] ?? baseMs) - baseMs);
}

export function overheadsAt(pace: Pace = usual, speed = 1): Overheads {
  const restartMs = durationAt(speed, 'restartMs', pace);
  const failoverMs = durationAt(speed, 'failoverMs', pace);
  const restarts = (fault: string): boolean => fault !== 'pause' && faultKindNamed(fault)?.stopsNodes === true;
  return {
    beforeLoadMs: harnessMs + durationAt(speed, 'startMs', pace),
    afterLoadMs: harnessMs + restartMs + failoverMs + durationAt(speed, 'afterLoadMs', pace),
    minWalkMs: Math.max(minWalkMs, 3 * failoverMs + restartMs),
    proofMsOf: (fault) => proofMs + (restarts(fault) ? restartMs + failoverMs : 0),
  };
}

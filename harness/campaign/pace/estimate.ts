/** How long the runs of a search will take, from what its trials have measured. */
import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { splitFaults, walkIn } from '../../../nemesis/fault-list.ts';
import { faultKindNamed } from '../../../nemesis/faults/catalogue.ts';
import type { RunPlan } from '../../run/plan.ts';
import type { Pace } from './pace.ts';

/** To start a process, and to write the report. */
const harnessMs = 2000;
/** How much longer than planned a fault takes to be proven before a walk. */
const proofMs = 1000;

/** The time that a run takes besides its time limit. */
export function overheadMsOf({ nemesis, system, failoverMs = 0 }: RunPlan, { base, fast }: Pace): number {
  const { startMs = 0, restartMs = 0, afterLoadMs = 0 } = (system.speed !== undefined && fast) || base;
  const faults = walkIn(nemesis) === undefined ? [] : splitFaults(nemesis).map(faultNameIn);
  const restarts = faults.filter((name) => faultKindNamed(name)?.stopsNodes).length;
  const proofsMs = faults.length * proofMs + restarts * restartMs + (faults.length > 0 ? failoverMs : 0);
  return harnessMs + startMs + proofsMs + restartMs + afterLoadMs;
}

/** Each run starts as soon as one of the `jobs` is free. */
export function makespanMs(lengthsMs: readonly number[], jobs: number): number {
  const endsMs: number[] = [];
  for (const ms of lengthsMs) {
    endsMs.push((endsMs.length < jobs ? 0 : (endsMs.shift() ?? 0)) + ms);
    endsMs.sort((a, b) => a - b);
  }
  return endsMs.at(-1) ?? 0;
}

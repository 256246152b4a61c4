/** What a system's `repair` means for the verdict. */
import { incidentIn } from '../../store/observations.ts';
import { seconds } from '../../support/format.ts';
import { nsPerMs } from '../../support/time.ts';
import { lengthOf } from '../availability/periods.ts';
import { phaseOf, type RecordedRun, timedActions } from './recorded-run.ts';
import { overloadDuring, type Suspicion } from './suspicion.ts';

/** A step that is in flight when a fault begins may harm even a correct system. */
export function overlappedRepair(recordedRun: RecordedRun): string | undefined {
  const { repairs } = recordedRun.observations;
  if (repairs === undefined) return undefined;
  for (const action of timedActions(recordedRun)) {
    const repair = repairs.flat().find(({ fromNs, toNs }) => fromNs <= action.fromNs && action.fromNs < toNs);
    if (repair !== undefined) return `a fault began at ${seconds(action.fromNs)}, during the repair of ${repair.node}`;
  }
  return undefined;
}

/** For a run whose statuses met the bound. They need not show what the repair corrects. */
export function slowRepair({ run, observations }: RecordedRun): Suspicion[] {
  const { repairs, recoveredNs: toNs, guarantees } = observations;
  const fromNs = phaseOf(run, 'recover')?.fromNs;
  const withinMs = guarantees.progress?.withinMs;
  if (repairs === undefined || fromNs === undefined || toNs === undefined || withinMs === undefined) return [];
  if (incidentIn(observations, 'slow-recovery', 'failed-repair')) return [];
  const recovery = { fromNs, toNs };
  if (lengthOf(recovery) <= withinMs * nsPerMs) return [];
  const why = `with its repair, the recovery took ${seconds(lengthOf(recovery))} after the load; the bound is ${withinMs / 1000} s`;
  const what = 'the nodes reported that they were ready before that';
  const doubt = overloadDuring(recovery, run.nodes, observations) ?? { cause: 'unproven', what };
  return [{ failure: { problem: 'no recovery', why }, doubt }];
}

import type { History } from '../../../checkers/history/history.ts';
import type { FaultSchedule } from '../../schedule/schedule.ts';
import { incidentIn, type Observations } from '../../store/observations.ts';
import type { RunRecord } from '../../store/run-record.ts';
import type { Workload } from '../../workloads/workload.ts';
import type { Interval } from '../availability/periods.ts';

/** Everything that a verdict depends on: the files of a run, and its workload. */
export interface RecordedRun {
  readonly history: History;
  readonly run: RunRecord;
  readonly observations: Observations;
  /** Undefined if the load never started. */
  readonly schedule: FaultSchedule | undefined;
  readonly workload: Workload;
}

export function phaseOf({ phases }: RunRecord, name: string): Interval | undefined {
  const phase = phases.find((one) => one.name === name);
  return phase && { fromNs: phase.startNs, toNs: phase.endNs ?? phase.startNs };
}

export const requestTimeoutOf = ({ run, workload }: RecordedRun): number => run.requestTimeoutMs ?? workload.timeoutMs;

/** Undefined if the cluster served again after the faults. */
export function whyNotRecovered(observations: Pick<Observations, 'incidents'>): string | undefined {
  const first = incidentIn(
    observations,
    'stayed-down',
    'heal-failed',
    'stopped-early',
    'slow-recovery',
    'final-timeout',
  );
  return first?.kind === 'stopped-early' ? 'the run was stopped before recovery' : first?.what;
}

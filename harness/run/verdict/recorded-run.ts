import type { History } from '../../../checkers/history/history.ts';
import type { ActionKind } from '../../../nemesis/actions/action.ts';
import type { FaultSchedule } from '../../schedule/schedule.ts';
import { incidentIn, type Observations } from '../../store/observations.ts';
import type { RunRecord } from '../../store/run-record.ts';
import { nsPerMs, nsPerSecond } from '../../support/time.ts';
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

/** When actions of these kinds were active on the node. */
export function actionsOn({ run, schedule }: RecordedRun, node: string, kinds: readonly ActionKind[]): Interval[] {
  const beganNs = phaseOf(run, 'load')?.fromNs ?? 0;
  return (schedule?.actions ?? [])
    .filter((action) => kinds.includes(action.kind) && 'node' in action && action.node === node)
    .map(({ atMs, untilMs }) => ({ fromNs: beganNs + atMs * nsPerMs, toNs: beganNs + untilMs * nsPerMs }));
}

/** How much later than it was written a line may arrive, through a container engine on a busy host. */
export const logDelayNs = ({ isVirtualTime }: Observations): number => (isVirtualTime ? 0 : nsPerSecond);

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
    'stalled-operation',
  );
  return first?.kind === 'stopped-early' ? 'the run was stopped before recovery' : first?.what;
}

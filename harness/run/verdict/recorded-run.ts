import type { History } from '../../../checkers/history/history.ts';
import type { Action, ActionKind } from '../../../nemesis/actions/action.ts';
import type { CoverageCheck } from '../../store/conditions.ts';
import { incidentIn, type Observations } from '../../store/observations.ts';
import type { RunRecord } from '../../store/run-record.ts';
import type { FaultSchedule } from '../../store/schedule/schedule.ts';
import { nsPerMs, nsPerSecond } from '../../support/time.ts';
import type { Workload } from '../../workloads/workload.ts';
import type { Interval } from '../availability/periods.ts';

/** A built-in workload may set further conditions for a pass, given a history and its kinds of operation. */
export interface JudgedWorkload extends Workload {
  readonly traits?: Workload['traits'] & {
    coverage?(history: History, operations: readonly string[], isOverloaded: boolean): CoverageCheck[];
  };
}

/** Everything that a verdict depends on: the files of a run, and its workload. */
export interface RecordedRun {
  readonly history: History;
  readonly run: RunRecord;
  readonly observations: Observations;
  /** Undefined if the load never started. */
  readonly schedule: FaultSchedule | undefined;
  readonly workload: JudgedWorkload;
}

export function phaseOf({ phases }: RunRecord, name: string): Interval | undefined {
  const phase = phases.find((one) => one.name === name);
  return phase && { fromNs: phase.startNs, toNs: phase.endNs ?? phase.startNs };
}

/** The actions of the faults, in the time of the history. */
export function timedActions({ run, schedule }: RecordedRun): (Action & Interval)[] {
  const beganNs = phaseOf(run, 'load')?.fromNs ?? 0;
  const nsOf = (ms: number): number => beganNs + ms * nsPerMs;
  return (schedule?.actions ?? []).map((one) => ({ ...one, fromNs: nsOf(one.atMs), toNs: nsOf(one.untilMs) }));
}

/** When actions of these kinds were active on the node. */
export const actionsOn = (run: RecordedRun, node: string, kinds: readonly ActionKind[]): Interval[] =>
  timedActions(run).filter((action) => kinds.includes(action.kind) && 'node' in action && action.node === node);

/** Whether an action of this kind, or else of any, was active during the interval. */
export const hasActionIn = (run: RecordedRun, { fromNs, toNs }: Interval, kind?: ActionKind): boolean =>
  timedActions(run).some((one) => one.kind === (kind ?? one.kind) && one.fromNs < toNs && one.toNs > fromNs);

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

/** The availability table, shared by the terminal summary, the report and the campaign page. */
import type { Availability, FaultAvailability } from '../../store/availability.ts';
import { counted } from '../../support/format.ts';
import { failoverAdvice } from './undecided.ts';

export interface AvailabilityTable {
  readonly header: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** Sentences to show below the table. */
  readonly remarks: readonly string[];
}

const formatMs = (ms: number): string => `${(ms / 1000).toFixed(2)} s`;

const formatTime = (ms: number, isOpen: boolean | undefined): string => `${isOpen ? '> ' : ''}${formatMs(ms)}`;

/** One row for each fault, with its worst figures in any of the runs. */
export function availabilityTable(runs: readonly Availability[]): AvailabilityTable {
  const all = runs.flatMap(({ faults }) => faults);
  const kinds = [...new Set(all.flatMap(({ outages }) => Object.keys(outages)))];
  const hasLeader = all.some(({ leaderChanges }) => leaderChanges !== undefined);
  const hasRecovery = all.some(({ recovery }) => recovery !== undefined);
  const byFault = new Map<string, FaultAvailability[]>();
  for (const row of all) byFault.set(row.fault, [...(byFault.get(row.fault) ?? []), row]);
  return {
    header: [
      'availability',
      ...kinds.map((kind) => `no ${kind} for`),
      ...(hasRecovery ? ['recovery'] : []),
      ...(hasLeader ? ['leader changes'] : []),
    ],
    rows: Array.from(byFault, ([fault, rows]) => [
      fault === 'none' ? 'no fault' : fault,
      ...kinds.map((kind) => longestOutage(rows, kind)),
      ...(hasRecovery ? [longest(rows.flatMap(({ recovery }) => recovery ?? []))] : []),
      ...(hasLeader ? [String(rows.reduce((sum, { leaderChanges = 0 }) => sum + leaderChanges, 0))] : []),
    ]),
    remarks: [
      ...(runs.length === 1 ? remarksOn(runs[0]!) : []),
      ...(all.some(isCutShort) ? [cutShort(runs)] : []),
      ...(runs.some(hasSeveralFaults) ? [overlapRemark] : []),
    ],
  };
}

const longestOutage = (rows: readonly FaultAvailability[], kind: string): string =>
  longest(
    rows
      .flatMap(({ outages }) => outages[kind] ?? [])
      .map(({ fromNs, toNs, isOpen }) => ({ ms: (toNs - fromNs) / 1e6, isOpen })),
  );

function longest(times: readonly { readonly ms: number; readonly isOpen?: true | undefined }[]): string {
  const [first] = [...times].sort((a, b) => b.ms - a.ms);
  return first === undefined ? '-' : formatTime(first.ms, first.isOpen);
}

const isCutShort = ({ fault, outages }: FaultAvailability): boolean =>
  fault !== 'none' && Object.values(outages).some(({ isOpen }) => isOpen);

const hasSeveralFaults = ({ faults }: Availability): boolean =>
  faults.filter(({ fault }) => fault !== 'none').length > 1;
const overlapRemark = 'An outage counts for the faults that were active, even if an earlier one caused it.';

const cutShort = (runs: readonly Availability[]): string =>
  `">": the fault or the load ended first. ${failoverAdvice(runs)}`;

function remarksOn({ recoveryMs, lateRecoveryMs, withinMs, faults }: Availability): string[] {
  const unserved = faults.filter(({ fault, healthyMs }) => fault !== 'none' && healthyMs === 0).length;
  return [
    ...(withinMs === undefined ? [] : [`The declared bound is ${withinMs / 1000} s.`]),
    // A note has the time of a late recovery, which the statuses may not show.
    ...(recoveryMs === undefined || lateRecoveryMs !== undefined
      ? []
      : [`All nodes had recovered ${formatMs(recoveryMs)} after the load.`]),
    ...(unserved === 0 ? [] : [`${counted(unserved, 'fault')} left too few nodes that were known to be healthy.`]),
  ];
}

/** A replay does not wait to probe its faults. So a kept finding is fixed only if an ordinary run can still prove them. */

import { basicFaultOf } from '../../../nemesis/actions/basic-fault.ts';
import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { splitFaults } from '../../../nemesis/fault-list.ts';
import { plan, type RunRequest } from '../../run/plan.ts';
import { actionSubject } from '../../run/verdict/action-coverage.ts';
import { type Doubt, doubt } from '../../store/doubts.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { unknownName } from '../../support/errors.ts';
import type { Baseline, RunRecords } from '../replay/baseline.ts';
import { beyond } from '../replay/judge-replays.ts';

const baseSeconds = 8;
const secondsPerFault = 4;
const usualFailoverMs = 1000;

const ordersIn = ({ actions }: Schedule): string[] =>
  actions.flatMap((action) => (action.kind === 'administer' ? action.order : []));

/** Undefined if the schedule has no faults. @throws UsageError if the system no longer allows one of them */
export function proofRequestOf(schedule: Schedule): RunRequest | undefined {
  const { hasDrawnFaults: _, ...request } = schedule.request;
  const { system, failoverMs = 0 } = plan(schedule.request);
  const known = Object.keys(system.admin ?? {});
  const unknown = ordersIn(schedule).find((order) => !known.includes(order));
  if (unknown !== undefined) throw unknownName('admin action', unknown, known);
  if (schedule.actions.length === 0) return undefined;
  // An option that is given as `OLD..NEW` requires this fault.
  const upgrade = splitFaults(request.nemesis).filter((fault) => faultNameIn(fault) === 'upgrade');
  const faults = [...new Set([...schedule.actions.map(basicFaultOf), ...upgrade.map(faultNameIn)])].sort();
  const seconds = (baseSeconds + secondsPerFault * faults.length) * Math.max(1, failoverMs / usualFailoverMs);
  return plan({ ...request, nemesis: faults.join(','), timeLimit: `${Math.ceil(seconds)}s` }).request;
}

/** The doubts that keep that run from proving the faults of the schedule. `own` are those that accepted findings left. */
export function doubtsOfProof(
  { record }: RunRecords,
  own: readonly Doubt[],
  schedule: Schedule,
  failed: Baseline,
): Doubt[] {
  const skipped = (record.skippedFaults ?? []).map(({ name, reason }) =>
    doubt('missed-fault', `fault '${name}' was skipped: ${reason}`),
  );
  const needed = ordersIn(schedule);
  const others = Object.keys(plan(schedule.request).system.admin ?? {}).filter((order) => !needed.includes(order));
  const isOtherAction = ({ subject }: Doubt): boolean =>
    others.some((order) => subject === actionSubject('admin', order));
  // Unlike the run that failed, this one has each of its faults.
  const open = beyond({ ...failed, absentFaults: [] }, own).filter((one) => !isOtherAction(one));
  return [...open, ...skipped];
}

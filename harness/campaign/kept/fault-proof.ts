/** A replay does not measure its faults. So a kept finding counts as fixed only if an ordinary run can still prove them. */
import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { splitFaults } from '../../../nemesis/fault-list.ts';
import { faultOfAction } from '../../diagnosis/fault-episodes.ts';
import { plan, type RunRequest } from '../../run/plan.ts';
import type { Schedule } from '../../schedule/schedule.ts';
import { unknownName } from '../../support/errors.ts';
import type { RunRecords } from '../replay/baseline.ts';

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
  const faults = [...new Set([...schedule.actions.map(faultOfAction), ...upgrade.map(faultNameIn)])].sort();
  const seconds = (baseSeconds + secondsPerFault * faults.length) * Math.max(1, failoverMs / usualFailoverMs);
  return plan({ ...request, nemesis: faults.join(','), timeLimit: `${Math.ceil(seconds)}s` }).request;
}

/** Why that run does not prove the faults of the schedule; undefined if it does. */
export function whyUnproven({ record, verdict }: RunRecords, schedule: Schedule): string | undefined {
  const [skipped] = record.skippedFaults ?? [];
  if (skipped !== undefined) return `fault '${skipped.name}' was skipped: ${skipped.reason}`;
  const actions = ordersIn(schedule).map((order) => `admin action ${order}`);
  const unmet = verdict.vacuity.find(
    ({ ok, kind, subject = '' }) =>
      !ok && (kind === 'fault-effect' || (kind === 'fault-action' && actions.includes(subject))),
  );
  const isMeasured = verdict.vacuity.some(({ kind }) => kind === 'fault-effect');
  return unmet?.what ?? (isMeasured ? undefined : verdict.why);
}

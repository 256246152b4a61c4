/** A replay that checks less than the run that failed says nothing about a fix. */
import { isDeepStrictEqual } from 'node:util';
import { progressChecker } from '../../run/verdict/witnesses.ts';
import type { Guarantees, Observations } from '../../store/observations.ts';
import type { RunRecord, VerdictRecord } from '../../store/run-record.ts';

export interface CheckedRun {
  readonly record: RunRecord;
  readonly verdict: VerdictRecord;
  /** Absent for a run of an earlier release. */
  readonly observations?: Observations | undefined;
}

const readsByStrength = ['eventual', 'sequential', 'linearizable'];
const strengthOf = ({ reads = 'linearizable' }: RunRecord): number => readsByStrength.indexOf(reads);

/** Describes each way in which `replay` checked less than `failed`. */
export function weakerChecks(replay: CheckedRun, failed: CheckedRun): string[] {
  const boundMs = failed.verdict.availability?.withinMs;
  const checkers = replay.verdict.findings.map(({ checker }) => checker);
  // Without a bound, this checker appears only when it fails.
  const violated = failed.verdict.findings.filter(
    ({ verdict, checker }) => verdict === 'violation' && checker !== progressChecker,
  );
  const now = replay.observations;
  const then = failed.observations;
  return [
    replay.record.isolation !== failed.record.isolation && 'the run that failed was checked at another level',
    strengthOf(replay.record) < strengthOf(failed.record) && `the system now has 'reads: ${replay.record.reads}'`,
    boundMs !== undefined &&
      (now?.guarantees.progress?.withinMs ?? Number.POSITIVE_INFINITY) > boundMs &&
      `the progress bound is no longer ${boundMs / 1000} s`,
    ...(now && then ? [...weakerGuarantees(now.guarantees, then.guarantees), ...poorerStatuses(now, then)] : []),
    ...violated.map(({ checker }) => !checkers.includes(checker) && `the check '${checker}' did not run`),
  ].filter((reason) => reason !== false);
}

function weakerGuarantees(now: Guarantees, then: Guarantees): string[] {
  const dropped = (['logErrors', 'invariants', 'operations'] as const).flatMap((field) =>
    (then[field] ?? []).filter((one) => !now[field]?.includes(one)).map((one) => `'${field}' no longer has '${one}'`),
  );
  const hasOtherNeeds = then.progress !== undefined && !isDeepStrictEqual(now.needs, then.needs);
  const hasOtherLimits = JSON.stringify(now.limits) !== JSON.stringify(then.limits);
  return [
    ...dropped,
    ...(hasOtherNeeds ? ["'progress.needs' has changed"] : []),
    ...(hasOtherLimits ? ['the limits have changed'] : []),
  ];
}

function poorerStatuses(now: Observations, then: Observations): string[] {
  const valuesOf = ({ statuses }: Observations, field: 'term' | 'applied' | 'digest' | 'group'): number =>
    new Set(statuses.flatMap((sample) => sample[field] ?? [])).size;
  // A replay that never became ready has its own reason.
  if (now.statuses.length === 0) return [];
  const dropped = (['term', 'applied', 'digest'] as const).filter(
    (field) => valuesOf(then, field) > 0 && valuesOf(now, field) === 0,
  );
  const isSplit = valuesOf(now, 'group') > Math.max(1, valuesOf(then, 'group'));
  return [
    ...dropped.map((field) => `the status no longer has '${field}'`),
    ...(isSplit ? ['the nodes are in more groups'] : []),
  ];
}

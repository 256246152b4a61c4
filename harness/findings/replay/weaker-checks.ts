/** A replay that checks less than the run that failed says nothing about a fix. */
import { isDeepStrictEqual } from 'node:util';
import type { Guarantees, Observations } from '../../store/observations.ts';
import { type Baseline, type RunRecords, statusIn } from './baseline.ts';

const readsByStrength = ['eventual', 'sequential', 'linearizable'];
const strengthOf = ({ reads = 'linearizable' }: Pick<Baseline, 'reads'>): number => readsByStrength.indexOf(reads);

/** Describes each way in which the replay checked less than the run that failed. */
export function weakerChecks({ record, verdict, observations }: RunRecords, failed: Baseline): string[] {
  const boundMs = failed.progressWithinMs;
  const checkers = verdict.findings.map(({ checker }) => checker);
  return [
    record.isolation !== failed.isolation && 'the run that failed was checked at another level',
    strengthOf(record) < strengthOf(failed) && `the system now has 'reads: ${record.reads}'`,
    boundMs !== undefined &&
      (observations?.guarantees.progress?.withinMs ?? Number.POSITIVE_INFINITY) > boundMs &&
      `the progress bound is no longer ${boundMs / 1000} s`,
    ...(observations && failed.guarantees ? weakerGuarantees(observations.guarantees, failed.guarantees) : []),
    ...(observations && failed.status ? poorerStatuses(observations, failed.status) : []),
    ...failed.checkers.map((checker) => !checkers.includes(checker) && `the check '${checker}' did not run`),
  ].filter((reason) => reason !== false);
}

function weakerGuarantees(now: Guarantees, then: NonNullable<Baseline['guarantees']>): string[] {
  const dropped = (['logErrors', 'invariants', 'operations'] as const).flatMap((field) =>
    (then[field] ?? []).filter((one) => !now[field]?.includes(one)).map((one) => `'${field}' no longer has '${one}'`),
  );
  const hasOtherNeeds = then.needs !== undefined && !isDeepStrictEqual(now.needs, then.needs);
  const hasOtherLimits = JSON.stringify(now.limits) !== JSON.stringify(then.limits);
  return [
    ...dropped,
    ...(hasOtherNeeds ? ["'progress.needs' has changed"] : []),
    ...(hasOtherLimits ? ['the limits have changed'] : []),
  ];
}

function poorerStatuses(observations: Observations, then: NonNullable<Baseline['status']>): string[] {
  // A replay that never became ready has its own reason.
  if (observations.statuses.length === 0) return [];
  const now = statusIn(observations);
  return [
    ...then.fields.filter((field) => !now.fields.includes(field)).map((field) => `the status no longer has '${field}'`),
    ...(now.groups > Math.max(1, then.groups) ? ['the nodes are in more groups'] : []),
  ];
}

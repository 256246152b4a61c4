/** Facts about a run that are shared by the terminal summary and the header of the report. */
import { fieldsOf } from '../../diagnosis/failures/fields.ts';
import type { CompanionResult, RunRecord, VerdictRecord } from '../../store/run-record.ts';
import { count, counted } from '../../support/format.ts';
import type { Counts } from './operations.ts';

/** `w=1`, `reads=local`. */
export const formatOptions = ({ options }: RunRecord): string[] =>
  Object.entries(options).map(([name, value]) => `${name}=${value}`);

/** `set, counter (pass); bank (violation)`. */
export function describeWorkloads(results: readonly Pick<CompanionResult, 'workload' | 'verdict'>[]): string {
  const verdicts = [...new Set(results.map(({ verdict }) => verdict))];
  const namesWith = (verdict: string): string[] =>
    results.flatMap((one) => (one.verdict === verdict ? one.workload : []));
  return verdicts.map((verdict) => `${namesWith(verdict).join(', ')} (${verdict})`).join('; ');
}

/** `272 of 1,262 operations succeeded`. */
export function describeSuccesses(counts: Counts): string {
  const all = Object.values(counts).flatMap((kinds) => Object.values(kinds));
  const succeeded = all.reduce((sum, { ok }) => sum + ok, 0);
  const total = all.reduce((sum, { failed, unknown }) => sum + failed + unknown, succeeded);
  return `${count(succeeded)} of ${counted(total, 'operation')} succeeded`;
}

/**
 * The checkers that had something to check. Verdicts may list `replicas agree` although no two replicas were compared.
 */
export const checkersOf = ({ findings }: VerdictRecord, run: RunRecord | undefined): string[] =>
  findings
    .map(({ checker }) => checker)
    .filter((checker) => checker !== 'replicas agree' || hasComparableReplicas(Object.values(run?.nodeInfo ?? {})));

/** Whether at least two nodes reported a digest of their state at the same position of the log. */
function hasComparableReplicas(statuses: readonly unknown[]): boolean {
  const positions = statuses
    .map(fieldsOf)
    .flatMap(({ applied, digest }) => (applied === undefined || digest === undefined ? [] : [applied]));
  return new Set(positions).size < positions.length;
}

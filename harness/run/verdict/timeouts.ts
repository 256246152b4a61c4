/** Names the request timeout where it explains missing coverage. */
import { isTimeout, withTimeoutHint } from '../../client/request-timeout.ts';
import type { CoverageCheck } from '../../store/conditions.ts';
import type { FrequentError, VerdictRecord } from '../../store/run-record.ts';
import { counted } from '../../support/format.ts';

export const timeoutFlag = (error = ''): Pick<CoverageCheck, 'timedOut'> =>
  isTimeout(error) ? { timedOut: true } : {};

export const namingTimeout = (
  { what, timedOut }: Pick<CoverageCheck, 'what' | 'timedOut'>,
  timeoutMs: number,
): string => (timedOut ? withTimeoutHint(what, timeoutMs) : what);

/** Adds the hint to the first unmet check that timeouts explain. `errors` has the most frequent first. */
export function checksNamingTimeout(
  checks: readonly CoverageCheck[],
  errors: readonly FrequentError[],
  timeoutMs: number,
): readonly CoverageCheck[] {
  const first = checks
    .filter(({ ok }) => !ok)
    .find((check) => check.timedOut ?? isTimeout(errors.find((error) => concerns(error, check))?.example ?? ''));
  return checks.map((check) =>
    check === first ? { ...check, what: withTimeoutHint(check.what, timeoutMs), timedOut: true } : check,
  );
}

const concerns = ({ f }: FrequentError, { kind, subject }: CoverageCheck): boolean =>
  (kind === 'enough-successes' || kind === 'success-share') && f === subject;

/** Without faults, timeouts may also explain why a checker could not decide. */
export function timeoutNotes(
  { verdict, coverage }: VerdictRecord,
  errors: readonly FrequentError[],
  { nemesis, timeoutMs }: { readonly nemesis: string; readonly timeoutMs: number },
): string[] {
  if (verdict !== 'undecided' || nemesis !== 'none' || coverage.some(({ ok, timedOut }) => !ok && timedOut)) return [];
  const count = errors.filter(({ example }) => isTimeout(example)).reduce((sum, error) => sum + error.count, 0);
  return count === 0 ? [] : [withTimeoutHint(`${counted(count, 'operation')} timed out`, timeoutMs)];
}

/** Names the request timeout where it explains missing evidence. */
import { isTimeout, timeoutSetting, withTimeoutHint } from '../../client/request-timeout.ts';
import type { CoverageCheck, FrequentError, VerdictRecord } from '../../store/run-record.ts';
import { counted } from '../../support/format.ts';
import type { RunPlan } from '../plan.ts';

/** Adds the hint if `text` ends with the error of operations that timed out. */
export const namingTimeout = (text: string, errors: readonly FrequentError[], timeoutMs: number): string =>
  errors.some(({ example }) => isTimeout(example) && text.endsWith(`: ${example}`))
    ? withTimeoutHint(text, timeoutMs)
    : text;

/** Adds the hint to the first unmet or weak check that timeouts explain. `errors` has the most frequent first. */
export function checksNamingTimeout(
  checks: readonly CoverageCheck[],
  errors: readonly FrequentError[],
  timeoutMs: number,
): readonly CoverageCheck[] {
  const isExplained = ({ name, ok, weak, what }: CoverageCheck): boolean => {
    if (ok && !weak) return false;
    const concerned = errors.find(({ f, outcome }) =>
      name === 'answers' ? outcome === 'unknown' : [`enough ${f}`, `most ${f}`, 'most requests'].includes(name),
    );
    return concerned === undefined ? namingTimeout(what, errors, timeoutMs) !== what : isTimeout(concerned.example);
  };
  // A stored check has the hint already.
  if (checks.some(({ what }) => what.includes(timeoutSetting))) return checks;
  const first = checks.find(isExplained);
  return checks.map((check) => (check === first ? { ...check, what: withTimeoutHint(check.what, timeoutMs) } : check));
}

/** Without faults, timeouts may also explain why a checker could not decide. */
export function timeoutNotes(
  { verdict, why }: VerdictRecord,
  errors: readonly FrequentError[],
  { nemesis, workload }: RunPlan,
): string[] {
  if (verdict !== 'undecided' || nemesis !== 'none' || why.includes(timeoutSetting)) return [];
  const count = errors.filter(({ example }) => isTimeout(example)).reduce((sum, error) => sum + error.count, 0);
  return count === 0 ? [] : [withTimeoutHint(`${counted(count, 'operation')} timed out`, workload.timeoutMs)];
}

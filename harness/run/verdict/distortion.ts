import type { Checker } from '../../../checkers/checker.ts';
import { undecided } from '../../../checkers/verdict.ts';

/** A violation is no proof if the harness may have caused it. See `RunningCluster.distortion`. */
export function excusing(checkers: readonly Checker[], distortion: string | undefined): readonly Checker[] {
  if (distortion === undefined) return checkers;
  return checkers.map((checker) => ({
    ...checker,
    check(history, limits) {
      const finding = checker.check(history, limits);
      if (finding.verdict.kind !== 'violation') return finding;
      return {
        checker: finding.checker,
        verdict: undecided(`${distortion}, which may explain: ${finding.verdict.why}`),
      };
    },
  }));
}

import { type Diagnosis, diagnosisRevision } from '../store/diagnosis.ts';
import type { Finding } from '../store/run-record.ts';
import { describeCaughtError } from '../support/terminal.ts';
import { genericKind } from './failures/generic.ts';
import { histogramOf } from './window.ts';

/**
 * Replaces a diagnosis whose explainer threw. It uses neither the history nor the details of a finding, because they may
 * have caused the error. Undefined if there is no violation.
 */
export function fallbackDiagnosis(
  findings: readonly Pick<Finding, 'checker' | 'verdict' | 'why'>[],
  endNs: number,
  error: unknown,
): Diagnosis | undefined {
  // Every violated checker is listed, so that an accepted finding cannot hide another bug.
  const [first, ...otherFailures] = findings
    .filter(({ verdict }) => verdict === 'violation')
    .map(({ checker, why }) => ({ checker, kind: genericKind(checker), headline: why }));
  if (first === undefined) return undefined;
  const window = { fromNs: 0, toNs: endNs };
  return {
    revision: diagnosisRevision,
    ...first,
    // Summaries of campaigns and kept findings show only the headline.
    headline: `${first.headline}; ${describeCaughtError('the explanation failed', error)}`,
    sentence: 'The checker proved the violation, so the verdict does not depend on the explanation.',
    isFallback: true,
    ...(otherFailures.length > 0 && { otherFailures }),
    story: [],
    operations: [],
    affected: { what: 'operations involved', count: 0, histogram: histogramOf([], window) },
    window,
  };
}

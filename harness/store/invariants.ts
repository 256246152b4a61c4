import type { InvariantSummary } from '../../checkers/properties/applications/invariants.ts';

/** Findings in their stored form, or the results of `faultline check`. */
type Checked = readonly { readonly checker: string; readonly own?: true; readonly details?: unknown }[];

/** The result of each invariant. Empty unless the run has invariants. */
export function invariantsIn(findings: Checked): readonly InvariantSummary[] {
  const { details } = findings.find(({ checker, own }) => checker === 'invariants' && !own) ?? {};
  const { invariants } = (details ?? {}) as { readonly invariants?: unknown };
  return Array.isArray(invariants) ? invariants.filter(isSummary) : [];
}

const isSummary = (given: Partial<InvariantSummary> | null): given is InvariantSummary =>
  typeof given?.name === 'string' &&
  typeof given.verdict === 'string' &&
  typeof given.checks === 'number' &&
  typeof given.errors === 'number';

import type { Checker } from '../../checker.ts';
import { withoutOptions } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import { canonical } from '../../history/tables/values.ts';
import { pass, undecided, violation } from '../../verdict.ts';
import { type Evaluation, evaluationsOf } from './invariants/evaluations.ts';

export { invariantProcess } from '../../history/named-events.ts';
export type { InvariantEvaluation } from './invariants/evaluations.ts';

const spec: PropertySpec = {
  name: 'invariants',
  writes: [],
  reads: [],
  others: 'ignored',
  summary: 'the invariants that a run evaluated hold',
  prefixClosed: true,
};

/** Decides from the recorded evaluations of an application's invariants. */
export const invariants = (...none: []): Checker => {
  const { operations, ...checker } = property(withoutOptions(spec, none), (history) => {
    const evaluations = evaluationsOf(history);
    const violated = evaluations.find(({ outcome }) => outcome === 'violated');
    if (violated !== undefined) return { verdict: violation(whyViolated(violated), []), details: {} };
    if (evaluations.length === 0) return { verdict: undecided('no invariant was evaluated'), details: {} };
    const reasons = [...Map.groupBy(evaluations, ({ name }) => name)].flatMap(([name, own]) => {
      const reason = whyUndecided(own);
      return reason === undefined ? [] : [`invariant "${name}" ${reason}`];
    });
    return { verdict: reasons.length === 0 ? pass : undecided(reasons.join('; ')), details: {} };
  });
  return checker;
};

function whyViolated({ name, rows = [], withinMs }: Evaluation): string {
  const what = withinMs === undefined ? 'was violated' : `did not hold within ${withinMs / 1000} s after recovery`;
  return `invariant "${name}" ${what}${rows.length === 0 ? '' : `: ${rows.slice(0, 3).map(canonical).join(', ')}`}`;
}

function whyUndecided(own: readonly Evaluation[]): string | undefined {
  const last = own.find(({ isMalformed }) => isMalformed) ?? own.at(-1)!;
  if (last.outcome === 'error') return `could not be evaluated: ${last.error ?? 'no reason was recorded'}`;
  if (last.phase !== 'final') return 'was not checked after recovery';
  return last.outcome === 'holds' ? undefined : 'did not hold yet when the run ended, before its deadline';
}

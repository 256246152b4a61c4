import type { Checker, Finding } from '../../checker.ts';
import type { History } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { pass, undecided, violation } from '../../verdict.ts';
import { type Evaluation, evaluationsOf } from './invariants/evaluations.ts';
import { relatedRequests } from './invariants/related-requests.ts';

export { invariantProcess } from '../../history/named-events.ts';
export type { InvariantEvaluation } from './invariants/evaluations.ts';

export const invariantsChecker = 'invariants';

/** The `invariants` of the finding's details have one for each invariant. */
export interface InvariantSummary {
  readonly name: string;
  readonly verdict: Finding['verdict']['kind'];
  /** The number of evaluations that had a result. */
  readonly checks: number;
  /** The number of evaluations that had none. */
  readonly errors: number;
  /** The reason of the verdict `undecided`. */
  readonly why?: string;
  readonly withinMs?: number;
  /** For a pass with a deadline: how long after the recovery it first held. */
  readonly afterMs?: number;
}

/**
 * Decides from the recorded evaluations of an application's invariants. The first violated one is the violation. A pass
 * requires that the last evaluation of every invariant held, in the final phase.
 */
export const invariants = (): Checker => ({
  name: invariantsChecker,
  traits: { summary: 'the invariants that a run evaluated hold', prefixClosed: true },
  check(history) {
    const evaluations = evaluationsOf(history);
    const summaries = Array.from(Map.groupBy(evaluations, ({ name }) => name).values(), summaryOf);
    const finding = { checker: invariantsChecker, details: { invariants: summaries } };
    const found = firstViolation(history, evaluations);
    if (found !== undefined) {
      const cited = found.requests.map(({ op }) => history.index(op));
      return { ...finding, verdict: violation(whyViolated(found.violated), cited) };
    }
    if (evaluations.length === 0) return { ...finding, verdict: undecided('no invariant was evaluated') };
    const reasons = summaries.flatMap(({ name, why }) => (why === undefined ? [] : [`invariant "${name}" ${why}`]));
    return { ...finding, verdict: reasons.length === 0 ? pass : undecided(reasons.join('; ')) };
  },
});

/** The first violated evaluation, the last one before it in which the invariant held, and the related requests. */
export function firstViolation(history: History, evaluations = evaluationsOf(history)) {
  const violated = evaluations.find(({ outcome }) => outcome === 'violated');
  if (violated === undefined) return undefined;
  const held = evaluations.findLast(
    ({ name, outcome, position }) => name === violated.name && outcome === 'holds' && position < violated.position,
  );
  return { violated, held, requests: relatedRequests(history, violated, held) };
}

/** `"no seat is sold twice" was violated` */
export const describeViolated = ({ name, withinMs }: Evaluation): string =>
  `"${name}" ${withinMs === undefined ? 'was violated' : `did not hold within ${withinMs / 1000} s after recovery`}`;

const maxQuotedRows = 3;
const maxRowLength = 120;

function whyViolated(violated: Evaluation): string {
  const { rows = [], count = rows.length } = violated;
  const quoted = rows.slice(0, maxQuotedRows).map(quote);
  const more = count > quoted.length ? ` and ${count - quoted.length} more` : '';
  return `invariant ${describeViolated(violated)}${quoted.length === 0 ? '' : `: ${quoted.join(', ')}${more}`}`;
}

function quote(row: Value): string {
  const text = JSON.stringify(row);
  return text.length <= maxRowLength ? text : `${text.slice(0, maxRowLength)}…`;
}

function summaryOf(own: readonly Evaluation[]): InvariantSummary {
  const { name, withinMs } = own.at(-1)!;
  const errors = own.filter(({ outcome }) => outcome === 'error').length;
  const counts = { checks: own.length - errors, errors, ...(withinMs !== undefined && { withinMs }) };
  if (own.some(({ outcome }) => outcome === 'violated')) return { name, verdict: 'violation', ...counts };
  const why = whyUndecided(own);
  if (why !== undefined) return { name, verdict: 'undecided', ...counts, why };
  const { afterMs } = own.find(({ outcome, phase }) => outcome === 'holds' && phase === 'final')!;
  return { name, verdict: 'pass', ...counts, ...(withinMs !== undefined && afterMs !== undefined && { afterMs }) };
}

function whyUndecided(own: readonly Evaluation[]): string | undefined {
  const last = own.find(({ isMalformed }) => isMalformed) ?? own.at(-1)!;
  if (last.outcome === 'error') return `could not be evaluated: ${last.error ?? 'no reason was recorded'}`;
  if (last.phase !== 'final') return 'was not checked after recovery';
  return last.outcome === 'holds' ? undefined : 'did not hold yet when the run ended, before its deadline';
}

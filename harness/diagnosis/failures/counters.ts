import type { Failure } from '../failure.ts';
import { buildFailure, earliest, firstOfEach, inFigures, ofObject } from './build-failure.ts';
import { Evidence } from './evidence.ts';
import { explanationOf } from './first-explanation.ts';
import { propertyFailure } from './properties.ts';
import { retriedFailure } from './retries.ts';
import { wrongTotal } from './totals.ts';

/** Explains a finding of `counter-bounds`, or of linearizability with the `counter` model. */
export function counterFailure(evidence: Evidence): Failure | undefined {
  const { finding, history } = evidence;
  const bounds = new Evidence(
    { ...finding, checker: 'counter-bounds', ...(isBounds(evidence) ? {} : { details: {} }) },
    history,
  );
  const wrong = [...bounds.affected('too-high'), ...bounds.affected('too-low')].sort((a, b) => a - b);
  const affected = firstOfEach(history, [...evidence.unexplained, ...wrong]);
  const culprit = earliest(history, affected);
  if (culprit === undefined) return undefined;
  const retried = retriedFailure(evidence, culprit, affected);
  if (retried !== undefined) return retried;
  const total = wrongTotal(history, culprit);
  return buildFailure(history, {
    kind: 'wrong counter',
    headline:
      affected.length === 1
        ? `Counter${ofObject(history, affected).replace(' of', '')} returned ${total?.text ?? 'a wrong total'}`
        : `${inFigures(affected.length)} counters returned wrong totals`,
    what: 'first wrong totals of counters',
    affected,
    culprit: total === undefined ? culprit : { op: culprit, answer: total.answer },
    causes: total?.additions ?? explanationOf(evidence, culprit)?.involved.slice(-5) ?? [],
    witnesses: [total?.baseline],
  });
}

/** Explains a wrong final read of an eventually consistent counter. */
export const finalTotalFailure = (evidence: Evidence): Failure | undefined =>
  propertyFailure(evidence, (op) => {
    const total = wrongTotal(evidence.history, op, { eventual: true });
    return total && { culprit: { op, answer: total.answer }, causes: total.additions };
  });

const isBounds = ({ finding }: Evidence): boolean => finding.checker === 'counter-bounds';

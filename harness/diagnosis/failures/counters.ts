import { counter } from '../../../checkers/models/counter.ts';
import type { AnyModel } from '../../../checkers/models/model.ts';
import type { Failure } from '../failure.ts';
import { buildFailure, firstOfEach, inFigures, ofObject } from './build-failure.ts';
import { Evidence } from './evidence.ts';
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
  const explained = evidence.explained().map(({ operation }) => operation);
  const keys = [...explained, ...wrong].map((op) => history.key[op]!);
  const retried = retriedFailure(evidence, counter as AnyModel, keys);
  if (retried !== undefined) return retried;
  const affected = firstOfEach(history, [...explained, ...wrong]);
  const named = new Set(evidence.cited);
  const culprit = affected.find((op) => named.has(op)) ?? affected[0];
  if (culprit === undefined) return undefined;
  const total = wrongTotal(history, culprit);
  return buildFailure(history, {
    kind: 'wrong counter',
    headline:
      affected.length === 1
        ? `Counter${ofObject(history, affected).replace(' of', '')} returned ${total?.text ?? 'a wrong total'}`
        : `${inFigures(affected.length)} counters returned wrong totals`,
    what: 'first wrong totals of counters',
    noun: 'totals',
    moment: 'returned',
    affected,
    culprit: total === undefined ? culprit : { op: culprit, answer: total.answer },
    causes: total?.additions ?? evidence.cited.filter((op) => op !== culprit).slice(-5),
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

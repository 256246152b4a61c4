import { scanOperations } from '../../../checkers/properties/listings/scans.ts';
import { describePage } from '../describe-scan.ts';
import { plainText } from '../describe-value.ts';
import type { Failure } from '../failure.ts';
import type { Evidence } from './evidence.ts';
import { propertyFailure } from './properties.ts';

/** Explains a finding of `listings` by the writes, and by the pages up to the wrong one. */
export function scanFailure(evidence: Evidence): Failure | undefined {
  const { history } = evidence;
  return propertyFailure(evidence, (culprit, operations, { name }, kind) => {
    const isPage = (op: number): boolean => scanOperations.includes(history.operation(op).f);
    const page = describePage(history.operation(culprit));
    const isSkipped = kind === 'missing' && typeof name === 'string' && page !== undefined;
    return {
      culprit: isSkipped ? { op: culprit, answer: `${page}; ${plainText(name)} was skipped` } : culprit,
      causes: operations.filter((op) => !isPage(op)),
      witnesses: operations.filter((op) => isPage(op) && op < culprit),
    };
  });
}

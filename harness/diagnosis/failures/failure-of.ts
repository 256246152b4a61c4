import type { History } from '../../../checkers/history/history.ts';
import type { CounterexampleStyle } from '../../../checkers/traits.ts';
import { transactionModels } from '../../../checkers/transactions/model.ts';
import type { Finding } from '../../store/run-record.ts';
import type { Failure } from '../failure.ts';
import { idempotencyFailure, jobQueueFailure } from './applications.ts';
import { counterFailure, finalTotalFailure } from './counters.ts';
import { Evidence } from './evidence.ts';
import { genericFailure } from './generic.ts';
import { lockFailure } from './locks.ts';
import { objectFailure } from './objects.ts';
import { propertyFailure } from './properties.ts';
import { linearizablePrefix } from './recheck.ts';
import { runCheckExplainers } from './run-checks.ts';
import { scanFailure } from './scans.ts';
import { gossipFailure, setFailure } from './sets.ts';
import { transactionFailure } from './transactions.ts';
import { watchFailure } from './watches.ts';

/**
 * Interprets a finding: what failed, all affected operations, and a counterexample. Undefined if the finding is not a
 * violation.
 *
 * Takes O(n log n) in the number of operations; part of that work is needed only if the finding does not list all
 * affected operations.
 */
export function failureOf(finding: Finding, history: History): Failure | undefined {
  if (finding.verdict !== 'violation') return undefined;
  if (finding.own) return genericFailure(new Evidence(finding, history));
  const witness = runCheckExplainers[finding.checker];
  if (witness !== undefined) return witness(finding, history);
  const evidence = new Evidence(finding, history);
  return explainerOf(evidence)(evidence) ?? genericFailure(evidence);
}

type Explainer = (evidence: Evidence) => Failure | undefined;

function explainerOf({ finding: { checker }, traits }: Evidence): Explainer {
  if (checker.startsWith(linearizablePrefix)) return objectFailure;
  if (transactionModels.some((model) => model === checker)) return transactionFailure;
  return traits.counterexample === undefined ? propertyFailure : explainers[traits.counterexample];
}

const explainers: Readonly<Record<CounterexampleStyle, Explainer>> = {
  counter: counterFailure,
  'final-total': finalTotalFailure,
  gossip: gossipFailure,
  job: jobQueueFailure,
  lock: lockFailure,
  request: idempotencyFailure,
  scan: scanFailure,
  set: setFailure,
  watch: watchFailure,
};

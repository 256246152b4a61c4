import type { History } from '../../../checkers/history/history.ts';
import type { Finding } from '../../store/run-record.ts';
import type { Failure } from '../failure.ts';
import { idempotencyFailure, jobQueueFailure } from './applications.ts';
import { counterFailure } from './counters.ts';
import { echoFailure } from './echo.ts';
import { eventualSetFailure } from './eventual-set.ts';
import { Evidence } from './evidence.ts';
import { genericFailure } from './generic.ts';
import { kafkaFailure } from './kafka.ts';
import { lockFailure } from './locks.ts';
import { objectFailure } from './objects.ts';
import { propertyFailure } from './properties.ts';
import { runCheckExplainers } from './run-checks.ts';
import { setFailure } from './sets.ts';
import { tokenFailure } from './tokens.ts';
import { transactionFailure } from './transactions.ts';
import { watchFailure } from './watches.ts';

/**
 * Interprets a finding: what failed, all affected operations, and a counterexample. Undefined if the finding is not a
 * violation.
 *
 * The finding may come from an older run on disk. Takes O(n log n) in the number of operations; part of that work is
 * needed only if the finding does not list all affected operations.
 */
export function failureOf(finding: Finding, history: History): Failure | undefined {
  if (finding.verdict !== 'violation') return undefined;
  const witness = runCheckExplainers[finding.checker];
  if (witness !== undefined) return witness(finding, history);
  const explain = (about?: number): Failure => {
    const evidence = new Evidence(finding, history, about);
    const explainer = explainers[finding.checker.replace(/ .*/, '')] ?? propertyFailure;
    return explainer(evidence) ?? genericFailure(evidence);
  };
  const counterexampleFor = (about: number): Failure['operations'] | undefined => {
    const { operations } = explain(about);
    return operations.some(({ operation }) => operation === about) ? operations : undefined;
  };
  return { ...explain(), counterexampleFor };
}

type Explainer = (evidence: Evidence) => Failure | undefined;

/** Keyed by the first word of the checker's name. */
const explainers: Readonly<Record<string, Explainer>> = {
  'set-full': setFailure,
  broadcast: setFailure,
  'eventual-set': eventualSetFailure,
  echo: echoFailure,
  linearizable: objectFailure,
  'counter-bounds': counterFailure,
  'definite-hold': lockFailure,
  'token-order': tokenFailure,
  fencing: tokenFailure,
  'lost-updates': tokenFailure,
  idempotency: idempotencyFailure,
  'job-queue': jobQueueFailure,
  kafka: kafkaFailure,
  watch: watchFailure,
  'list-append': transactionFailure,
  'rw-register': transactionFailure,
};

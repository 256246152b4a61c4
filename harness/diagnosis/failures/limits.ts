import { type History, OK } from '../../../checkers/history/history.ts';
import type { Finding } from '../../store/run-record.ts';
import type { Failure } from '../failure.ts';
import { buildFailure } from './build-failure.ts';

/** Explains a missed limit on Maelstrom's figures. The finding cites an operation only if availability was too low. */
export function limitFailure({ why, operations }: Finding, history: History): Failure {
  const affected =
    operations.length === 0 ? [] : [...history.outcome.keys()].filter((op) => history.outcome[op] !== OK);
  return buildFailure(history, {
    kind: 'limit missed',
    headline: why.replace(/^./, (first) => first.toUpperCase()),
    what: affected.length === 0 ? 'missed limits' : 'operations that did not succeed',
    noun: 'unsuccessful operations',
    moment: 'answered',
    affected,
    culprit: affected[0],
  });
}

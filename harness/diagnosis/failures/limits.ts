import { type History, OK } from '../../../checkers/history/history.ts';
import type { Finding } from '../../store/run-record.ts';
import type { Failure } from '../failure.ts';
import { buildFailure } from './build-failure.ts';
import { fieldsOf, recordsIn } from './fields.ts';

/** Explains a missed limit on Maelstrom's figures. Only a lack of availability affects particular operations. */
export function limitFailure({ why, details }: Finding, history: History): Failure {
  const isUnavailable = recordsIn(fieldsOf(details).missed).some(({ figure }) => figure === 'availability');
  const affected = isUnavailable ? [...history.outcome.keys()].filter((op) => history.outcome[op] !== OK) : [];
  return buildFailure(history, {
    kind: 'limit missed',
    headline: why.replace(/^./, (first) => first.toUpperCase()),
    what: affected.length === 0 ? 'missed limits' : 'operations that did not succeed',
    affected,
    culprit: affected[0],
  });
}

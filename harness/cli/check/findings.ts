import type { Finding as CheckerFinding } from '../../../checkers/checker.ts';
import type { History } from '../../../checkers/history/history.ts';
import { keyDetails } from '../../../checkers/linearizability/checker.ts';
import { isolationDetails } from '../../../checkers/transactions/checker.ts';
import { type Finding, findingRecord } from '../../store/run-record.ts';
import type { PropertyResult } from './check-file.ts';

/** Converts check results to the findings that a run's verdict stores. */
export const findingsOf = (results: readonly PropertyResult[], history: History): Finding[] =>
  results.map((result) => ({
    ...findingRecord({ checker: result.checker, verdict: result.verdict, ...detailsOf(result, history) }),
    ...(result.own && { own: result.own }),
  }));

/** Builds the same details as a run's checkers do, so that the report can render them. */
function detailsOf({ isolation, perKey, details }: PropertyResult, history: History): Pick<CheckerFinding, 'details'> {
  if (isolation !== undefined) return { details: isolationDetails(isolation, history) };
  if (perKey.length > 0) return { details: keyDetails(perKey) };
  return details === undefined ? {} : { details };
}

import { isDeepStrictEqual } from 'node:util';
import type { Finding as CheckerFinding } from '../../../checkers/checker.ts';
import type { History } from '../../../checkers/history/history.ts';
import { keyDetails } from '../../../checkers/linearizability/checker.ts';
import { isolationDetails } from '../../../checkers/transactions/checker.ts';
import { pass, undecided, type Verdict, violation } from '../../../checkers/verdict.ts';
import { fieldsOf } from '../../diagnosis/failures/fields.ts';
import { assertionsChecker } from '../../run/verdict/assertions.ts';
import { isWitness } from '../../run/verdict/finding-kinds.ts';
import { type Finding, findingRecord } from '../../store/run-record.ts';
import type { PropertyCheck } from './property-check.ts';
import type { PropertyResult } from './property-result.ts';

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

/** The verdict of a stored run, with a result for each finding about its nodes that has something to report. */
export function concludeRun(
  { verdictOf }: Extract<PropertyCheck, { kind: 'run' }>,
  ofWorkload: readonly PropertyResult[],
  history: History,
): { readonly verdict: Verdict; readonly results: readonly PropertyResult[] } {
  const { verdict, why, findings, coverage, notes } = verdictOf(history, findingsOf(ofWorkload, history));
  const isOfNodes = ({ checker, own }: Finding): boolean => !own && isWitness(checker);
  // The run's circumstances may have excused a violation.
  const judged = findings
    .filter((finding) => !isOfNodes(finding))
    .map((finding, at) => {
      const own = ofWorkload[at];
      return own !== undefined && isSameVerdict(own, finding) ? own : resultOf(finding);
    });
  const ofNodes = findings
    .filter(isOfNodes)
    .filter((one) => one.verdict !== 'pass' || one.checker === assertionsChecker || 'notes' in fieldsOf(one.details));
  const unmet = coverage.find(({ ok }) => !ok);
  const ofCoverage: Finding = {
    checker: 'run evidence',
    verdict: unmet === undefined ? 'pass' : 'undecided',
    why: unmet?.what ?? '',
    operations: [],
    details: { notes },
  };
  const operations = findings.find((finding) => finding.verdict === 'violation')?.operations ?? [];
  return {
    verdict: verdictIn({ verdict, why, operations }),
    results: [...judged, ...[...ofNodes, ofCoverage].map(resultOf)],
  };
}

const isSameVerdict = ({ checker, verdict }: PropertyResult, finding: Finding): boolean =>
  isDeepStrictEqual(verdictIn(findingRecord({ checker, verdict })), verdictIn(finding));

const resultOf = ({ checker, details, ...finding }: Finding): PropertyResult => ({
  checker,
  procedure: checker,
  verdict: verdictIn(finding),
  perKey: [],
  details: fieldsOf(details),
});

function verdictIn({ verdict, why, operations }: Pick<Finding, 'verdict' | 'why' | 'operations'>): Verdict {
  if (verdict === 'pass') return pass;
  return verdict === 'violation' ? violation(why, operations) : undecided(why);
}

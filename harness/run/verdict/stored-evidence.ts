import type { Checker } from '../../../checkers/checker.ts';
import type { History } from '../../../checkers/history/history.ts';
import { pass, undecided, type Verdict, violation } from '../../../checkers/verdict.ts';
import { fieldsOf } from '../../diagnosis/failures/fields.ts';
import type { Finding, RunRecord, VerdictRecord } from '../../store/run-record.ts';
import type { Workload } from '../../workloads/workload.ts';
import { assertionsChecker } from './assertions.ts';
import { isWitness, missingCoverage } from './check-run.ts';
import { claimsOf } from './claimed-faults.ts';
import { coverageChecks, mayFailIn, replayCheck, vulnerablePartOf } from './coverage.ts';
import { failedFinalOperations } from './final-operations.ts';
import { requestCoverage } from './request-coverage.ts';
import { checksNamingTimeout } from './timeouts.ts';

/** The stored records of a run, and its workload. */
export interface StoredEvidence {
  readonly run: RunRecord;
  /** Undefined for a run that never got one. */
  readonly verdict: VerdictRecord | undefined;
  readonly workload: Workload;
}

/**
 * Checkers for the parts of a stored run's verdict that the workload's checkers do not cover: coverage, which is
 * recomputed, and the harness's observations of the nodes, which are taken from the stored verdict.
 */
export function storedEvidence(stored: StoredEvidence): Checker[] {
  const seen = (stored.verdict?.findings ?? []).filter(
    ({ checker, verdict }) => isWitness(checker) && (verdict !== 'pass' || checker === assertionsChecker),
  );
  return [
    ...seen.map((finding): Checker => ({ name: finding.checker, check: () => storedFinding(finding) })),
    {
      name: 'run evidence',
      check: (history) => ({ checker: 'run evidence', verdict: coverageVerdict(stored, history) }),
    },
  ];
}

const storedFinding = ({ checker, verdict, why, operations, details }: Finding) => ({
  checker,
  ...(details !== undefined && { details: fieldsOf(details) }),
  verdict: verdict === 'violation' ? violation(why, operations) : verdict === 'pass' ? pass : undecided(why),
});

function coverageVerdict({ run, verdict, workload }: StoredEvidence, history: History): Verdict {
  const missing = (name: string): string | undefined =>
    verdict?.vacuity.find((check) => check.name === name && !check.ok)?.what;
  const unfinished = verdict === undefined ? 'the run has no verdict: it is still running, or was killed' : undefined;
  const checks = coverageChecks({
    ...claimsOf(run, history.named, Number.POSITIVE_INFINITY),
    history,
    // A system may not implement an optional operation, in which case no client invoked it.
    operations: workload.operations.filter((f) => !workload.optional?.includes(f) || history.names.find(f) >= 0),
    mayFail: mayFailIn(workload),
    servedBy: vulnerablePartOf(run),
    availability: verdict?.availability,
    minCounts: run.minCounts,
    missedReplay: missing(replayCheck),
    notReady: missing('ready'),
    notRecovered: missing('recovered'),
    unrecognisedResponses: missing('understood'),
    interrupted: unfinished ?? missing('completed'),
  });
  // Only the run knew how busy the machine was.
  checks.push(...(verdict?.vacuity.filter(({ cause }) => cause === 'busy') ?? []));
  // Only the run knew the names of the requests.
  if (workload.object === 'request')
    checks.push(
      ...(verdict?.vacuity.filter(({ name }) => name.startsWith('enough ')) ?? []),
      ...requestCoverage(history, []),
    );
  const { requestTimeoutMs = workload.timeoutMs } = run;
  const explained = checksNamingTimeout(checks, verdict?.errors ?? [], requestTimeoutMs);
  const why = missingCoverage(explained) ?? failedFinalOperations(history, workload);
  return why === undefined ? pass : undecided(why);
}

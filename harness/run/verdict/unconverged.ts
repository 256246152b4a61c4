/** Weak reads promise no time to converge. Without a bound, final reads that still differ may only be too early. */

import { judge } from '../../../checkers/checker.ts';
import { byKey } from '../../../checkers/framework/keyed.ts';
import { FAILED, type History, OK } from '../../../checkers/history/history.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { canonical } from '../../../checkers/history/tables/values.ts';
import { incidentIn } from '../../store/observations.ts';
import { type Finding, findingRecord } from '../../store/run-record.ts';
import { convergenceMs } from '../../workloads/lost-keys.ts';
import { hasWeakChecks } from '../../workloads/weak-reads.ts';
import { excusing } from './conclude.ts';
import { mayNeedOperator } from './incident-checks.ts';
import { type RecordedRun, whyNotRecovered } from './recorded-run.ts';

const cause = `the replicas still differed after ${convergenceMs / 1000} s or were not all read, and no 'progress.within' says how soon they must converge`;

/** The checkers have already decided on the whole history, so a budget of clock reads suffices for a part of it. */
const maxClockReads = 60_000;

/** Excuses the violations that rely on a final read that another node does not confirm. */
export function unlessUnconverged(recordedRun: RecordedRun, findings: readonly Finding[]): readonly Finding[] {
  const { history, run, observations, workload } = recordedRun;
  if (!hasWeakChecks(workload, run.reads) || observations.guarantees.progress !== undefined) return findings;
  const reads = disputedReads(history);
  const finals = new Set([...reads].filter((op) => history.phase(op) === 'final').map((op) => history.index(op)));
  const disputed = findings.filter(({ operations }) => operations.some((index) => finals.has(index)));
  // A checker reports only its first violation, so one key could excuse all others.
  const proven = new Map(disputed.map((finding) => [finding, violationWithout(reads, finding, recordedRun)]));
  // These keys then have a doubt of their own. The replicas of a cluster that has not recovered had no chance to converge.
  if (
    incidentIn(observations, 'unconverged') ??
    whyNotRecovered(observations) ??
    (mayNeedOperator(observations) && lacksFinalReads(history))
  )
    return findings.flatMap((finding) => (proven.has(finding) ? (proven.get(finding) ?? []) : finding));
  return [
    ...findings.flatMap(
      (finding) => proven.get(finding) ?? (proven.has(finding) ? excusing(cause, [finding]) : finding),
    ),
    ...excusing(
      cause,
      disputed.filter((finding) => proven.get(finding) !== undefined),
    ),
  ];
}

const lacksFinalReads = (history: History): boolean =>
  history.outcome.some((outcome, op) => outcome !== OK && history.phase(op) === 'final');

function violationWithout(
  reads: ReadonlySet<number>,
  finding: Finding,
  { history, workload }: RecordedRun,
): Finding | undefined {
  const outcome = history.outcome.map((own, op) => (reads.has(op) ? FAILED : own));
  const rest: History = Object.create(history, { outcome: { value: outcome } });
  let clockReads = 0;
  const limits = { timeMs: maxClockReads, memoryBytes: 2 * 2 ** 30, now: () => clockReads++ };
  const checkers = workload.checkers().filter(({ name }) => name === finding.checker);
  return judge(checkers, rest, limits)
    .map(findingRecord)
    .find(({ verdict }) => verdict === 'violation');
}

/** The successful reads of each key whose final reads differ, or are missing on some node. */
function disputedReads(history: History): Set<number> {
  const names = ['read', 'get'].map((name) => history.names.find(name));
  const isFinal = (op: number): boolean => history.phase(op) === 'final';
  const readsByKey = [...byKey(history)].map(({ operations }) =>
    [...operations].filter((op) => names.some((f) => f === history.f[op])),
  );
  const nodes = new Set(
    readsByKey
      .flat()
      .filter(isFinal)
      .map((op) => history.node(op)),
  );
  const disputed = readsByKey.flatMap((attempts) => {
    const reads = attempts.filter((op) => history.outcome[op] === OK);
    const finals = reads.filter(isFinal);
    const states = new Set(finals.map((op) => stateOf(history.operation(op).output ?? null)));
    // Reads are counted, because several nodes may redirect theirs to the same one.
    return states.size > 1 || finals.length < nodes.size ? reads : [];
  });
  return new Set(disputed);
}

/** The elements of a set can come in any order. */
export const stateOf = (read: Value): string =>
  Array.isArray(read) ? `[${read.map(canonical).sort().join()}]` : canonical(read);

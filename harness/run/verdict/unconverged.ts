/** Weak reads promise no time to converge. Without a bound, final reads that still differ may only be too early. */
import { byKey } from '../../../checkers/framework/keyed.ts';
import { type History, OK } from '../../../checkers/history/history.ts';
import { canonical } from '../../../checkers/history/tables/values.ts';
import type { Finding } from '../../store/run-record.ts';
import { convergenceMs } from '../../workloads/lost-keys.ts';
import { hasWeakChecks } from '../../workloads/weak-reads.ts';
import { excusing } from './conclude.ts';
import type { RecordedRun } from './recorded-run.ts';

const cause = `the replicas still differed after ${convergenceMs / 1000} s or were not all read, and no 'progress.within' says how soon they must converge`;

/** Excuses the violations that rely on a final read that another node does not confirm. */
export function unlessUnconverged(recordedRun: RecordedRun, findings: readonly Finding[]): readonly Finding[] {
  const { history, run, observations, workload } = recordedRun;
  if (!hasWeakChecks(workload, run.reads) || observations.guarantees.progress !== undefined) return findings;
  const disputed = disputedFinalReads(history);
  return findings.flatMap((finding) =>
    finding.operations.some((index) => disputed.has(index)) ? excusing(cause, [finding]) : finding,
  );
}

/** The event indexes of the final reads of each key for which they differ, or are missing on some node. */
function disputedFinalReads(history: History): Set<number> {
  const reads = ['read', 'get'].map((name) => history.names.find(name));
  const isFinalRead = (op: number): boolean => reads.some((f) => f === history.f[op]) && history.phase(op) === 'final';
  const attemptsByKey = [...byKey(history)].map(({ operations }) => [...operations].filter(isFinalRead));
  const nodes = new Set(attemptsByKey.flat().map((op) => history.node(op)));
  const disputed = attemptsByKey.flatMap((attempts) => {
    const finals = attempts.filter((op) => history.outcome[op] === OK);
    const states = new Set(finals.map((op) => stateReadBy(history, op)));
    // Reads are counted, because several nodes may redirect theirs to the same one.
    return states.size > 1 || finals.length < nodes.size ? finals : [];
  });
  return new Set(disputed.map((op) => history.index(op)));
}

/** The elements of a set can come in any order. */
function stateReadBy(history: History, op: number): string {
  const { output = null } = history.operation(op);
  return Array.isArray(output) ? `[${output.map(canonical).sort().join()}]` : canonical(output);
}

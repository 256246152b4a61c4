/** The workload's checkers assume one cluster that starts empty and grants the leases that it is asked for. */
import { resultOf } from '../../../checkers/properties/locks/lock-operations.ts';
import { incidentIn } from '../../store/observations.ts';
import type { Finding } from '../../store/run-record.ts';
import { counted, seconds } from '../../support/format.ts';
import { nsPerSecond } from '../../support/time.ts';
import { timestampReason } from '../../workloads/convergent-writes.ts';
import { type Grant, maxLengthNs, shortenedLeases } from '../../workloads/grants.ts';
import { hasPrefix, longPrefix } from '../../workloads/lease-moves.ts';
import { excusing } from './conclude.ts';
import { violationWithout } from './disputed-keys.ts';
import { hasActionIn, type RecordedRun, timedActions } from './recorded-run.ts';

interface BrokenAssumption {
  readonly cause: string;
  /** The parts of the history that do not need the assumption, each by the operations that it leaves out. */
  readonly parts: readonly ((op: number) => boolean)[];
}

/** If the run has seen an assumption broken, a violation stays only if a part that does not need it shows one too. */
export function unlessAssumed(run: RecordedRun, findings: readonly Finding[]): Finding[] {
  const recheck = ({ cause, parts }: BrokenAssumption, finding: Finding): Finding | Finding[] => {
    if (finding.verdict !== 'violation') return finding;
    for (const has of parts) {
      const proof = violationWithout({ has }, finding, run);
      if (proof !== undefined) return { ...proof, ...(finding.own && { own: true }) };
    }
    return excusing(cause, [finding]);
  };
  if (findings.every(({ verdict }) => verdict !== 'violation')) return [...findings];
  return [cappedLeases, separateCopies, oldData, wrongClocks]
    .flatMap((find) => find(run) ?? [])
    .reduce((rest, broken) => rest.flatMap((finding) => recheck(broken, finding)), [...findings]);
}

function oldData({ observations }: RecordedRun): BrokenAssumption | undefined {
  const incident = incidentIn(observations, 'old-data');
  return incident && { cause: incident.what, parts: [] };
}

/** Only the reads of the load prove that one write followed another, so the rest of the history needs no clock. */
function wrongClocks(recordedRun: RecordedRun): BrokenAssumption | undefined {
  const { history, run } = recordedRun;
  if (run.writes !== 'convergent') return undefined;
  if (!timedActions(recordedRun).some(({ kind }) => kind === 'step-clock' || kind === 'bend-clocks')) return undefined;
  return {
    cause: `a clock was wrong, and ${timestampReason}`,
    parts: [(op) => history.operation(op).f === 'read' && history.phase(op) !== 'final'],
  };
}

/** Copies of a standalone server disagree, although each is correct. The operations of one node must still be right. */
function separateCopies({ history, run, observations }: RecordedRun): BrokenAssumption | undefined {
  if (incidentIn(observations, 'separate-copies') === undefined) return undefined;
  return {
    cause: `the ${run.nodes.length} nodes never connected to each other (for a single server, set nodes: 1)`,
    parts: run.nodes.map((node) => (op) => (history.node(op) ?? node) !== node),
  };
}

/** A service that ends long leases early even without a fault may have an undeclared cap. During a fault, it lost them. */
function cappedLeases(run: RecordedRun): BrokenAssumption | undefined {
  const { history, observations } = run;
  if (!observations.guarantees.mayCapLeases) return undefined;
  const capped = shortenedLeases(history).filter((grant) => !endedInFault(run, grant));
  if (capped.length === 0) return undefined;
  const capNs = Math.min(...capped.map((grant) => maxLengthNs(history, grant)));
  const remedy = `if the service caps its leases, declare that, as in leases: { max: ${Math.max(1, Math.floor(capNs / nsPerSecond))}s }`;
  return {
    cause: `${counted(capped.length, 'long lease')} ended early without a fault, one within ${seconds(capNs)} (${remedy})`,
    parts: [(op) => hasPrefix(history.operation(op).key, longPrefix)],
  };
}

/** Whether a fault was active between the last proof that the lease lasted and the next grant. */
function endedInFault(run: RecordedRun, { acquire, rivals, successor = acquire }: Grant): boolean {
  const { history } = run;
  const refusal = rivals.findLast((op) => resultOf(history, op) === false && history.precedes(op, successor));
  const fromNs = history.operation(refusal ?? acquire).invokedNs;
  return hasActionIn(run, { fromNs, toNs: history.operation(successor).completedNs });
}

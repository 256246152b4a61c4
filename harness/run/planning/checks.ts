/** Fits the checks of a workload to what the request and the system promise. */
import type { Isolation } from '../../../checkers/transactions/isolation.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { servingRole } from '../../../system-under-test/contract/topology.ts';
import type { RunPlan, RunRequest } from '../../config/request.ts';
import { UsageError } from '../../support/errors.ts';
import { workloadNamed } from '../../workloads/catalogue.ts';
import { atWrites } from '../../workloads/convergent-writes.ts';
import { isolationOf, levelNamed } from '../../workloads/isolation.ts';
import { workloadsIn } from '../../workloads/sharing.ts';
import { atReads, whyUnsuitable } from '../../workloads/weak-reads.ts';
import type { Workload } from '../../workloads/workload.ts';

/** The workload with the system's request timeout, and the checkers for its reads and writes. @throws UsageError */
export function withGuaranteesOf(system: System, options: RunPlan['options'], workload: Workload): Workload {
  const { requestTimeoutMs, reads, writes, health } = system;
  const why = whyUnsuitable(workload, system);
  if (why !== undefined) throw new UsageError(why);
  const boundMs = health.progress?.withinMs?.(options);
  // Fast clocks do not speed up the copying of data, so replicas get their whole time before the final reads.
  const withReads = atReads(workload, reads, boundMs && boundMs * (system.speed ?? 1));
  const promised = atWrites(withReads, writes, servingRole(system.topology));
  return requestTimeoutMs === undefined ? promised : { ...promised, timeoutMs: requestTimeoutMs };
}

/** A level that the system declares replaces the default, but not a weaker level that a workload chose. @throws UsageError */
export function isolationFor(
  request: Pick<RunRequest, 'workload' | 'isolation'>,
  system: System,
  workload: Workload,
): Isolation | undefined {
  const { isolation } = request;
  const isForOthers =
    isolation !== undefined &&
    isolationOf(workload) === undefined &&
    workloadsIn(request.workload).slice(1).some(checksLevel);
  if (isForOthers) return undefined;
  if (isolation !== undefined) return levelNamed(isolation);
  if (system.isolation === undefined) return undefined;
  const declared = levelNamed(system.isolation, `isolation level of system '${system.name}'`);
  return isolationOf(workload) === 'strict-serializable' ? declared : undefined;
}

const checksLevel = (name: string): boolean => isolationOf(workloadNamed(name)) !== undefined;

/** For a list of runs with several workloads: `isolation` for those that check a level, and nothing for the others. */
export function isolationWhereChecked(workload: string, isolation: string | undefined): Pick<RunRequest, 'isolation'> {
  if (isolation === undefined) return {};
  levelNamed(isolation);
  return workloadsIn(workload).some(checksLevel) ? { isolation } : {};
}

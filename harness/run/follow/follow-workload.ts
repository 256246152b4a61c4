import { Follower, type FollowOptions } from '../../../checkers/follow/follower.ts';
import { isPrefixClosed } from '../../../checkers/follow/unit.ts';
import type { ReadGuarantee } from '../../../system-under-test/contract/system.ts';
import { workloads } from '../../workloads/catalogue.ts';
import { atIsolation } from '../../workloads/isolation.ts';
import { atReads } from '../../workloads/weak-reads.ts';
import type { Workload } from '../../workloads/workload.ts';

/**
 * Creates a follower for a run of this workload, or returns undefined if its checkers need the whole history. All
 * checkers of built-in workloads can follow. For user-defined workloads, only checkers whose violations are permanent
 * are used.
 */
export function followerOfRun(
  workload: Workload,
  options: FollowOptions = {},
  isolation?: string,
  reads?: ReadGuarantee,
): Follower | undefined {
  // With weak reads, only the final reads show a lost write.
  if (atReads(workload, reads) !== workload) return undefined;
  const isBuiltIn = workloads.includes(workload);
  const all = atIsolation(workload, isolation).checkers();
  const checkers = isBuiltIn ? all : all.filter(isPrefixClosed);
  return checkers.length === 0 ? undefined : new Follower(checkers, { ...options, mayHang: !isBuiltIn });
}

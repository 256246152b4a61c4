import type { NodeName } from '../cluster.ts';
import type { Goal } from '../fault.ts';
import type { FaultSettings } from './kind.ts';
import { severalGroups } from './targets.ts';

/** Longer than the slowest supported failover, which is a minute, with a second round of its election. */
export const maxFailoverMs = 150_000;

/** The goal of a fault that deposes the first of its nodes. Undefined if the system promises no failover. */
export function succession({
  promisesFailover,
}: Pick<FaultSettings, 'promisesFailover'>): Goal<{ readonly nodes: readonly NodeName[] }> | undefined {
  if (!promisesFailover) return undefined;
  return {
    async isReached({ cluster }, { nodes: [deposed] }) {
      const ofAll = await cluster.leader().catch(() => undefined);
      const own = severalGroups(cluster).find(
        ({ nodes, hasHadLeader }) => hasHadLeader && nodes.length > 1 && nodes.some((node) => node === deposed),
      );
      const leader = own === undefined ? ofAll : own.leader;
      return leader !== undefined && leader !== deposed;
    },
    maxWaitMs: maxFailoverMs,
    // Clients must give up on the old leader, and write at the new one.
    thenMs: 1500,
    miss: { what: 'no successor was elected', remedy: withoutFailoverRemedy },
  };
}

export const withoutFailoverRemedy =
  "raise the time limit or the speed; if the system never replaces its leader, set 'progress.needs' to leader";

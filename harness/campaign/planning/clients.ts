/** How many clients a run of the search has, and how many operations they send. Pure. */

import { workloadNamed } from '../../workloads/catalogue.ts';
import type { Matrix } from './campaign-file.ts';

const basicRate = 75;
export const manyKeys = 'keyspace';
/** A dozen scripts for leases run at once, some with three clients, and on slow links each request takes long. */
const leaseClients = 32;

/**
 * Requests hang during a failover, and a new leader gets none unless clients are still idle by then. So the basic workloads
 * have enough clients for one second without any response.
 */
export function loadOf(workload: string, nodes: number, given?: number): Pick<Matrix, 'concurrency' | 'rate'> {
  const { traits, leaseMs, clients, isOwn } = workloadNamed(workload);
  if ((traits?.isBasic || workload === manyKeys) && nodes >= 3) {
    const rate = given ?? (workload === manyKeys ? 2 * basicRate : basicRate);
    return { concurrency: String(Math.min(basicRate, Math.max(2 * nodes, Math.ceil(rate)))), rate };
  }
  if (leaseMs !== undefined && !isOwn) return { concurrency: String(leaseClients), rate: 100 };
  return { concurrency: clients === 'processes' ? '4' : '6n', rate: 100 };
}

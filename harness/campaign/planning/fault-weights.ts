/** How often a search should draw each fault, from the structure that a system and a workload declare. Pure. */

import { faultKindNamed } from '../../../nemesis/faults/catalogue.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { isStatelessOnDatabase } from '../../config/fault-settings.ts';
import { workloadNamed } from '../../workloads/catalogue.ts';

const usual = 1;
const rare = 0.2;
const inEveryWalk = Infinity;

/** `fault` is a name without a variant. Whether the fault is allowed at all is up to `exclusionOf`. */
export function faultWeight(system: System, workload: string, fault: string): number {
  const kind = faultKindNamed(fault);
  const { leaseMs, operations } = workloadNamed(workload);
  // A paused client matters only to a resource that can reject it. Its process costs CPU time.
  if (kind?.needs === 'clientProcesses') return operations.includes('fenced-write') ? inEveryWalk : rare;
  // Only a slow link lets a lease end between two steps of one request.
  if (leaseMs !== undefined && kind?.needs === 'linkQualities') return inEveryWalk;
  if (!isStatelessOnDatabase(system)) return usual;
  // The servers' bugs are between their queries. A fault of the disk mostly tests the database.
  if (kind?.needs === 'linkQualities' || fault === 'pause') return inEveryWalk;
  if (fault === 'lost-reply') return 2 * usual;
  return kind?.traces === 'storage' ? rare : usual;
}

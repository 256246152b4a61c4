import type { Generator } from '../../workloads/generator/generator.ts';
import { withNewClients } from '../../workloads/generator/new-clients.ts';
import type { Workload } from '../../workloads/workload.ts';

/**
 * Wraps the generator of a later phase. Workloads with leases get new clients, because the old ones may still hold a
 * lock.
 */
export const forLaterPhase = ({ leaseMs }: Workload, generator: Generator): Generator =>
  leaseMs === undefined ? generator : withNewClients(generator);

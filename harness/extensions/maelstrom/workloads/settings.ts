import type { Workload } from '../../../workloads/workload.ts';

/** Settings shared by Maelstrom's workloads. */
export const maelstromDefaults = {
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 5000,
} as const satisfies Partial<Workload>;

import { finalReads } from './final-reads.ts';
import { conflictingTransactions } from './situations/overlaps.ts';
import type { Workload } from './workload.ts';

/** Settings shared by the workloads of multi-key transactions. */
export const transactional = {
  operations: ['txn'],
  situations: [conflictingTransactions],
  clients: 'in-process',
  sessions: true,
  attempts: 2,
  timeoutMs: 1000,
  final: (nodes, keys) => finalReads(nodes, keys, (key) => ({ f: 'txn', value: [['r', key, null]] })),
} as const satisfies Partial<Workload>;

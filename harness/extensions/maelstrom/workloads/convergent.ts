import { finalReads } from '../../../workloads/final-reads.ts';
import type { Workload } from '../../../workloads/workload.ts';
import type { MaelstromSettings } from '../settings.ts';
import { maelstromDefaults } from './settings.ts';

/** Settings of the workloads with one eventually consistent object: after a rest, every node is read. */
export const convergent = ({ restMs }: MaelstromSettings) =>
  ({
    ...maelstromDefaults,
    settleMs: restMs,
    final: (nodes) => finalReads(nodes, [null], () => ({ f: 'read' })),
  }) satisfies Partial<Workload>;

import { uniqueIds } from '../../checkers/properties/counters/unique-ids.ts';
import { each, insist } from './generator/combinators.ts';
import { concurrent } from './situations/overlaps.ts';
import type { Workload } from './workload.ts';

export const uniqueIdsWorkload: Workload = {
  name: 'unique-ids',
  summary: 'request ids from every node; none is issued twice',
  operations: ['generate'],
  situations: [concurrent('concurrent requests for ids', ['generate'])],
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  load: () => each(() => ({ f: 'generate' })),
  final: (nodes) =>
    insist(
      nodes.map((node) => ({ f: 'generate', node })),
      { attempts: 20, restMs: 100 },
    ),
  checkers: () => [uniqueIds()],
};

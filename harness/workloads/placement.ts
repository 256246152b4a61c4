import { placement as placed } from '../../checkers/properties/applications/placement.ts';
import { integer } from '../support/random.ts';
import { finalReads } from './final-reads.ts';
import { each } from './generator/combinators.ts';
import type { Workload } from './workload.ts';

/** The same keys are looked up repeatedly, to reveal which of them move. */
const keys = 200;

export const placement: Workload = {
  name: 'placement',
  summary: 'look up key placement; one placement per epoch, replicas on distinct nodes, balanced, no needless moves',
  operations: ['lookup'],
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1000,
  load: (series = '') => each((_worker, { random }) => ({ f: 'lookup', key: `k${series}${integer(random, 0, keys)}` })),
  final: (nodes, used) => finalReads(nodes, used, (key) => ({ f: 'lookup', key })),
  checkers: () => [placed()],
};

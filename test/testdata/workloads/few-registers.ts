import { linearizable } from '../../../checkers/index.ts';
import { finalReads } from '../../../harness/workloads/final-reads.ts';
import { each } from '../../../harness/workloads/generator/combinators.ts';
import type { WorkloadDefinition } from '../../../harness/workloads/workload-file.ts';

/** Clients write their own number to one of a few registers, or read it. */
export default {
  name: 'few-registers',
  operations: ['read', 'write', 'swap'],
  optional: ['swap'],
  load: (series = '') => {
    let written = 0;
    return each((_, { random }) => {
      const key = `${series}k${Math.floor(written / 50)}`;
      const dice = random();
      if (dice < 0.5) return { f: 'read', key };
      return { f: dice < 0.9 ? 'write' : 'swap', key, value: ++written };
    });
  },
  final: (nodes, keys) => finalReads(nodes, keys),
  checkers: () => [linearizable('register')],
} satisfies WorkloadDefinition;

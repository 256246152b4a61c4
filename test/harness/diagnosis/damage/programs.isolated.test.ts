import { test } from 'vitest';
import { maelstromSystemName } from '../../../../harness/extensions/maelstrom/settings.ts';
import { maelstromWorkloads } from '../../../../harness/extensions/maelstrom/workloads/catalogue.ts';
import type { RunRequest } from '../../../../harness/run/plan.ts';
import { simulate } from '../../environments/simulation.ts';
import { explainDamaged } from './explain-damaged.ts';

const txn = { system: maelstromSystemName('test/testdata/maelstrom/txn.mjs', ['arrival-order']), nodes: 1 };

const requests: Readonly<Record<string, Partial<RunRequest>>> = {
  watch: { system: 'examples/change-feed/change-feed.yaml', nodes: 1, options: { 'slow-readers': 'off' } },
  requests: { system: 'test/harness/extensions/simulation/simulator/runtime/shop/shop.yaml', options: {} },
  broadcast: { system: maelstromSystemName('examples/maelstrom/broadcast.mjs', []) },
  kafka: { system: maelstromSystemName('test/testdata/maelstrom/kafka.mjs', ['correct']) },
  'txn-list-append': txn,
  'txn-rw-register': txn,
};

test.each(['watch', 'requests', ...Object.keys(maelstromWorkloads)])(
  'every violation in a damaged history of %s is explained',
  async (workload) => {
    const system = maelstromSystemName(`test/testdata/maelstrom/${workload}.mjs`, []);
    const request = { system, workload, nodes: 3, rate: 30, timeLimit: '3s', options: { rest: '2' } };
    await explainDamaged(await simulate({ ...request, ...requests[workload] }));
  },
);

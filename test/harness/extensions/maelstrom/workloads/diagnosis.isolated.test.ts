import { expect, test } from 'vitest';
import { maelstromSystemName } from '../../../../../harness/extensions/maelstrom/settings.ts';
import { maelstromWorkloads } from '../../../../../harness/extensions/maelstrom/workloads/catalogue.ts';
import type { RunRequest } from '../../../../../harness/run/plan.ts';
import { explainDamaged } from '../../../diagnosis/damage/explain-damaged.ts';
import { simulate } from '../../../environments/simulation.ts';

const txn = { system: maelstromSystemName('test/testdata/maelstrom/txn.mjs', ['arrival-order']), nodes: 1 };

const requests: Readonly<Record<string, Partial<RunRequest>>> = {
  broadcast: { system: maelstromSystemName('examples/maelstrom/broadcast.mjs', []) },
  kafka: { system: maelstromSystemName('test/testdata/maelstrom/kafka.mjs', ['correct']) },
  'txn-list-append': txn,
  'txn-rw-register': txn,
};

test.each(Object.keys(maelstromWorkloads))(
  'every violation in a damaged history of %s is explained',
  async (workload) => {
    const system = maelstromSystemName(`test/testdata/maelstrom/${workload}.mjs`, []);
    const request = { system, workload, nodes: 3, rate: 30, timeLimit: '3s', options: { rest: '2' } };
    await explainDamaged(await simulate({ ...request, ...requests[workload] }));
  },
);

test.each([
  ['forgets', { verdict: 'violation' }],
  [
    'refuses',
    { verdict: 'undecided', why: expect.stringMatching(/^no final operation succeeded on 1 of \d+ keys, such as 0/) },
  ],
])('lin-kv reports a node that %s its oldest key', async (mode, expected) => {
  const system = maelstromSystemName('test/testdata/maelstrom/lin-kv.mjs', [mode]);
  const { verdict } = await simulate({ system, workload: 'lin-kv', nodes: 1, timeLimit: '4s' });
  expect(verdict).toMatchObject(expected);
});

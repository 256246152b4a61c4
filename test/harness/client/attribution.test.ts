import { expect, test } from 'vitest';
import { Client, type ClientOptions } from '../../../harness/client/client.ts';
import { DirectPerformer } from '../../../harness/client/performer.ts';
import type { Transport } from '../../../harness/client/transport.ts';
import { didNotHappen, type Perform } from '../../../system-under-test/contract/operation.ts';

const nodes = ['n1', 'n2', 'n3'];
const request = { method: 'GET', path: '/' } as const;
const transport: Transport = {
  send: async () => ({ kind: 'response', status: 200, headers: {}, text: '', body: null }),
  connect: async (node) => node,
  close: async () => undefined,
};

/** The result that goes into the history, for a client of n1. */
function resultOf(act: Perform, options: Partial<ClientOptions> = {}) {
  const performer = new DirectPerformer({
    system: { operations: { act }, openSession: async () => 'session' },
    nodes,
    transport,
    time: { nowNs: () => 0 },
    pause: async () => undefined,
  });
  return new Client({ performer, nodes, timeoutMs: 100, attempts: 1, sessions: false, ...options }).perform({
    f: 'act',
  });
}

test('an operation that searches for the primary is attributed to the node where it ends', async () => {
  const result = await resultOf(async (_, { nodes, connection }) => {
    for (const node of nodes) if ((await connection(node)) === 'n2') break;
    return {};
  });
  expect(result).toMatchObject({ type: 'ok', node: 'n2' });
});

test('an unknown outcome is attributed to the last node contacted', async () => {
  const result = await resultOf(async (_, { http }) => {
    await http(request, 'n3');
    throw new Error('write concern timed out');
  });
  expect(result).toMatchObject({ type: 'info', node: 'n3' });
});

test("an operation that contacts all nodes concurrently stays with the client's node", async () => {
  const result = await resultOf(async (_, { nodes, http }) => {
    await Promise.all(nodes.map((node) => http(request, node)));
    return {};
  });
  expect(result).toMatchObject({ type: 'ok', node: 'n1' });
});

test('an unknown outcome belongs to the node that may have acted, not to one that refused the retry', async () => {
  const act: Perform = async (_, { node }) => {
    throw node === 'n1' ? new Error('timeout') : didNotHappen('not the leader');
  };
  expect(await resultOf(act, { attempts: 3, sessions: true })).toEqual({ type: 'info', error: 'timeout', node: 'n1' });
});

import { expect, test } from 'vitest';
import type { Reply } from '../../../../harness/client/transport.ts';
import type { RunningCluster } from '../../../../harness/environments/cluster/environment.ts';
import { setUp } from '../../../../harness/run/phases/set-up.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';
import { bound, head } from '../../../system-under-test/plug-in/bound.ts';

const system = bound(`setup:
  - { method: PUT, path: /bucket }
  - { method: PUT, path: /table }
${head}  read: { request: { path: / } }
`);

const time = new VirtualTime();

/** A cluster that responds with these statuses in order and records its requests. */
function cluster(...statuses: readonly number[]) {
  const asked: string[] = [];
  const transport = {
    async send(node: string, { path }: { readonly path: string }): Promise<Reply> {
      asked.push(`${node}${path}`);
      return { kind: 'response', status: statuses[asked.length - 1]!, body: 'no' };
    },
    close: async () => undefined,
  };
  return {
    asked,
    running: {
      cluster: { nodes: ['n1', 'n2'] },
      transport: () => transport,
      infrastructureError: () => undefined,
    } as unknown as RunningCluster,
  };
}

test('runs the set-up steps in order on the leader and accepts existing objects', async () => {
  const { asked, running } = cluster(409, 201);
  await setUp(system, running, 'n2', time);
  expect(asked).toEqual(['n2/bucket', 'n2/table']);
});

test('a rejected step fails the run and is named in the error', async () => {
  const { asked, running } = cluster(500);
  await expect(setUp(system, running, 'n1', time)).rejects.toThrow('setup: on n1: PUT /bucket: HTTP 500 no');
  expect(asked).toHaveLength(1);
});

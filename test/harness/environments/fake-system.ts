import type { Outcome } from '../../../harness/client/performer.ts';
import type { RunningCluster } from '../../../harness/environments/cluster/environment.ts';
import type { NodeStatus } from '../../../system-under-test/contract/health.ts';
import type { Json } from '../../../system-under-test/contract/json.ts';
import type { NodeContext } from '../../../system-under-test/contract/operation.ts';
import type { System } from '../../../system-under-test/contract/system.ts';

const hook =
  (path: string, bodyOf: (given: never) => Json) =>
  async ({ http }: NodeContext, given?: unknown): Promise<void> => {
    await http({ method: 'POST', path, body: bodyOf(given as never) });
  };

/** The system whose nodes are `fake-node.ts`. */
export const fakeSystem: System = {
  name: 'fake',
  summary: 'answers what the environment asks, and nothing else',
  operations: {
    async read(_, { http }) {
      const { status } = await http({ method: 'GET', path: '/v1/status' });
      return { value: status };
    },
  },
  options: {},
  bugs: [],
  health: {
    status: async ({ http }) => (await http({ method: 'GET', path: '/v1/status' })).body as NodeStatus | undefined,
    roles: { leader: (statuses) => [...statuses].filter(([, status]) => status?.role === 'leader').map(([id]) => id) },
  },
  processes: {
    command: (launch) => ({ arguments: [`${import.meta.dirname}/fake-node.ts`, JSON.stringify(launch)] }),
  },
  clocks: {
    read: async ({ http }) =>
      ((await http({ method: 'GET', path: '/v1/status' })).body as NodeStatus | undefined)?.clocks,
    hooks: {
      jump: hook('/test/clock', (jumpMs) => ({ jumpMs })),
      setRate: hook('/test/clock', (rate) => ({ rate })),
      reset: hook('/test/clock', () => ({ reset: true })),
    },
  },
  disks: {
    slowSync: hook('/test/disk', (slowSyncMs) => ({ slowSyncMs })),
    setFull: hook('/test/disk', (full) => ({ full })),
  },
  linkProbe: (nonce) => ({ request: `{"probe":"${nonce}"}\n`, reply: `{"probe":"${nonce}"}` }),
};

/** Lets client processes load the system from this file. */
export default fakeSystem;
export const reference = { name: import.meta.filename, options: {} };

/** One client reads once. */
export async function readOnce(running: RunningCluster, worker: number): Promise<Outcome> {
  const client = running.client(worker);
  const outcome = await client.perform({ node: 'n1', operation: { f: 'read', key: 'x' }, timeoutMs: 5000 });
  await client.close();
  return outcome;
}

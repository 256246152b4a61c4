import { expect, test } from 'vitest';
import type { RunningCluster } from '../../../../harness/environments/cluster/environment.ts';
import { checkMembership } from '../../../../harness/run/system-check/members-and-clock.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';

/** Its leader refuses to remove itself, and each removal causes an election of a second. */
function check({ hasTransfer = true, firstLeader = 'n1', listsRemoved = false }) {
  const time = new VirtualTime();
  const nodes = ['n1', 'n2', 'n3'];
  const voters = new Set(nodes);
  let leader = firstLeader;
  let electedNs = 0;
  const whenElected = async <Result>(result: Result) => (time.nowNs() < electedNs ? undefined : result);
  const membership = {
    voters: () => whenElected(nodes.filter((node) => listsRemoved || voters.has(node))),
    async replace(node: string) {
      if (node === leader) throw new Error('transfer the leadership first');
      voters.delete(node);
      electedNs = time.nowNs() + 1e9;
    },
    add: async (node: string) => void voters.add(node),
    ...(hasTransfer && {
      async handOver(node: string) {
        leader = node;
      },
    }),
  };
  const running = { cluster: { nodes, membership, leader: () => whenElected(leader) } } as unknown as RunningCluster;
  return { voters, checked: time.run(checkMembership({ name: 'it' } as System, running, time)) };
}

test.each([{}, { firstLeader: 'n3' }, { firstLeader: 'n3', hasTransfer: false }])(
  '%o has no mistake',
  async (cluster) => {
    const { voters, checked } = check(cluster);
    await checked;
    expect(voters.size).toBe(3);
  },
);

test('a list that keeps a removed node is a mistake, and the node is added again', async () => {
  const { voters, checked } = check({ listsRemoved: true });
  await expect(checked).rejects.toThrow('returns the voters [n1, n2, n3], but n2 was removed');
  expect(voters.size).toBe(3);
});

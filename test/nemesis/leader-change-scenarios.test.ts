import { describe, expect, test } from 'vitest';
import type { Cluster, NodeName } from '../../nemesis/cluster.ts';
import { stream } from '../../nemesis/random.ts';
import { compactedSuccessor } from '../../nemesis/scenarios/compacted-successor.ts';
import { concurrentConfigChanges } from '../../nemesis/scenarios/concurrent-config-changes.ts';
import { ScenarioContext, ScenarioMissed } from '../../nemesis/scenarios/context.ts';
import { interruptedTransfer } from '../../nemesis/scenarios/interrupted-transfer.ts';
import { lingeringLeader } from '../../nemesis/scenarios/lingering-leader.ts';
import { faultOf, type Scenario } from '../../nemesis/scenarios/scenario.ts';
import { FakeCluster } from './fake-cluster.ts';
import { VirtualTime } from './virtual-time.ts';

/** Three nodes, of which the last one with a connected peer replaces a leader that has none. */
function electingCluster() {
  const time = new VirtualTime();
  const cluster = new FakeCluster(time, 3);
  const isConnected = (a: NodeName, b: NodeName): boolean =>
    !cluster.harm.includes(`${a}>${b} cut`) && !cluster.harm.includes(`${b}>${a} cut`);
  const peersOf = (node: NodeName) => cluster.nodes.filter((other) => other !== node && isConnected(node, other));
  const leaders = ['n1'];
  const elect = (node: NodeName): void => {
    cluster.leaderIs = node;
    leaders.push(node);
  };
  cluster.leader = async () => {
    if (peersOf(cluster.leaderIs!).length === 0) elect(cluster.nodes.findLast((node) => peersOf(node).length > 0)!);
    return cluster.leaderIs;
  };
  const play = (scenario: Scenario): Promise<string> => {
    const stage = { cluster, time, signal: new AbortController().signal };
    return time.run(scenario.steps(new ScenarioContext(stage, cluster.nodes, stream(1, 'steps'))));
  };
  return { cluster, time, leaders, elect, peersOf, play };
}

describe('interrupted-transfer', () => {
  test('repeats a transfer to an unreachable node after each failure, and gives the deposed leader another term', async () => {
    const { cluster, time, leaders, elect, peersOf, play } = electingCluster();
    const transfers: string[] = [];
    cluster.membership.order = async (to, _order, node) => {
      transfers.push(`${to} to ${node}`);
      if (peersOf(to).includes(node)) return elect(node);
      await time.sleep(500);
      transfers.push('failed');
    };
    await play(interruptedTransfer);
    expect(transfers).toEqual(['n1 to n2', 'failed', 'n1 to n2', 'failed', 'n3 to n1']);
    expect(leaders).toEqual(['n1', 'n3', 'n1']);
    expect(cluster.harm).toEqual([]);
  });

  test('is missed if a transfer cannot be sent, or the leader is not elected again', async () => {
    await expect(electingCluster().play(interruptedTransfer)).rejects.toThrow('n1 was not elected');
    const { cluster, play } = electingCluster();
    cluster.membership.order = () => Promise.reject(new Error('n1 does not list n2'));
    await expect(play(interruptedTransfer)).rejects.toBeInstanceOf(ScenarioMissed);
  });

  test('needs only transfers, unlike a scenario that removes members', () => {
    const fake = new FakeCluster(new VirtualTime(), 5);
    const { voters, replace, add, handOver, order } = fake.membership;
    const { nodes, clients, partitioning, processes } = fake;
    const withTransfers = (transfers: object): Cluster => ({
      nodes,
      clients,
      partitioning,
      processes,
      leader: () => fake.leader(),
      membership: { voters, replace, add, ...transfers },
    });
    expect(faultOf(interruptedTransfer).possible(withTransfers({ handOver, order }))).toBe(true);
    expect(faultOf(interruptedTransfer).possible(withTransfers({}))).toContain('members.transfer');
    expect(faultOf(concurrentConfigChanges).possible(withTransfers({ handOver, order }))).toContain(
      'membership commands',
    );
  });
});

describe('compacted-successor', () => {
  test('runs every admin action on the successor before the deposed leader returns as its only peer', async () => {
    const { cluster, peersOf, play } = electingCluster();
    const actions: string[] = [];
    cluster.administration.carryOut = async (order, choice) => {
      const node = cluster.nodes[Math.floor(choice * 3)]!;
      actions.push(`${order} on ${node}, which reaches ${peersOf(node).join()}`);
      return order;
    };
    await play(compactedSuccessor);
    expect(actions).toEqual(['move on n3, which reaches n2', 'add-group on n3, which reaches n2']);
    expect(peersOf('n3')).toEqual(['n1']);
  });

  test('is missed if an admin action fails', async () => {
    const { cluster, play } = electingCluster();
    cluster.administration.carryOut = () => Promise.reject(new Error('HTTP 500'));
    await expect(play(compactedSuccessor)).rejects.toBeInstanceOf(ScenarioMissed);
  });
});

describe('lingering-leader', () => {
  test('lets the slow leader only receive, over jittery links, and then makes it follow the third node', async () => {
    const { cluster, leaders, peersOf, play } = electingCluster();
    const { leader } = cluster;
    let harmAtElection: string[] | undefined;
    cluster.leader = () => {
      harmAtElection ??= cluster.harm;
      return leader();
    };
    await play(lingeringLeader);
    expect(harmAtElection).toEqual(['n1 clock', 'n1>n2 cut', 'n1>n3 cut', 'n2>n1 shaped', 'n3>n1 shaped']);
    expect(leaders).toEqual(['n1', 'n3', 'n2']);
    expect(peersOf('n1')).toEqual(['n2']);
    expect(cluster.harm.filter((harm) => harm.endsWith('shaped'))).toEqual([]);
  });
});

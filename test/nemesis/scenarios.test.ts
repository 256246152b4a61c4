import { describe, expect, test } from 'vitest';
import { runFaults } from '../../nemesis/nemesis.ts';
import { parseNemesis, scenarioSummaries } from '../../nemesis/parse-nemesis.ts';
import { stream } from '../../nemesis/random.ts';
import { faultOf, type Scenario } from '../../nemesis/scenarios/scenario.ts';
import { schedule } from '../../nemesis/schedule.ts';
import { FakeCluster } from './fake-cluster.ts';
import { VirtualTime } from './virtual-time.ts';

const usurper: Scenario = {
  name: 'usurper',
  summary: 'the leader is partitioned and another one is elected',
  sizes: [3],
  needs: ['partitioning', 'processes'],
  stepsMs: 500,
  observeMs: 300,
  async steps(scene) {
    const [leader, next, other] = scene.cast as [string, string, string];
    await scene.kill(other);
    await scene.connectOnly([]);
    await scene.waitForLeader([next], 400);
    return `${next} leads instead of ${leader}`;
  },
};

async function trial(scenario: Scenario, elects: (cluster: FakeCluster, time: VirtualTime) => void) {
  const time = new VirtualTime();
  const cluster = new FakeCluster(time, 3);
  const faults = [faultOf(scenario)];
  const work = runFaults({
    cluster,
    faults,
    schedule: schedule(faults, 10_000, 1),
    time,
    random: stream(1, 'nemesis'),
    note: () => undefined,
    signal: new AbortController().signal,
  });
  elects(cluster, time);
  const { faults: reports } = await time.run(work);
  return { report: reports[0]!, cluster };
}

describe('a scenario', () => {
  test('runs repeatedly with different targets, logs its steps, and leaves nothing behind', async () => {
    const { report, cluster } = await trial(usurper, (fake, time) => {
      fake.leader = async () => fake.nodes[Math.floor(time.nowMs() / 100) % 3];
    });
    expect(report.proven).toBeGreaterThanOrEqual(3);
    expect(new Set(report.evidence.map(({ target }) => JSON.stringify(target))).size).toBe(report.injections);
    const { target, inject } = report.evidence.find((injection) => injection.inject.proven)!;
    const [, next, other] = (target as { cast: string[] }).cast;
    const steps = (inject.measured.steps as string[]).map((step) => step.replace(/^\d+ ms: /, ''));
    expect(steps).toEqual([`kill ${other}`, expect.stringMatching(/^cut n1>n2 /), `${next} is the leader`]);
    expect(cluster.harm).toEqual([]);
  });

  test('that the cluster does not follow counts neither way, and is healed too', async () => {
    const { report, cluster } = await trial(usurper, () => undefined);
    expect(report).toMatchObject({ proven: 0, faultProven: false });
    expect(report.unmeasurable).toBe(report.injections);
    expect(cluster.harm).toEqual([]);
  });

  test('is selected by name like a fault, and is never part of all', () => {
    const all = parseNemesis('all');
    for (const [name] of scenarioSummaries) {
      const named = parseNemesis(`${name},clock`);
      expect(named.kind === 'faults' && named.faults.map((fault) => fault.name)).toEqual([name, 'clock']);
      expect(all.kind === 'all' && all.faults.map((fault) => fault.name)).not.toContain(name);
    }
  });
});

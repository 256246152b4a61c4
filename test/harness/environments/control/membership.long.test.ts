import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Environment, RunningCluster } from '../../../../harness/environments/cluster/environment.ts';
import { localEnvironment } from '../../../../harness/environments/local/local.ts';
import { simulatedEnvironment } from '../../../../harness/extensions/simulation/environment/simulated.ts';
import { untilReady, untilRecovered } from '../../../../harness/run/phases/readiness.ts';
import { systems } from '../../../../system-under-test/catalogue.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';

const nodes = ['n1', 'n2', 'n3'];

async function withCluster(
  system: System,
  environment: Environment,
  work: (running: RunningCluster) => Promise<void>,
): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  const { signal } = new AbortController();
  const whole = async (): Promise<void> => {
    const running = await environment.start(
      {
        system,
        nodes,
        options: {},
        bugs: [],
        seed: 1,
        clientProcesses: 0,
        runDirectory: join(directory, 'run'),
        storeDirectory: join(directory, 'store'),
      },
      signal,
    );
    const wait = {
      running,
      health: system.health,
      nodes,
      time: environment.time,
      limitMs: 10_000,
      signal,
    };
    try {
      expect((await untilReady(wait)).missing).toBeUndefined();
      await work(running);
      expect((await untilRecovered(wait)).missing).toBeUndefined();
    } finally {
      await running.stop();
    }
  };
  try {
    await (environment.drive?.(whole()) ?? whole());
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

describe.each([
  // A vr-kv member recovers its data from its peers and keeps its identity.
  ['simulated', 'raft-kv', 'n2#2', simulatedEnvironment],
  ['simulated', 'vr-kv', 'n2', simulatedEnvironment],
  ['local', 'raft-kv', 'n2#2', localEnvironment],
  ['local', 'vr-kv', 'n2', localEnvironment],
])('membership changes in a %s cluster of %s', (_, system, withoutData, environment) => {
  test('remove and re-add a node, with and without its data, and transfer leadership', async () => {
    await withCluster(systems[system]!, environment(), async (running) => {
      const membership = running.cluster.membership!;
      await membership.handOver!('n1');
      expect(await running.cluster.leader()).toBe('n1');

      await membership.remove!('n2');
      expect(await membership.voters()).toEqual(['n1', 'n3']);
      await membership.add('n2');
      expect((await running.status('n2', 1000))!.member).toBe('n2');

      await membership.replace('n2');
      expect(await membership.voters()).toEqual(['n1', 'n3']);
      await membership.add('n2');
      expect((await running.status('n2', 1000))!.member).toBe(withoutData);
      expect(await membership.voters()).toEqual(['n1', 'n3', 'n2']);
    });
  });
});

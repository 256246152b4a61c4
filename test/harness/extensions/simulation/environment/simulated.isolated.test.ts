import { afterEach, describe, expect, test, vi } from 'vitest';
import {
  type SimulatedEnvironment,
  simulatedEnvironment,
} from '../../../../../harness/extensions/simulation/environment/simulated.ts';
import { SimulatedNode } from '../../../../../harness/extensions/simulation/environment/simulated-node.ts';
import { simulatedRun } from '../../../../../harness/extensions/simulation/seeds/one-run.ts';
import { swarmRequest } from '../../../../../harness/extensions/simulation/seeds/swarm.ts';
import { latencyProfileOf } from '../../../../../harness/extensions/simulation/simulator/core/latency-profile.ts';
import { SimulatedNetwork } from '../../../../../harness/extensions/simulation/simulator/core/simulated-network.ts';
import { Simulation } from '../../../../../harness/extensions/simulation/simulator/core/simulation.ts';
import { EventQueue, ScheduledEvent } from '../../../../../harness/support/event-queue.ts';
import { randomFrom } from '../../../../../harness/support/random.ts';
import { allLinks } from '../../../../../nemesis/faults/partition-shapes.ts';
import { systems } from '../../../../../system-under-test/catalogue.ts';
import type { HostWorld } from '../../../../../system-under-test/contract/simulation.ts';
import { start } from '../../../../support/command-line.ts';
import { nightly } from '../../../../support/nightly.ts';
import { worldContract } from '../../../../system-under-test/kit/world/contract.ts';
import { simulate } from '../../../environments/simulation.ts';

describe('the simulated world satisfies the contract', () =>
  worldContract(async () => {
    const simulation = new Simulation();
    const latencyProfile = latencyProfileOf(1);
    const deliver = (from: string, to: string, message: unknown) => nodes.get(to)?.deliver(from, message);
    const network = new SimulatedNetwork({ simulation, latencyProfile, seed: 1, deliver });
    const worlds: Record<string, HostWorld> = {};
    const nodes = new Map<string, SimulatedNode>();
    const node = (name: string): SimulatedNode =>
      new SimulatedNode(name, {
        simulation,
        network,
        latencyProfile,
        plan: {
          system: {
            ...systems['raft-kv']!,
            simulation: {
              milestones: {},
              host: async ({ id, world }) => {
                worlds[id] = world;
                return { answer: () => undefined, stop: () => undefined };
              },
            },
          },
          nodes: ['a', 'b'],
          options: {},
          bugs: [],
          seed: 1,
          clientProcesses: 0,
          runDirectory: '',
          storeDirectory: '',
        },
        cluster: 'test',
        wire: throughJson,
        onCrash: () => undefined,
        reached: () => undefined,
      });
    for (const name of ['a', 'b']) {
      nodes.set(name, node(name));
      await nodes.get(name)!.start();
    }
    const pass = (ms: number) => simulation.drive(new Promise<void>((resolve) => simulation.after(ms, resolve)));
    // Disks run on virtual time, which must advance while a test waits for them.
    let closed = false;
    const passing = (async () => {
      while (!closed) await pass(1);
    })();
    return {
      a: worlds.a!,
      b: worlds.b!,
      pass: (ms) => new Promise((resolve) => simulation.after(ms, resolve)),
      async crashA() {
        nodes.get('a')!.kill();
        await nodes.get('a')!.start();
        return worlds.a!.disk;
      },
      async close() {
        closed = true;
        await passing;
      },
    };
  }));

test('events come out by time, then in creation order', () => {
  const random = randomFrom(3, 'queue');
  const queue = new EventQueue();
  const all = Array.from(
    { length: 500 },
    (_, order) => new ScheduledEvent(Math.floor(random() * 40), order, () => undefined),
  );
  for (const due of all) queue.push(due);
  for (const due of all) if (random() < 0.2) due.cancel();
  const out = Array.from({ length: 600 }, () => queue.take()).filter((due) => due !== undefined);
  expect(out).toEqual(all.filter((due) => due.run !== undefined).sort((a, b) => a.atNs - b.atNs || a.order - b.order));
});

describe('one seed, one history', () => {
  const request = { workload: 'register', nemesis: 'all', timeLimit: '12s' };

  test('the same seed gives the same bytes, and another seed different ones', async () => {
    const first = await simulate({ ...request, seed: 11 });
    const again = await simulate({ ...request, seed: 11 });
    const other = await simulate({ ...request, seed: 12 });
    expect(first.history.length).toBeGreaterThan(100_000);
    expect(again.history === first.history).toBe(true);
    expect(other.history).not.toBe(first.history);
    expect(first.verdict.verdict).toBe('pass');
  });

  test.each(['partition,kill,clock', 'all'])('measuring changes nothing: %s', async (nemesis) => {
    const asked = { ...request, nemesis, seed: 14 };
    const before = await simulate(asked);
    const measured = await simulate(asked, { environment: constantlyProbedEnvironment });
    expect(measured.history === before.history).toBe(true);
  });

  test.each(['register', 'set', 'fenced-lock'])(
    'sent values are never mutated, so they need no copying: %s',
    async (workload) => {
      const asked = { workload, nemesis: 'all', timeLimit: '12s', options: { 'snapshot-entries': '60' }, seed: 15 };
      const byReference = await simulate(asked);
      const copied = await simulate(asked, { environment: () => simulatedEnvironment(throughJson) });
      expect(copied.history === byReference.history).toBe(true);
    },
  );

  describe('nothing uses real time or unseeded randomness', () => {
    afterEach(() => {
      vi.restoreAllMocks();
      vi.unstubAllGlobals();
    });

    test.each([...Array(6).keys()])('a run succeeds even if they throw: swarm seed %i', async (seed) => {
      const asked = swarmRequest({ system: 'raft-kv', timeLimit: '6s' }, seed);
      const before = await simulatedRun(asked);
      forbidTimeAndRandomness();
      const { history } = await simulatedRun(asked);
      expect(history === before.history).toBe(true);
    });
  });
});

function forbidTimeAndRandomness(): void {
  const reached = (what: string) => (): never => {
    throw new Error(`${what} in a simulation`);
  };
  vi.spyOn(Math, 'random').mockImplementation(reached('Math.random'));
  vi.spyOn(performance, 'now').mockImplementation(reached('performance.now'));
  vi.spyOn(process, 'hrtime').mockImplementation(reached('process.hrtime'));
  vi.spyOn(crypto, 'randomUUID').mockImplementation(reached('crypto.randomUUID'));
  vi.spyOn(crypto, 'getRandomValues').mockImplementation(reached('crypto.getRandomValues'));
  vi.spyOn(globalThis, 'setTimeout').mockImplementation(reached('setTimeout') as never);
  vi.spyOn(globalThis, 'setInterval').mockImplementation(reached('setInterval') as never);
  // The last digits of these may differ between machines.
  for (const name of ['log', 'exp', 'pow', 'sin', 'cos', 'tan', 'cbrt'] as const)
    vi.spyOn(Math, name).mockImplementation(reached(`Math.${name}`));
  vi.stubGlobal(
    'Date',
    class extends Date {
      static override now = reached('Date.now');
      constructor(given?: string) {
        super(given ?? reached('the present date')());
      }
    },
  );
}

describe('disk faults', () => {
  test.each(['torn', 'full', 'flip'])('%s: nodes stop and restart, and no acknowledged write is lost', async (kind) => {
    const { verdict, record } = await simulate({ workload: 'set', nemesis: `disk:${kind}`, seed: 4 });
    expect(verdict.verdict).toBe('pass');
    expect(record.faults[0]!.proven).toBeGreaterThan(1);
  });
});

describe('nodes of vr-kv recover without their data', () => {
  test.each(['set', 'fenced-lock'])('%s', async (workload) => {
    const request = { system: 'vr-kv', workload, nemesis: 'data-loss,kill', seed: 2 };
    const { verdict, record } = await simulate(request);
    expect(verdict.verdict).toBe('pass');
    expect(record.faults.find(({ name }) => name === 'data-loss')!.proven).toBeGreaterThan(1);
  });
});

describe('every workload passes under all faults', () => {
  test.each(['register', 'set', 'counter', 'lock', 'fenced-lock'])('%s', async (workload) => {
    const { verdict } = await simulate({ workload, nemesis: 'all', timeLimit: '20s', rate: 300, seed: 5 });
    expect(verdict).toMatchObject({ verdict: 'pass' });
  });
});

test('a run reports the milestones that its nodes reached, by their declared names', async () => {
  const { reached } = await simulate({ workload: 'lock', nemesis: 'partition:leader-alone', seed: 1 });
  const quiet = await simulate({ workload: 'register', seed: 1 });
  expect(Object.keys(systems['raft-kv']!.simulation!.milestones!)).toEqual(
    expect.arrayContaining(Object.keys(reached)),
  );
  expect(reached).toMatchObject({ 'leader-gave-up': expect.any(Number), 'waiter-granted': expect.any(Number) });
  expect(quiet.reached).not.toHaveProperty('waiter-granted');
});

describe('faultline simulate', () => {
  const choice = ['simulate', '--system', 'raft-kv', '--workload', 'register', '--rate', '100', '--time-limit', '6s'];

  test('results do not depend on the number of threads', nightly, async () => {
    const summaries = [];
    for (const jobs of ['1', '2']) {
      const asked = [...choice, '--nemesis', 'all', '--time-limit', '10s', '--seeds', '1..3', '--jobs', jobs, '--json'];
      const { stdout, code } = await start(asked).ended;
      expect(code).toBe(0);
      const { wallSeconds: _, ...summary } = JSON.parse(stdout) as Record<string, unknown>;
      summaries.push(summary);
    }
    expect(summaries[0]).toMatchObject({
      seeds: 3,
      violations: [],
      progressFailures: [],
      undecided: [],
      verdict: 'pass',
    });
    expect(summaries[1]).toEqual(summaries[0]);
  });

  test('stops at a failing seed, and prints the command that reproduces it', async () => {
    const bug = ['--nemesis', 'partition', '--bug', 'stale-follower-read', '--seeds', '1..50', '--jobs', '1'];
    const { stdout, code } = await start([...choice, ...bug, '--json', '--no-shrink']).ended;
    const { seeds, violations } = JSON.parse(stdout) as {
      seeds: number;
      violations: { seed: number; replay: string }[];
    };
    expect(code).toBe(1);
    expect(violations).toHaveLength(1);
    expect(seeds).toBe(violations[0]!.seed);
    expect(violations[0]!.replay).toContain(`--environment simulated`);
    expect(violations[0]!.replay).toContain(`--seed ${violations[0]!.seed} --bug stale-follower-read`);
  });

  test('rejects an invalid range', async () => {
    const { stderr, code } = await start([...choice, '--seeds', '9..1']).ended;
    expect(code).toBe(64);
    expect(stderr).toMatch(/--seeds: expected a range.*'9\.\.1'/);
  });
});

const throughJson = <T>(value: T): T => JSON.parse(JSON.stringify(value)) as T;

/** The simulated environment, with an observer that continuously probes every node and link. */
function constantlyProbedEnvironment(): SimulatedEnvironment {
  const environment = simulatedEnvironment();
  return {
    ...environment,
    async start(plan, signal) {
      const running = await environment.start(plan, signal);
      const { cluster } = running;
      const links = allLinks(plan.nodes);
      const meddle = (): void => {
        environment.time.after(37, meddle);
        void cluster.partitioning?.probe(links);
        void cluster.linkQualities?.probe(links, 2000);
        void cluster.linkQualities?.volley?.(links, 5);
        void cluster.leader();
        for (const node of plan.nodes) {
          void running.status(node, 100);
          cluster.clocks?.read(node).catch(() => undefined);
          cluster.disks?.syncMs(node).catch(() => undefined);
        }
      };
      meddle();
      return running;
    },
  };
}

import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Environment, RunningCluster } from '../../../../harness/environments/cluster/environment.ts';
import { localEnvironment } from '../../../../harness/environments/local/local.ts';
import { generatedDriver } from '../../../../harness/run/drivers/generated.ts';
import { plan, type RunPlan } from '../../../../harness/run/plan.ts';
import { HistoryFile } from '../../../../harness/run/recording/history-file.ts';
import { run } from '../../../../harness/run/run.ts';
import { createRunDirectory } from '../../../../harness/store/layout.ts';
import { exitCodes } from '../../../../harness/support/exit-codes.ts';
import { monotonicMs, now } from '../../../../harness/support/host.ts';
import { faultlineVersion } from '../../../../harness/support/version.ts';
import { systems } from '../../../../system-under-test/catalogue.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import { temporaryStore } from '../../../support/command-line.ts';

/** Vacuous runs on real processes, each with one essential part disabled. */
const store = temporaryStore();
afterAll(() => store.remove());

const planned = (nemesis: string): RunPlan =>
  plan({
    system: 'raft-kv',
    workload: 'register',
    nemesis,
    environment: 'local',
    nodes: 3,
    concurrency: '2n',
    rate: 100,
    timeLimit: '4s',
    seed: 1,
    bugs: [],
    options: {},
  });

async function execute(plan: RunPlan, environment: Environment) {
  const startedAt = now();
  const { system, workload, nemesis, seed } = plan;
  const name = { system: system.name, workload: workload.name, nemesis, seed, startedAt };
  const runDirectory = await createRunDirectory(store.path, name);
  return run({
    plan,
    driver: generatedDriver(),
    observers: [],
    environment,
    runDirectory,
    storeDirectory: store.path,
    history: new HistoryFile(join(runDirectory, 'history.jsonl'), (error) => {
      throw error;
    }),
    origin: { startedAt, faultline: faultlineVersion() },
    signal: new AbortController().signal,
    nowMs: monotonicMs,
    loopLag: () => undefined,
    onPhase: () => undefined,
    persist: async () => undefined,
  });
}

/** The local environment with some parts overridden. */
function withOverrides(override: (running: RunningCluster) => Partial<RunningCluster>): Environment {
  const local = localEnvironment();
  return {
    ...local,
    async start(...args) {
      const running = await local.start(...args);
      return {
        cluster: running.cluster,
        client: (worker) => running.client(worker),
        transport: () => running.transport(),
        status: (node, timeoutMs) => running.status(node, timeoutMs),
        crashes: () => running.crashes(),
        infrastructureError: () => running.infrastructureError(),
        stop: () => running.stop(),
        ...override(running),
      };
    },
  };
}

/** Proxies that ignore requests to cut links. */
const ineffectiveProxies = withOverrides(({ cluster }) => {
  const { partitioning } = cluster;
  if (partitioning === undefined) throw new Error('the local environment can cut links');
  const deaf = { cut: async () => undefined, probe: partitioning.probe.bind(partitioning) };
  return { cluster: { ...cluster, partitioning: deaf } };
});

test('a partition that has no effect is undecided and reported as such', { tags: ['nightly'] }, async () => {
  const { verdict, record } = await execute(planned('partition'), ineffectiveProxies);
  expect(verdict.findings.every((finding) => finding.verdict === 'pass')).toBe(true);
  expect(verdict.verdict).toBe('undecided');
  expect(verdict.why).toMatch(/fault 'partition' took effect in 0 of [1-9]\d* measured injections/);
  expect(record.faults[0]!.evidence[0]!.what).toMatch(/still carries data after the cut/);
  expect(exitCodes[verdict.verdict]).toBe(2);
});

const silent: System = {
  ...systems['raft-kv']!,
  name: 'silent',
  processes: { readyWithinMs: 2000, command: () => ({ arguments: [join(import.meta.dirname, '../silent-node.ts')] }) },
};

test('an unresponsive cluster is undecided, and the silent nodes are named', async () => {
  const { verdict } = await execute({ ...planned('none'), system: silent }, localEnvironment());
  expect(verdict.verdict).toBe('undecided');
  expect(verdict.why).toMatch(/never became ready: n1, n2, n3 did not respond within 2 s/);
  expect(exitCodes[verdict.verdict]).toBe(2);
});

test('a node that exits before the cluster is ready is a start failure, not a violation', async () => {
  const crashes = () => [{ node: 'n2', atNs: 1, how: 'exit code 1', logTail: 'may not run as root' }];
  const { infrastructureError, verdict } = await execute(
    { ...planned('none'), system: silent },
    withOverrides(() => ({ crashes })),
  );
  expect(infrastructureError).toMatch(
    /^node n2 did not start: it terminated with exit code 1 .* ends with: may not run as root$/,
  );
  expect(verdict.verdict).toBe('undecided');
});

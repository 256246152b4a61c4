import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { defineSystem } from '../../../../../../harness/config/define-system.ts';
import { registerSystem } from '../../../../../../harness/config/in-use.ts';
import { simulatedEnvironment } from '../../../../../../harness/extensions/simulation/environment/simulated.ts';
import { simulatedRun } from '../../../../../../harness/extensions/simulation/seeds/one-run.ts';
import { defaults, plan, type RunRequest } from '../../../../../../harness/run/plan.ts';
import { runAndStore } from '../../../../../../harness/run/stored-run.ts';
import { serialiseSchedule } from '../../../../../../harness/store/schedule/schedule.ts';
import { parseSchedule } from '../../../../../../harness/store/schedule-file.ts';
import { temporaryStore } from '../../../../../support/command-line.ts';

const store = temporaryStore();
afterAll(store.remove);

const request = (nemesis: string, mode = 'correct', seed = 1): RunRequest => ({
  ...defaults,
  system: join(import.meta.dirname, 'store/store.yaml'),
  workload: 'set',
  environment: 'simulated',
  rate: 30,
  timeLimit: '8s',
  bugs: [],
  nemesis,
  seed,
  options: { mode },
});

const faults = ['kill', 'power', 'pause', 'clock', 'slow-disk', 'disk:full', 'lost-reply', 'connection-reset'];

test.each(faults)(
  '%s is proven on a correct server, and its stored schedule gives the same operations',
  async (fault) => {
    const first = await simulatedRun(request(fault));
    expect(first.verdict.verdict, first.verdict.why).toBe('pass');
    expect(first.record.faults[0]!.proven).toBeGreaterThan(0);
    const parsed = parseSchedule(serialiseSchedule(first.schedule!));
    if (!('schedule' in parsed)) throw new Error(parsed.problem);
    const again = await simulatedRun(parsed.schedule.request, parsed);
    const operations = (history: string) =>
      history
        .split('\n')
        .filter((line) => line !== '' && !line.includes('"nemesis"'))
        .map((line) => ({ ...JSON.parse(line), index: 0 }));
    expect(operations(first.history).length).toBeGreaterThan(200);
    expect(operations(again.history)).toEqual(operations(first.history));
  },
);

test('unsynced writes survive a kill, but not a power loss', async () => {
  const verdictOf = async (fault: string) => (await simulatedRun(request(fault, 'no-fsync'))).verdict.verdict;
  expect([await verdictOf('kill'), await verdictOf('power')]).toEqual(['pass', 'violation']);
});

test('a seed gives the same history after other seeds, and at the same time as them', async () => {
  const historyOf = async (seed: number) => (await simulatedRun(request('all', 'correct', seed))).history;
  const alone = await historyOf(1);
  const [other, again] = await Promise.all([historyOf(2), historyOf(1)]);
  expect(again).toBe(alone);
  expect(other).not.toBe(alone);
});

test('counters get time to converge before the final reads', async () => {
  const added: { node: string; key: string; delta: number; atMs: number }[] = [];
  const system = defineSystem({
    name: 'lagging',
    start: ({ port, directory }) => ['node', join(import.meta.dirname, 'store/server.cjs'), port, directory],
    connect: ({ node }) => node,
    operations: {
      'counter-add': (node, { key, delta }) => added.push({ node, key, delta, atMs: Date.now() }),
      // Other nodes see an addition after four seconds.
      'counter-read': (node, { key }) =>
        added
          .filter((one) => one.key === key && (one.node === node || Date.now() - one.atMs > 4000))
          .reduce((sum, { delta }) => sum + delta, 0),
    },
  });
  const given = { system: registerSystem(system), workload: 'pn-counter', nodes: 2, options: {} };
  const { verdict } = await simulatedRun({ ...request('none'), ...given });
  expect(verdict.verdict, verdict.why).toBe('pass');
});

test('a crash is a violation, and the stored log has virtual times', async () => {
  const signal = new AbortController().signal;
  const run = await runAndStore({ plan: plan(request('none', 'crash')), store: store.path, signal, quiet: true });
  expect(run.verdict.why).toMatch(/n1 crashed at \d\.\d+ s with exit code 1: Error: too many records/);
  expect(readFileSync(join(run.directory, 'n1.log'), 'utf8')).toMatch(/^\[ +0\.0\d{5}\] recovered 0 records\n/);
});

test('an endless loop is a violation', async () => {
  const environment = () => simulatedEnvironment(undefined, 1000);
  const { verdict } = await simulatedRun(request('none', 'loop'), { environment });
  expect(verdict.why).toMatch(/n1 crashed at \S+ s with an endless loop/);
});

test('a server that cannot start is an error that quotes its log', async () => {
  await expect(simulatedRun(request('none', 'unconfigured'))).rejects.toThrow(
    /node n1 did not start: .* Error: DATABASE_URL is not set/,
  );
});

test('a refusal names the line', async () => {
  await expect(simulatedRun(request('none', 'child'))).rejects.toThrow(
    /n1 .*child_process.* at .*server\.cjs:14; .*use --environment local/,
  );
});

test.each([
  [{ start: () => ['mongod'] }, /role 'db' .*mongod.*--environment local/],
  [{ address: '127.0.0.1:5432' }, /role 'db' is a service outside the cluster.*--environment local/],
])('a role that is not a Node.js program is refused', async (db, message) => {
  const system = defineSystem({
    name: 'app',
    roles: { db, app: { dependsOn: ['db'], start: () => ['node', 'server.cjs'] } },
    clientsUse: 'app',
    connect: () => undefined,
    operations: { 'set-add': () => undefined, 'set-read': () => [] },
  });
  await expect(simulatedRun({ ...request('none'), system: registerSystem(system), options: {} })).rejects.toThrow(
    message,
  );
});

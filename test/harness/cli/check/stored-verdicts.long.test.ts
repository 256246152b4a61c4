import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { requestForBug } from '../../../../harness/cli/bug-request.ts';
import { readingOf } from '../../../../harness/cli/check/reading-options.ts';
import { simulatedRun } from '../../../../harness/extensions/simulation/seeds/one-run.ts';
import { followerOfRun } from '../../../../harness/run/follow/follow-workload.ts';
import { defaults, type RunRequest } from '../../../../harness/run/plan.ts';
import { files } from '../../../../harness/store/names.ts';
import { serialise } from '../../../../harness/store/run-record.ts';
import { requiredOperations, workloadNamed, workloads, workloadsFor } from '../../../../harness/workloads/catalogue.ts';
import type { Workload } from '../../../../harness/workloads/workload.ts';
import { systems } from '../../../../system-under-test/catalogue.ts';
import { ample } from '../../../checkers/follow/growing.ts';
import { CommandHost } from '../../../support/command-host.ts';
import { temporaryStore } from '../../../support/command-line.ts';
import { nightly, nightlyFor } from '../../../support/nightly.ts';
import { checkDirectory, checkStored, storeRun } from '../../run/verdict/stored.ts';

const store = temporaryStore();
const host = new CommandHost();
afterAll(() => {
  host.end();
  store.remove();
});

const faultline = (...words: string[]) => host.run({ directory: store.path, words });

const simulated = { ...defaults, environment: 'simulated', seed: 1, bugs: [], options: {} };

function systemFor(workload: Workload): string | undefined {
  if (workload.object === 'request') return undefined;
  const all = Object.values(systems);
  const offers = all.filter(({ operations }) => requiredOperations(workload).every((name) => name in operations));
  return (offers.find((system) => workloadsFor(system).includes(workload)) ?? offers[0])?.name;
}

async function stored(name: string, request: RunRequest) {
  const run = await simulatedRun(request);
  const directory = join(store.path, name);
  await storeRun(directory, run);
  return { ...run, directory };
}

const reading = readingOf({}, undefined);

/** Checks a stored run as a directory and as a growing file. */
async function expectVerdict(name: string, request: RunRequest, expected: 'pass' | 'violation'): Promise<void> {
  const run = await stored(name, request);
  expect(run.verdict.verdict, run.verdict.why).toBe(expected);
  expect(await checkStored(run.directory)).toMatchObject({ kind: expected });

  const workload = workloadNamed(request.workload);
  const follower = followerOfRun(workload, { reading })!;
  const growing = follower.read();
  growing.push(Buffer.from(run.history));
  expect(follower.check(growing, ample)).toMatchObject({ kind: expected });
}

describe('a stored run keeps its verdict when it is checked or followed', () => {
  test.each(workloads.filter(systemFor))('a passing run of $name', nightly, async (workload) => {
    const load = { workload: workload.name, nemesis: 'none', nodes: 3, rate: 60, timeLimit: '4s' };
    await expectVerdict(workload.name, { ...simulated, ...load, system: systemFor(workload)! }, 'pass');
  });

  nightlyFor('txn-reads-early', 'release-by-non-holder').each([
    'stale-follower-read',
    'actor-id-reuse',
    'vnode-token-reuse',
    'ignore-accepted-value',
    'worker-id-collision',
    'txn-reads-early',
    'release-by-non-holder',
    'no-channel-state',
    'locks-released-at-vote',
  ])('a run that catches %s', async (name) => {
    const system = Object.values(systems).find(({ bugs }) => bugs.some((bug) => bug.name === name))!;
    const bug = system.bugs.find((each) => each.name === name)!;
    const request = { ...requestForBug(system.name, bug, 'simulated'), seed: 1, rate: 100, timeLimit: '6s' };
    await expectVerdict(name, request, 'violation');
  });
});

// No simulated system has a log.
test.each([
  ['pass', [[7, 'a']]],
  ['violation', [[7, 'b']]],
])('the checkers of the workload log find a %s in a stored history and in its export', async (kind, records) => {
  const load = { workload: 'set', nemesis: 'none', rate: 5, timeLimit: '1s' };
  const { directory, record } = await stored(`log-${kind}`, { ...simulated, ...load });
  const fetch = { process: 1, f: 'fetch', key: 'l1', phase: 'final' };
  const events = [
    { process: 0, type: 'invoke', f: 'produce', key: 'l1', value: 'a' },
    { process: 0, type: 'ok', f: 'produce', key: 'l1', value: 7 },
    { ...fetch, type: 'invoke', value: 0 },
    { ...fetch, type: 'ok', value: records },
  ];
  const path = join(directory, files.history);
  writeFileSync(join(directory, files.run), serialise({ ...record, workload: 'log' }));
  writeFileSync(path, events.map((event) => `${JSON.stringify(event)}\n`).join(''));
  expect((await checkDirectory(directory)).results[0]).toMatchObject({ checker: 'log', verdict: { kind } });
  writeFileSync(join(store.path, 'log.edn'), (await faultline('export', directory, '--format', 'jepsen')).stdout);
  expect((await faultline('check', 'log.edn', '--model', 'log')).stdout).toMatch(new RegExp(`^${kind}`));
});

test('the CLI does not rename the get operation of write-once', async () => {
  const load = { system: 'paxos', workload: 'write-once', nemesis: 'none', rate: 60, timeLimit: '4s' };
  const { directory } = await stored('command-line', { ...simulated, ...load });
  const exported = join(store.path, 'write-once.edn');
  writeFileSync(exported, (await faultline('export', directory, '--format', 'jepsen')).stdout);
  const again = await faultline('export', exported, '--format', 'jepsen');
  expect(again.stdout).toContain(':f :get');
  for (const args of [
    [directory],
    [directory, '--follow'],
    [directory, '--follow', '--model', 'write-once'],
    [directory, exported, '--model', 'write-once'],
  ])
    expect(await faultline('check', ...args), args.join(' ')).toMatchObject({ code: 0 });
});

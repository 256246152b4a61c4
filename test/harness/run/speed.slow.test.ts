import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { defaults, plan } from '../../../harness/run/plan.ts';
import { runAndStore } from '../../../harness/run/stored-run.ts';
import { faultline, summaryOfRun, temporaryStore } from '../../support/command-line.ts';
import { nightly } from '../../support/nightly.ts';
import { canTrace } from '../environments/tracer/traced.ts';

const store = temporaryStore();
afterAll(store.remove);

const testdata = join(import.meta.dirname, '../../testdata');
const server = ['--system', join(testdata, 'systems/watchdog/watchdog.yaml'), '--store', store.path];
const run = (defect: string) =>
  summaryOfRun(...server, ...`--workload set --rate 60 --time-limit 3s --speed 3 --option defect=${defect}`.split(' '));
const speedOf = ({ dir }: { dir: string }) => JSON.parse(readFileSync(join(dir, 'run.json'), 'utf8')).speed;

describe.runIf(canTrace)('on fast clocks', () => {
  test('lost data stays a violation of the fast run, and replays at normal speed', async () => {
    const summary = await run('loss');
    expect([summary.verdict, speedOf(summary)]).toEqual(['violation', 3]);
    const { stdout } = await faultline('replay', summary.dir, '--speed', '1', '--json', '--store', store.path);
    const [{ run: replayed }] = JSON.parse(stdout);
    expect([replayed.verdict, speedOf(replayed)]).toEqual(['violation', undefined]);
  });

  test('a stale read through a lease on a real clock is put down to the speed', nightly, async () => {
    const flags =
      '--workload set --rate 60 --time-limit 1500ms --speed 8 --concurrency 10 --request-timeout 10s --seed 1';
    const summary = await summaryOfRun(...server, ...flags.split(' '), '--option', 'defect=real-lease');
    expect(summary).toMatchObject({
      verdict: 'undecided',
      why: expect.stringContaining('3 replays failed at speed 8'),
    });
  });

  test('a crash counts once it recurs at normal speed', nightly, async () => {
    const summary = await run('crash');
    expect([summary.verdict, speedOf(summary)]).toEqual(['violation', undefined]);
    expect(summary.notes?.join()).toContain('confirms a finding of a run at speed 3');
  });

  test('a search that has ended leaves a crash unconfirmed, and says how to replay it', async () => {
    const request = { system: server[1]!, workload: 'set', nodes: 1, rate: 60, timeLimit: '3s', speed: 3, seed: 1 };
    const { verdict } = await runAndStore({
      plan: plan({ ...defaults, ...request, bugs: [], options: { defect: 'crash' } }),
      store: store.path,
      signal: new AbortController().signal,
      quiet: true,
      loadEndsByMs: -Infinity,
    });
    expect(verdict).toMatchObject({ verdict: 'undecided', why: expect.stringContaining('the clocks ran at speed 3') });
    expect(verdict.notes?.join()).toMatch(/the search ended before a replay .* --speed 1/);
  });

  test("a watchdog's exit is undecided, also when the run is checked again", nightly, async () => {
    const summary = await run('watchdog');
    expect(summary).toMatchObject({ verdict: 'undecided', why: expect.stringContaining('the clocks ran at speed 3') });
    expect(summary.notes?.join()).toContain('replay at normal speed showed no violation');
    expect(summary.overload).toBeUndefined();
    expect((await faultline('check', summary.dir)).code).toBe(2);
  });

  test('a correct service keeps its leases, which the history has in real time', async () => {
    const flags = '--workload lock --rate 100 --time-limit 8s --speed 5 --seed 1'.split(' ');
    const summary = await summaryOfRun(
      '--system',
      join(testdata, 'leases/leases.yaml'),
      '--store',
      store.path,
      ...flags,
    );
    expect(summary.verdict, summary.why).toBe('pass');
    expect(readFileSync(join(summary.dir, 'history.jsonl'), 'utf8')).toMatch(/"ttlMs":200\b/);
  });

  test(
    'a campaign repeats a run at normal speed if its cluster does not start, and a single run does not',
    nightly,
    async () => {
      const flags = '--workload set --nemesis pause --rate 60 --time-limit 2s --speed 10 --option defect=slow-start';
      const { stdout } = await faultline('campaign', ...server, ...flags.split(' '), '--json');
      const repeated = JSON.parse(stdout.split('\n')[0]!);
      expect([repeated.verdict, speedOf(repeated)], repeated.why).toEqual(['pass', undefined]);
      expect(repeated.notes).toContainEqual(expect.stringMatching(/did not start at speed 10.*the start timed out/s));

      const single = await faultline('run', ...server, ...flags.split(' '));
      expect(single.stdout + single.stderr).toContain('the start timed out');
      expect(single.code).not.toBe(0);
    },
  );

  test('a search measures its system before the first run', async () => {
    const flags = '--for 1ms --time-limit 3s --speed 2 --option defect=loss'.split(' ');
    const { code, stdout, stderr } = await faultline('campaign', ...server, ...flags);
    expect(stderr).toMatch(/^measured start [\d.]+ s, restart [\d.]+ s, .*; the nodes' clocks run 2 times as fast$/m);
    expect(code, stdout).toBe(1);
  });
});

test('--plan lists the runs', async () => {
  const { code, stdout, stderr } = await faultline('campaign', '--plan', '--seed', '1', '--shard', '1/8');
  expect(code).toBe(0);
  expect(stdout).toMatch(/^(npx faultline run --system raft-kv .* --seed \d+.*\n){2}$/);
  expect(stderr).toContain('2 runs of npx faultline campaign --seed 1');
});

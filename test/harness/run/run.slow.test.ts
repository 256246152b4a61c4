import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { readLive } from '../../../harness/environments/processes/read-live.ts';
import type { RunSummary } from '../../../harness/store/run-summary.ts';
import { faultline, isAlive, start, temporaryStore } from '../../support/command-line.ts';
import { needsNode20, node20 } from '../../support/oldest-node.ts';

/** End-to-end tests through the CLI, with real servers and real faults. */
const store = temporaryStore();
// `clean` would also remove containers that concurrent Docker tests leave behind on purpose.
vi.stubEnv('DOCKER_HOST', 'unix:///nowhere');
afterAll(() => {
  vi.unstubAllEnvs();
  store.remove();
});

const common = ['--system', 'raft-kv', '--nodes', '3', '--rate', '200', '--store', store.path];
const run = (...args: string[]) => ['run', ...common, ...args];
const summaryOf = (stdout: string) => JSON.parse(stdout) as RunSummary;
const live = () => readLive(join(store.path, '.live')).flatMap((file) => (file.kind === 'run' ? [file.run] : []));

describe('a run', () => {
  test('passes on the correct build, is stored, and can be checked again from its file', async () => {
    const args = run('--workload', 'set', '--nemesis', 'kill', '--time-limit', '6s', '--seed', '11', '--json');
    const { code, stdout, stderr } = await faultline(...args);
    expect(stderr).toBe('');
    const summary = summaryOf(stdout);
    expect(summary).toMatchObject({ verdict: 'pass', system: 'raft-kv', workload: 'set', nemesis: 'kill', seed: 11 });
    expect(code).toBe(0);
    expect(summary.faults).toMatchObject([{ name: 'kill' }]);
    expect(summary.faults[0]!.proven).toBeGreaterThan(0);
    for (const file of ['run.json', 'history.jsonl', 'verdict.json', 'report.html', 'n1.log']) {
      expect(existsSync(join(summary.dir, file)), file).toBe(true);
    }
    const again = await faultline('check', summary.dir, '--json');
    expect(JSON.parse(again.stdout)).toMatchObject({ verdict: 'pass' });
    expect(again.code).toBe(0);
    const runs = await faultline('runs', '--store', store.path, '--json');
    expect(JSON.parse(runs.stdout)[0]).toMatchObject({ directory: summary.dir, verdict: 'pass' });
    expect(live()).toEqual([]);
  });

  test('with a planted bug stops at the violation, in two simultaneous runs with one seed, one on Node 20', async (context) => {
    needsNode20(context);
    const args = run(
      '--workload',
      'register',
      '--nemesis',
      'partition',
      '--bug',
      'stale-follower-read',
      '--time-limit',
      '60s',
      '--stop-on-violation',
      '--seed',
      '3',
      '--json',
    );
    const both = await Promise.all([faultline(...args), start(args, { node: node20! }).ended]);
    expect(both.map(({ stderr }) => stderr)).toEqual(['', '']);
    const summaries = both.map(({ stdout }) => summaryOf(stdout));
    expect(both.map(({ code }) => code)).toEqual([1, 1]);
    expect(summaries[0]!.dir).not.toBe(summaries[1]!.dir);
    for (const { dir, why } of summaries) {
      const stored = (file: string) => JSON.parse(readFileSync(join(dir, file), 'utf8'));
      expect(why).toMatch(/^not linearizable: no order explains /);
      expect(stored('run.json').phases).toMatchObject(['start', 'ready', 'load', 'stop'].map((name) => ({ name })));
      expect(stored('verdict.json').coverage).toContainEqual(
        expect.objectContaining({
          name: 'completed',
          ok: false,
          what: expect.stringMatching(/^stopped early: not linearizable: .*"rx?\d+"/),
        }),
      );
      expect(existsSync(join(dir, 'report.html'))).toBe(true);
    }
    const again = await faultline('check', join(summaries[0]!.dir, 'history.jsonl'), '--json');
    expect(JSON.parse(again.stdout)).toMatchObject({ verdict: 'violation' });
    expect(again.code).toBe(1);
  });
});

describe('a harness that stops early', () => {
  const args = run('--workload', 'register', '--nemesis', 'pause', '--time-limit', '60s');

  test('after kill -9, no process remains, the history can be checked, and there is nothing to clean', async () => {
    const { child, ended, said } = start(args);
    await said('load ');
    await new Promise((resolve) => setTimeout(resolve, 2500)); // wait for the first pause: stopped processes must exit too
    const [before] = live();
    const pids = [...before!.processes.map(({ pid }) => pid), before!.keeper.pid];
    expect(pids.filter(isAlive).length).toBeGreaterThanOrEqual(4);
    child.kill('SIGKILL');
    const { stderr } = await ended;
    for (let waited = 0; pids.some(isAlive) && waited < 5000; waited += 50)
      await new Promise((resolve) => setTimeout(resolve, 50));
    expect(pids.filter(isAlive)).toEqual([]);
    const directory = /, (\/.*)/.exec(stderr)![1]!;
    const checked = await faultline('check', directory, '--json');
    const why = expect.stringMatching(/^the run has no verdict: it is still running, or was killed/);
    expect(JSON.parse(checked.stdout)).toMatchObject({ verdict: 'undecided', why });
    expect(JSON.parse(checked.stdout).operations).toBeGreaterThan(100);
    const cleaned = await faultline('clean', '--store', store.path);
    expect(cleaned).toMatchObject({ code: 0, stdout: 'nothing to clean\n' });
    expect(before!.dataDirectory !== null && existsSync(before!.dataDirectory)).toBe(false);
    const report = await faultline('report', directory);
    expect(report.code).toBe(0);
  });

  test('interrupted: ends undecided, with a partial report', async () => {
    const { child, ended, said } = start(args);
    await said('load ');
    await new Promise((resolve) => setTimeout(resolve, 2000));
    const pids = live().flatMap(({ processes }) => processes.map(({ pid }) => pid));
    child.kill('SIGINT');
    const { code, stdout } = await ended;
    expect(code).toBe(2);
    expect(stdout).toContain('the run was interrupted (stopped by SIGINT)');
    const report = /report {2}(\/.*)/.exec(stdout)![1]!;
    expect(readFileSync(report, 'utf8')).toContain('interrupted');
    expect(pids.filter(isAlive)).toEqual([]);
    expect(live()).toEqual([]);
  });
});

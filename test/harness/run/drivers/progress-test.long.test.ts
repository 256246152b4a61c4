import { describe, expect, test } from 'vitest';
import type { SimulatedRun } from '../../../../harness/extensions/simulation/seeds/one-run.ts';
import { defaults, plan } from '../../../../harness/run/plan.ts';
import { runAndStore } from '../../../../harness/run/stored-run.ts';
import { progressChecker } from '../../../../harness/run/verdict/witnesses.ts';
import { temporaryStore } from '../../../support/command-line.ts';
import { simulate } from '../../environments/simulation.ts';

const findingOf = ({ verdict }: SimulatedRun) => verdict.findings.find(({ checker }) => checker === progressChecker);

describe('the progress test', () => {
  test('a healthy majority makes progress regardless of the minority', async () => {
    const outages = new Set<string>();
    for (let seed = 1; seed <= 12; seed++) {
      const run = await simulate({ nemesis: 'kill', timeLimit: '3s', seed });
      expect(findingOf(run)).toMatchObject({ verdict: 'pass' });
      outages.add(/"f":"minority-start","value":\{"outage":"([\w-]+)"/.exec(run.history)![1]!);
    }
    expect(outages.size).toBeGreaterThan(2);
  });

  test('a cluster with almost no load is not reported as stalled', async () => {
    const run = await simulate({ workload: 'set', rate: 1, timeLimit: '3s', seed: 1 });
    expect(findingOf(run)).toMatchObject({ verdict: 'pass' });
    expect(run.verdict.verdict).toBe('undecided');
  });

  test('a new server that can catch up is the only node taken down', async () => {
    const lost = async (rate: number): Promise<string> => {
      const run = await simulate({ system: 'vr-kv', nodes: 4, rate, timeLimit: '3s', seed: 1 });
      expect(findingOf(run)).toMatchObject({ verdict: 'pass' });
      return /"f":"minority-start","value":(\{.*?\})/.exec(run.history)![1]!;
    };
    expect(JSON.parse(await lost(20))).toMatchObject({ outage: 'cut-off', nodes: [expect.any(String)] });
    expect(JSON.parse(await lost(200))).toMatchObject({
      outage: 'new',
      nodes: [expect.any(String), expect.any(String)],
    });
  });

  test('a cluster that stalls without its leader violates progress', async () => {
    const found: (string | undefined)[] = [];
    for (let seed = 1; seed <= 5; seed++) {
      const run = await simulate({ bugs: ['no-check-quorum'], timeLimit: '3s', seed });
      const { verdict, why } = findingOf(run)!;
      expect(run.verdict.verdict).toBe(verdict);
      if (verdict === 'violation') found.push(why);
    }
    expect(found).toContainEqual(expect.stringMatching(/^no progress: with only .*n\d unable to receive/));
  });

  test('a cluster that stalls with all nodes up and rejects membership changes violates progress', async () => {
    const asked = { workload: 'fenced-lock', nemesis: 'disk', nodes: 4, rate: 80, timeLimit: '8s', seed: 23 };
    const run = await simulate({ ...asked, bugs: ['ack-before-fsync'] });
    expect(findingOf(run)).toMatchObject({
      verdict: 'violation',
      why: expect.stringMatching(/^no progress: with all nodes healthy/),
    });
  });

  test('a system that needs all nodes keeps them and must make progress', async () => {
    const run = await simulate({ system: 'two-phase-commit', workload: 'bank', nemesis: 'kill', timeLimit: '3s' });
    expect(run.history).toContain('"f":"minority-start","value":{}');
    expect(findingOf(run)).toMatchObject({ verdict: 'pass' });
  });

  test('a system that guarantees responses must not keep dropping operations with a minority down', async () => {
    const asked = { system: 'balancer', workload: 'calls', timeLimit: '1s', rate: 200, seed: 1 };
    expect(findingOf(await simulate(asked))).toMatchObject({ verdict: 'pass' });
    expect(findingOf(await simulate({ ...asked, bugs: ['health-check-lies'] }))).toMatchObject({
      verdict: 'violation',
      why: expect.stringMatching(
        /^no progress: with only .*n\d unable to receive, \d+ of \d+ operations got no response$/,
      ),
    });
  });

  test('a run interrupted before the first election is not a violation', async () => {
    const store = temporaryStore();
    const request = { ...defaults, workload: 'register', environment: 'simulated', seed: 1, bugs: [], options: {} };
    const signal = AbortSignal.abort('stopped by a test');
    const { verdict } = await runAndStore({ plan: plan(request), store: store.path, signal, quiet: true });
    expect(verdict).toMatchObject({ verdict: 'undecided', why: expect.stringContaining('stopped by a test') });
    store.remove();
  });
});

import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { simulateSeed } from '../../../../../harness/extensions/simulation/seeds/one-run.ts';
import { endlessLoop, StalledSimulation } from '../../../../../harness/extensions/simulation/simulator/core/stalled.ts';
import { defaults, plan, type RunRequest } from '../../../../../harness/run/plan.ts';
import { runAndStore } from '../../../../../harness/run/stored-run.ts';
import { temporaryStore } from '../../../../support/command-line.ts';

/** A number is the virtual time of an endless loop, in seconds. */
type Attempt = number | 'clean' | 'stalled';
let attempts: Attempt[] = [];

vi.mock(import('../../../../../harness/extensions/simulation/environment/simulated.ts'), async (original) => {
  const real = await original();
  function simulatedEnvironment(): ReturnType<typeof real.simulatedEnvironment> {
    const environment = real.simulatedEnvironment();
    const attempt = attempts.shift();
    const crashes = () =>
      typeof attempt === 'number' ? [{ node: 'n1', atNs: attempt * 1e9, how: endlessLoop, logTail: '' }] : [];
    environment.time.after(1000, () => {
      if (attempt === 'stalled') throw new StalledSimulation('stalled');
    });
    return { ...environment, start: async (...args) => Object.assign(await environment.start(...args), { crashes }) };
  }
  return { ...real, simulatedEnvironment };
});

const store = temporaryStore();
afterAll(() => store.remove());

const request: RunRequest = {
  ...defaults,
  system: 'raft-kv',
  workload: 'register',
  nemesis: 'none',
  environment: 'simulated',
  nodes: 1,
  rate: 50,
  timeLimit: '3s',
  seed: 1,
  bugs: [],
  options: {},
};

describe.each<[Attempt[], string, RegExp]>([
  [[1, 1], 'violation', /n1 crashed at 1\S* s with an endless loop/],
  [[1, 'clean'], 'pass', /no violation/],
  [[1, 2], 'undecided', /on n1 at 2\S* s, but in another run of the seed on n1 at 1.*FAULTLINE_CALLBACK_TIMEOUT/],
  [['stalled', 1, 'stalled', 1], 'violation', /an endless loop/],
])('the attempts %j end in %s', (given, verdict, why) => {
  test('for a seed', async () => {
    attempts = [...given];
    const { report } = await simulateSeed({ request, repeat: 'on-violation' });
    expect(report).toMatchObject({ verdict, safety: verdict, why: expect.stringMatching(why) });
    expect([attempts, report.divergence]).toEqual([[], undefined]);
  });

  test('for a stored run, which has only the last attempt', async () => {
    attempts = [...given];
    const { signal } = new AbortController();
    const { directory } = await runAndStore({
      plan: plan(request),
      store: join(store.path, given.join()),
      signal,
      quiet: true,
    });
    const stored = JSON.parse(readFileSync(join(directory, 'verdict.json'), 'utf8'));
    expect(stored).toMatchObject({ verdict, why: expect.stringMatching(why) });
    expect(readdirSync(dirname(directory)).filter((name) => name !== 'latest')).toHaveLength(1);
  });
});

import { describe, expect, test } from 'vitest';
import { divergenceOf } from '../../../../../harness/extensions/simulation/seeds/divergence.ts';
import type { SeedJob, SeedReport } from '../../../../../harness/extensions/simulation/seeds/one-run.ts';
import { simulateSeeds } from '../../../../../harness/extensions/simulation/seeds/seeds.ts';
import { swarmRequest } from '../../../../../harness/extensions/simulation/seeds/swarm.ts';

const traceOf = (...values: unknown[]) => ({
  history: values
    .map((value, index) => `${JSON.stringify({ index, time: 1.5e9, process: 0, type: 'ok', f: 'read', value })}\n`)
    .join(''),
  crashes: [],
});

describe('two runs of a seed', () => {
  test('do not diverge if they are equal', () => {
    expect(divergenceOf(traceOf(1, 2), traceOf(1, 2))).toBeUndefined();
  });

  test('diverge at the first event that differs or is missing', () => {
    expect(divergenceOf(traceOf(1, 2, 3), traceOf(1, 5, 6))).toEqual({
      event: 1,
      first: '1.5 s, process 0: ok read {"value":2}',
      second: '1.5 s, process 0: ok read {"value":5}',
    });
    expect(divergenceOf(traceOf(1), traceOf(1, 2))).toMatchObject({ event: 1, first: 'the history ends' });
    expect(divergenceOf(traceOf(1, 2), traceOf(1))).toMatchObject({ event: 1, second: 'the history ends' });
  });

  test('diverge if a node crashes in only one', () => {
    const crashes = [{ node: 'n2', atNs: 2e9, how: 'exit code 1', logTail: '' }];
    expect(divergenceOf(traceOf(1), { ...traceOf(1), crashes })).toEqual({
      event: 1,
      first: 'no node crashed',
      second: '2 s, n2 crashed with exit code 1',
    });
  });

  test('show the difference within a long event', () => {
    const padding = 'x'.repeat(5000);
    const { first, second } = divergenceOf(traceOf(`${padding}A${padding}`), traceOf(`${padding}B${padding}`))!;
    expect(first).toMatch(/^1\.5 s.*xAx/);
    expect(second).toContain('xBx');
    expect(first.length).toBeLessThan(310);
  });
});

describe('a range of seeds', () => {
  const simulateWith = (onJob: (job: SeedJob) => void) =>
    simulateSeeds({
      executor: {
        capacity: 2,
        withdraw: async () => ({ violations: new Map() }),
        async run(job) {
          onJob(job);
          return { report: { seed: job.request.seed, verdict: 'pass' } as SeedReport };
        },
      },
      requestOf: (seed) => swarmRequest({ system: 'raft-kv' }, seed),
      from: 4,
      to: 20,
      stopAfter: 1,
      checksDeterminism: true,
      signal: new AbortController().signal,
    });

  test('repeats the first seed, and the others if they fail', async () => {
    const repeats: SeedJob['repeat'][] = [];
    await simulateWith(({ repeat }) => repeats.push(repeat));
    expect(repeats).toEqual(['always', ...Array(16).fill('on-violation')]);
  });

  test('stops on all threads after an error', async () => {
    let last = 0;
    const work = simulateWith(({ request: { seed } }) => {
      last = seed;
      if (seed === 6) throw new Error('refused');
    });
    await expect(work).rejects.toThrow('refused');
    expect(last).toBeLessThan(9);
  });
});

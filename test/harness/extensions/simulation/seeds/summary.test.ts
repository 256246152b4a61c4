import { describe, expect, test } from 'vitest';
import { resultsOfSeeds } from '../../../../../harness/extensions/simulation/seeds/ci-results.ts';
import type { SeedReport } from '../../../../../harness/extensions/simulation/seeds/one-run.ts';
import { formatSeedsSummary, summarise } from '../../../../../harness/extensions/simulation/seeds/summary.ts';
import { swarmRequest } from '../../../../../harness/extensions/simulation/seeds/swarm.ts';
import { doubt } from '../../../../../harness/store/doubts.ts';

const quiet: SeedReport = {
  seed: 1,
  verdict: 'pass',
  why: '',
  safety: 'pass',
  progress: 'pass',
  shown: { 'kill took hold': true },
  events: 10,
  virtualSeconds: 2,
  reached: { 'snapshot-installed': 3 },
  catches: [],
  wallSeconds: 0.1,
  hash: 'a',
};

const of = (changes: readonly Partial<SeedReport>[], asked = changes.length) =>
  summarise({
    system: 'raft-kv',
    requestOf: (seed) => swarmRequest({ system: 'raft-kv' }, seed),
    reports: changes.map((change, seed) => ({ ...quiet, seed, ...change })),
    asked,
    wallSeconds: 1,
  });

describe('the summary of many seeds', () => {
  const open = {
    verdict: 'undecided',
    doubts: [doubt('untested-fault', '')],
    shown: { 'kill took hold': false },
  } as const;

  test('requires most seeds, not all, to meet each coverage requirement', () => {
    expect(of([{}, open])).toMatchObject({ verdict: 'pass', notShown: [] });
    expect(of([{}, open, open])).toMatchObject({ verdict: 'undecided', notShown: ['kill took hold'] });
  });

  test('shows each kind of note once, with a seed that has it', () => {
    const text = formatSeedsSummary(
      of([{}, { notes: ['3 calls had no route'] }, { notes: ['4 calls had no route', 'other'] }]),
    );
    expect(text.match(/^note.*/gm)).toEqual(['note  seed 1: 3 calls had no route', 'note  seed 2: other']);
  });

  test('is undecided if a checker could not decide one seed', () => {
    expect(of([{}, {}, { verdict: 'undecided', safety: 'undecided' }]).verdict).toBe('undecided');
  });

  test('is undecided if a seed was not simulated', () => {
    expect(of([{}, {}], 3).verdict).toBe('undecided');
  });

  test('explains in the line of the verdict why it is undecided although no seed is', () => {
    expect(formatSeedsSummary(of([open]))).toMatch(
      /^undecided .* failures, but most seeds missed .*: kill took hold$/m,
    );
    expect(formatSeedsSummary(of([{}], 2))).toMatch(/^undecided .* failures, but not all requested seeds/m);
  });

  test('reports safety and progress separately, and either as a violation', () => {
    const unsafe = of([{ verdict: 'violation', safety: 'violation', why: 'stale' }]);
    expect(unsafe).toMatchObject({
      verdict: 'violation',
      violations: [{ seed: 0, why: 'stale' }],
      progressFailures: [],
    });
    const stuck = of([{ verdict: 'violation', progress: 'violation' }]);
    expect(stuck).toMatchObject({ verdict: 'violation', violations: [], progressFailures: [{ seed: 0 }] });
  });

  test('never passes a seed whose runs differ, and offers no replay for it', () => {
    const divergence = { event: 7, first: 'read 1', second: 'read 2' };
    expect(of([{}, { divergence }])).toMatchObject({ verdict: 'undecided', nondeterministic: [{ seed: 1, event: 7 }] });
    const summary = of([{ verdict: 'violation', safety: 'violation', why: 'stale', divergence }]);
    expect(summary.verdict).toBe('violation');
    const results = resultsOfSeeds({ system: 'raft-kv', title: 'swarm', startedAt: new Date(0), summary });
    for (const text of [formatSeedsSummary(summary), JSON.stringify(results.cases), JSON.stringify(results.problems)]) {
      expect(text).toMatch(/event 7[\s\S]*read 1[\s\S]*read 2/);
      expect(text).not.toContain('npx');
    }
  });

  test('lists milestones rarest first, including those never reached', () => {
    const [first] = Object.entries(of([{}, {}]).reached);
    expect(first![1]).toBe(0);
    expect(Object.entries(of([{}, {}]).reached).at(-1)).toEqual(['snapshot-installed', 2]);
  });
});

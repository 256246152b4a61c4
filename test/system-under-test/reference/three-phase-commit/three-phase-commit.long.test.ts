import { describe, expect, test } from 'vitest';
import { bugs } from '../../../../system-under-test/reference/three-phase-commit/bugs.ts';
import { program } from '../../../../system-under-test/reference/three-phase-commit/program.ts';
import { rules } from '../../../../system-under-test/reference/three-phase-commit/rules.ts';
import { rules as twoPhaseRules } from '../../../../system-under-test/reference/two-phase-commit/rules.ts';
import { simulate } from '../../../harness/environments/simulation.ts';
import { appendToAll, CommitCluster, keyAt } from '../../kit/atomic-commit/cluster.ts';
import { everyCrash } from '../../kit/atomic-commit/crash-points.ts';

test.each(['quorum', 'classic'])(
  'mode=%s: a transaction is atomic when any node crashes after any message',
  async (mode) => {
    expect(await everyCrash(program, { options: { mode } })).toEqual([]);
  },
);

test('a commit quorum and an abort quorum always intersect', () => {
  for (let writers = 1; writers <= 9; writers++) {
    const { commit, abort } = rules.quorums('quorum', { writers, answered: 0, isComplete: false });
    expect(commit + abort).toBeGreaterThan(writers);
    expect(Math.max(commit, abort)).toBeLessThanOrEqual(writers);
  }
});

test('participants decide a transaction whose coordinator has crashed', async () => {
  const cluster = await CommitCluster.start(program);
  let votes = 0;
  cluster.universe.copies = (_, to, letter) => {
    const { message } = letter as { readonly message: { readonly reply?: unknown } };
    if (to === 'n1' && message.reply === 'yes' && ++votes === 2) cluster.crash('n1');
    return 1;
  };
  cluster.ask('n1', 'txn', { ops: appendToAll(1) });
  await cluster.universe.pass(2000);
  expect(cluster.isUp('n1')).toBe(false);
  expect(await cluster.answer('n2', 'txn', { ops: [['append', keyAt('n2'), 2]] })).toMatchObject({ ok: true });
});

describe('the classic protocol reaches conflicting decisions during a partition', () => {
  const cut = {
    system: 'three-phase-commit',
    workload: 'bank',
    nemesis: 'partitioned-participant',
    nodes: 3,
    rate: 300,
  } as const;

  test('the run is a violation, and its report marks it as expected', async () => {
    const options = { mode: 'classic' };
    const found = [];
    for (let seed = 1; seed <= 4 && found.length === 0; seed++) {
      const { verdict } = await simulate({ ...cut, options, seed, timeLimit: '15s' });
      if (verdict.verdict === 'violation') found.push(verdict.diagnosis?.expected);
    }
    expect(found).toEqual([{ why: expect.stringContaining('silent'), source: expect.stringContaining('Skeen') }]);
  });
});

test('every rule has a planted bug, here or in two-phase commit', () => {
  const planted = bugs.flatMap(({ wrong }) => Object.keys(wrong));
  const own = Object.keys(rules).filter((name) => !Object.hasOwn(twoPhaseRules, name));
  expect(planted.sort()).toEqual(own.sort());
});

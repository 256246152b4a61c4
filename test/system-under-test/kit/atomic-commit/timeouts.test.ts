import { expect, test } from 'vitest';
import { program as threePhaseCommit } from '../../../../system-under-test/reference/three-phase-commit/program.ts';
import { program as twoPhaseCommit } from '../../../../system-under-test/reference/two-phase-commit/program.ts';
import { appendToAll, CommitCluster } from './cluster.ts';

/** A round trip takes 2 ms. */
const tooShort = { 'timeout-ms': '1', 'lock-wait-ms': '1' };

test.each(Object.entries({ twoPhaseCommit, threePhaseCommit }))(
  '%s commits although every reply exceeds the initial timeout',
  async (_, program) => {
    const cluster = await CommitCluster.start(program, { options: tooShort });
    expect(await cluster.answer('n1', 'txn', { ops: appendToAll(1) })).toMatchObject({ ok: true });
    expect(await cluster.read('n2')).toEqual([[1], [1], [1]]);
  },
);

test('a coordinator stops resending the decision once all participants have acknowledged it', async () => {
  const cluster = await CommitCluster.start(twoPhaseCommit, { options: tooShort });
  let decisionsSent = 0;
  cluster.universe.copies = (_, __, message) => {
    if (JSON.stringify(message).includes('"decision":"committed"')) decisionsSent++;
    return 1;
  };
  expect(await cluster.answer('n1', 'txn', { ops: appendToAll(1) })).toMatchObject({ ok: true });
  await cluster.universe.pass(100);
  expect(decisionsSent).toBeGreaterThan(0);
  const before = decisionsSent;
  await cluster.universe.pass(100);
  expect(decisionsSent).toBe(before);
});

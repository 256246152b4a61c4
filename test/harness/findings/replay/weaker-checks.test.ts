import { expect, test } from 'vitest';
import { baselineOf } from '../../../../harness/findings/replay/baseline.ts';
import { weakerChecks } from '../../../../harness/findings/replay/weaker-checks.ts';
import { verdictOf } from '../../../../harness/run/verdict/verdict.ts';
import { evidenceOf } from '../../run/verdict/script.ts';

function runOf({ bound = 'bound=2', status = 'term=1 applied=7 digest=a', guarantees = {}, record = {} }) {
  const evidence = evidenceOf(`run ${bound}\n0..2 write ok\n1 status n1 ${status}`);
  const { run, observations } = evidence;
  Object.assign(observations.guarantees, { logErrors: ['panic'], ...guarantees });
  return { record: { ...run, ...record }, observations, verdict: verdictOf(evidence, []) };
}

test.each([
  [{ guarantees: { logErrors: ['other'] } }, "'logErrors' no longer has 'panic'"],
  [{ guarantees: { operations: ['read'] } }, "'operations' no longer has 'write'"],
  [{ guarantees: { needs: { serving: ['n1'], required: ['n1'], quorum: 'any' } } }, "'progress.needs' has changed"],
  [{ record: { reads: 'eventual' } }, "the system now has 'reads: eventual'"],
  [{ bound: 'bound=3' }, 'the progress bound is no longer 2 s'],
  [{ bound: '' }, 'the progress bound is no longer 2 s'],
  [{ status: 'term=1 applied=7' }, "the status no longer has 'digest'"],
  [{ status: 'applied=7 digest=a' }, "the status no longer has 'term'"],
])('a replay with %j checks less', (changes, reason) => {
  expect(weakerChecks(runOf(changes), baselineOf(runOf({})))).toEqual([reason]);
});

test('stricter checks can confirm a fix', () => {
  expect(
    weakerChecks(runOf({ bound: 'bound=1', guarantees: { logErrors: ['panic', 'fatal'] } }), baselineOf(runOf({}))),
  ).toEqual([]);
});

test('a run without observations needs the check that it failed', () => {
  const { record, verdict } = runOf({});
  verdict.findings.push({ checker: 'replicas agree', verdict: 'violation', why: 'they differ', operations: [] });
  expect(weakerChecks(runOf({}), baselineOf({ record, verdict }))).toEqual(["the check 'replicas agree' did not run"]);
});

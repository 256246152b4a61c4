import { expect, test } from 'vitest';
import type { Checker } from '../../../../checkers/checker.ts';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import { runCheckExplainers } from '../../../../harness/diagnosis/failures/run-checks.ts';
import { stalled } from '../../../../harness/run/drivers/progress-test.ts';
import { withinLimits } from '../../../../harness/run/verdict/figures.ts';
import { replicaCheckers } from '../../../../harness/run/verdict/replicas.ts';
import { makesProgress, stayedUp, wellFormed, witness } from '../../../../harness/run/verdict/witnesses.ts';
import { findingRecord } from '../../../../harness/store/run-record.ts';
import { eventsOf } from '../../../checkers/history/events.ts';
import { unlimited } from '../../../checkers/properties/check-helpers.ts';

const error = 'n2 replied with no body';
const history = historyOf(
  eventsOf([
    [0, 'invoke', 'write', { key: 'x', value: 1 }],
    [0, 'ok', 'write', { key: 'x', value: 1, node: 'n1' }],
    [1, 'invoke', 'write', { key: 'x', value: 2 }],
    [1, 'info', 'write', { key: 'x', value: 2, node: 'n2', error }],
  ]),
);

/** Replaces the message, to show that the explanation does not depend on it. */
function explain(checker: Checker) {
  const finding = findingRecord(checker.check(history, unlimited));
  expect(finding.verdict).toBe('violation');
  return runCheckExplainers[finding.checker]!({ ...finding, why: 'reworded' }, history);
}

const crash = (logTail: string) => ({ node: 'n2', atNs: 4e9, how: 'exit code 1', logTail });
const replicas = (...digests: string[]) =>
  digests.map((digest, at) => ({ node: `n${at + 1}`, fromNs: 1, toNs: 2, count: 1, applied: 17, digest }));
const noProgress = stalled({
  minority: { outage: 'dead', nodes: ['n3'] },
  withinMs: 7500,
  afterMs: undefined,
  refused: true,
  responses: { completed: 0, missing: 0 },
});

test.each([
  ['n2 crashed: revision 150 not locked', stayedUp([crash('revision 150 not locked'), crash('other')])],
  ['n2 crashed: a b c d e f g h i j…', stayedUp([crash('a b c d e f g h i j k l')])],
  ['n1 and n3 hold different states after the same entries', replicaCheckers(replicas('a', 'a', 'b'))[0]!],
  [
    'Replicas hold different states after the same entries',
    witness('replicas agree', 'a group differs', { nodes: [] }),
  ],
  ['No progress with only n3 dead', makesProgress(noProgress)],
  ['A rejoining node deposed a healthy leader', makesProgress({ problem: 'needless election', why: 'w' })],
  ['The cluster did not recover after all faults were healed', makesProgress({ problem: 'no recovery', why: 'w' })],
  ['2 responses violated the protocol', wellFormed([{ error }, { error }])],
])('the details of a finding give its headline: %s', (headline, checker) => {
  expect(explain(checker).headline).toBe(headline);
});

test('a malformed response is located in the history, and quoted if a node sent it', () => {
  const failure = explain(wellFormed([{ f: 'write', error }], { quotesNode: true }));
  expect(failure).toMatchObject({ sentence: error, affected: [{ operation: 2, node: 'n2' }] });
  expect(explain(wellFormed([{ f: 'write', error }])).sentence).toBeUndefined();
});

test('only a lack of availability affects operations', () => {
  const figures = { availability: 0.5, messagesPerOp: { all: 9, servers: 7 } };
  expect(explain(withinLimits({ availability: 0.9 }, figures, true)[0]!).affected).toMatchObject([{ operation: 2 }]);
  expect(explain(withinLimits({ messagesPerOp: 3 }, figures, true)[0]!).affected).toEqual([]);
});

test.each(Object.keys(runCheckExplainers))('a stored finding of %s without details shows its message', (checker) => {
  const why = 'What an older version wrote';
  expect(runCheckExplainers[checker]!({ checker, verdict: 'violation', why, operations: [] }, history).headline).toBe(
    why,
  );
});

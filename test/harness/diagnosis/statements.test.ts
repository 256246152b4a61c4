import { expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { diagnoseInvariant } from '../../../harness/diagnosis/invariant.ts';
import { factsOf } from '../../../harness/diagnosis/run-facts.ts';
import { withStoredStatements } from '../../../harness/diagnosis/statements.ts';
import { Redaction } from '../../../system-under-test/define/setup/redaction.ts';
import { seatSoldTwice } from '../report/sample-invariants.ts';

test('a cited request shows the redacted statements of its node and time', () => {
  const history = historyOf(seatSoldTwice().events);
  const facts = factsOf(history, { run: undefined, schedule: undefined });
  const during = { from: history.node(0)!, to: 'db1', atNs: history.invokedNs[0]! + 1, parameters: [] };
  const all = [
    { ...during, transaction: 1, text: 'poll', atNs: 0 },
    { ...during, transaction: 2, text: 'poll' },
    { ...during, transaction: 3, text: 'select token', parameters: ['x'.repeat(30)], result: '1 row: token=abc' },
    { ...during, transaction: 4, text: 'insert', parameters: [3, 7], result: 'INSERT 1' },
    { ...during, transaction: 4, text: 'commit', result: 'COMMIT' },
    { ...during, transaction: 5, text: 'elsewhere', parameters: [3, 7], from: 'worker1' },
    { ...during, transaction: 6, text: 'later', parameters: [3, 7], atNs: history.completedNs[0]! + 1 },
  ];
  const diagnosis = diagnoseInvariant(history, { ...facts, statements: { all, redactor: new Redaction(String) } })!;
  expect(diagnosis.story[0]!.details!.slice(3).map((line) => line.replace(/\S+ s db1: /, ''))).toEqual([
    'statements, guessed from node, time and values (?: ambiguous):',
    '? select token ["***"] → 1 row: token=***',
    '  insert [3,7] → INSERT 1',
    '  commit',
  ]);
  expect(withStoredStatements(diagnoseInvariant(history, facts)!, diagnosis)).toEqual(diagnosis);
});

import { expect, test } from 'vitest';
import type { Checker } from '../../../checkers/checker.ts';
import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { linearizable } from '../../../checkers/linearizability/checker.ts';
import { bank } from '../../../checkers/properties/counters/bank.ts';
import { diagnose } from '../../../harness/diagnosis/diagnose.ts';
import { wrongTotal } from '../../../harness/diagnosis/failures/totals.ts';
import { factsOf } from '../../../harness/diagnosis/run-facts.ts';
import { findingRecord } from '../../../harness/store/run-record.ts';
import { integer, pick, randomFrom } from '../../../harness/support/random.ts';
import { unlimited } from '../../checkers/properties/check-helpers.ts';
import { sweep } from '../../checkers/sweep.ts';

type Call = readonly [fromS: number, toS: number, f: string, answer: Partial<HistoryEvent>];

function recorded(calls: readonly Call[]) {
  const events = calls.flatMap(([fromS, toS, f, answer], process): Omit<HistoryEvent, 'index'>[] => [
    { process, f, key: 'c', type: 'invoke', time: fromS * 1e9, ...(f === 'add' && { value: answer.value! }) },
    { process, f, key: 'c', type: 'ok', time: toS * 1e9, node: 'n1', ...answer },
  ]);
  return historyOf(events.sort((a, b) => a.time - b.time).map((event, index) => ({ ...event, index })));
}

/** n2 is paused from 0.1 s to 0.2 s. */
function diagnosisOf(checker: Checker, calls: readonly Call[]) {
  const history = recorded(calls);
  const schedule = { leaders: [], actions: [{ kind: 'pause', node: 'n2', atMs: 100, untilMs: 200 }] } as const;
  const facts = factsOf(history, { run: { nodes: ['n1', 'n2'], phases: [], concurrency: 9 }, schedule });
  const diagnosis = diagnose({ history, findings: [findingRecord(checker.check(history, unlimited))], facts })!;
  const lines = diagnosis.story.flatMap(({ role, text }) => (role === undefined ? [] : [`${role}: ${text}`]));
  return { ...diagnosis, lines };
}

test('a wrong counter is shown with the expected total and its proof', () => {
  const { headline, sentence, lines } = diagnosisOf(linearizable('counter'), [
    ...[1, 2, 3, 4].map((at): Call => [at, at + 0.5, 'add', { value: 10 }]),
    [5, 6, 'read', { value: 40 }],
    [7, 8, 'add', { value: 2 }],
    [9, 10, 'add', { value: -1, result: 7 }],
  ]);
  expect(headline).toBe('Counter c returned 7 instead of 41');
  expect(lines).toEqual([
    'witness: client 4 reads c at n1: 40',
    'cause: client 5 adds 2 to c at n1: ok',
    'culprit: client 6 adds -1 to c at n1: 7 instead of 41',
  ]);
  expect(sentence).toBe('Seen at 10.000 s on n1. Faults between 5.000 s and then: none.');
});

test('two concurrent additions that return the same total refute each other', () => {
  const { lines } = diagnosisOf(linearizable('counter'), [
    [1, 3, 'add', { value: 1, result: 1 }],
    [2, 4, 'add', { value: 1, result: 1 }],
  ]);
  expect(lines).toEqual([
    'witness: client 0 adds 1 to c at n1: 1',
    'culprit: client 1 adds 1 to c at n1: 1 instead of 0 or 2',
  ]);
});

test('no total of a correct counter is refuted', () => {
  for (let seed = 1; seed <= sweep(200); seed++) {
    const random = randomFrom(seed, 'totals');
    let total = 0;
    const calls = Array.from({ length: 25 }, (_, step): Call => {
      const from = 100 + 3 * step - integer(random, 1, 20);
      const to = 100 + 3 * step + integer(random, 1, 20);
      const value = integer(random, -3, 5);
      const kind = pick(random, ['read', 'add', 'add', 'applied', 'dropped']);
      if (kind === 'read') return [from, to, 'read', { value: total }];
      if (kind !== 'dropped') total += value;
      return [from, to, 'add', kind === 'add' ? { value, result: total } : { value, type: 'info' }];
    });
    const history = recorded(calls);
    expect(
      calls.flatMap((_, op) => wrongTotal(history, op) ?? []),
      `seed ${seed}`,
    ).toEqual([]);
  }
});

test('a bank violation blames the odd read, even if it is the first', () => {
  const { affected, lines } = diagnosisOf(
    bank(),
    [4, 5, 5, 5].map((b, at): Call => [at + 1, at + 1.5, 'read', { value: { a: 5, b } }]),
  );
  expect(affected.count).toBe(1);
  expect(lines).toEqual([
    'culprit: client 0 reads c at n1: a total of 9 instead of 10',
    'cause: client 1 reads c at n1: a total of 10',
  ]);
});

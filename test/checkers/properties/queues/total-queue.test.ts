import fc from 'fast-check';
import { expect, test } from 'vitest';
import { notesOf } from '../../../../checkers/framework/notes.ts';
import type { Value } from '../../../../checkers/history/operation.ts';
import { totalQueue } from '../../../../checkers/properties/queues/total-queue.ts';
import type { Short } from '../../history/events.ts';
import { sweep } from '../../sweep.ts';
import { checkEvents, checkShorts, kindsOf } from '../check-helpers.ts';
import { type Call, type Content, eventsOfCalls, layOut } from '../random-operations.ts';

type End = 'ok' | 'fail' | 'info';
const into = (value: Value, type: End = 'ok'): Short[] => [
  [0, 'invoke', 'enqueue', { value }],
  [0, type, 'enqueue', { value }],
];
let process = 1;
const out = (value: Value, type: End = 'ok'): Short[] => {
  process++; // an indeterminate operation retires its process
  return [
    [process, 'invoke', 'dequeue'],
    [process, type, 'dequeue', { value }],
  ];
};
const drain = (value: Value, type: End = 'ok'): Short[] => [
  [999, 'invoke', 'drain'],
  [999, type, 'drain', { value }],
];

test.each<[name: string, shorts: Short[], verdict: string, kinds: string[]]>([
  ['all elements are dequeued', [...into(1), ...into(2), ...out(2), ...out(1)], 'pass', []],
  ['drained', [...into(1), ...into(2), ...out(2), ...drain([1])], 'pass', []],
  ['lost at the drain', [...into(1), ...into(2), ...drain([2])], 'violation', ['lost']],
  ['lost when a dequeue found nothing', [...into(1), ...out(null)], 'violation', ['lost']],
  [
    'lost when the last dequeue failed',
    [...into(1), ...into(2), ...out(2), ...out(null, 'fail')],
    'violation',
    ['lost'],
  ],
  [
    'a dequeue that failed before others took something',
    [...into(1), ...into(2), ...out(null, 'fail'), ...out(2)],
    'undecided',
    [],
  ],
  ['a null before an older element is dequeued', [...into(1), ...into(2), ...out(null), ...out(2)], 'undecided', []],
  ['a drain before an older element is dequeued', [...into(1), ...into(2), ...drain([]), ...out(2)], 'undecided', []],
  [
    'a drain before a newer element is dequeued',
    [...into(1), ...drain([]), ...into(2), ...out(2)],
    'violation',
    ['lost'],
  ],
  ['never emptied', [...into(1), ...into(2), ...out(1)], 'undecided', []],
  ['enqueued after the drain', [...into(1), ...drain([1]), ...into(2)], 'undecided', []],
  [
    'an indeterminate dequeue may have removed the element',
    [...into(1), ...out(null, 'info'), ...drain([])],
    'undecided',
    [],
  ],
  [
    'an indeterminate dequeue explains only one element',
    [...into(1), ...into(2), ...out(null, 'info'), ...drain([])],
    'violation',
    ['lost'],
  ],
  [
    'an indeterminate drain may have removed everything',
    [...into(1), ...into(2), ...drain(null, 'info'), ...out(null)],
    'undecided',
    [],
  ],
  ['an element that was never enqueued', [...into(1), ...drain([1, 7])], 'violation', ['unexpected']],
  ['dequeued before it was enqueued', [...out(1), ...into(1), ...drain([])], 'violation', ['unexpected']],
  ['its enqueue failed', [...into(1), ...into(2, 'fail'), ...drain([1, 2])], 'violation', ['phantom']],
  ['its enqueue may have worked', [...into(1), ...into(2, 'info'), ...drain([1, 2])], 'pass', []],
  ['enqueued twice, dequeued once', [...into(1), ...into(1), ...drain([1])], 'violation', ['lost']],
  ['nothing was enqueued', [...out(null)], 'undecided', []],
  ['a register', [[0, 'invoke', 'read']], 'undecided', []],
])('%s', (_, shorts, verdict, kinds) => {
  const finding = checkShorts(totalQueue(), shorts);
  expect([finding.verdict.kind, kindsOf(finding)]).toEqual([verdict, kinds]);
});

test.each<[error: Value | undefined, verdict: string]>([
  [undefined, 'violation'],
  ['exhausted', 'violation'],
  [':empty', 'violation'],
  ['the queue was empty', 'violation'],
  ['no message available', 'violation'],
  ['connection refused', 'undecided'],
  ['Empty reply from server', 'undecided'],
  [['timeout', 500], 'undecided'],
])('a last dequeue that failed with %j', (error, verdict) => {
  const failed: Short[] = [
    [5, 'invoke', 'dequeue'],
    [5, 'fail', 'dequeue', error === undefined ? {} : { error }],
  ];
  expect(checkShorts(totalQueue(), [...into(1), ...into(2), ...out(2), ...failed]).verdict.kind).toBe(verdict);
});

test('a queue that is left undecided does not hide a loss in a later one', () => {
  const on = (key: string, shorts: Short[]) =>
    shorts.map(([who, type, f, more]): Short => [who, type, f, { ...more, key }]);
  const shorts = [...on('mail', into(1)), ...on('jobs', [...into(2), ...drain([])])];
  expect(checkShorts(totalQueue(), shorts).verdict).toMatchObject({
    kind: 'violation',
    why: expect.stringContaining('"jobs"'),
  });
});

test('the reason names the element that an indeterminate drain may have removed', () => {
  const lostDrain = checkShorts(totalQueue(), [...into(1), ...drain(null, 'info'), ...out(null)]).verdict;
  expect(lostDrain).toMatchObject({
    why: 'element 1 was never dequeued, but an indeterminate drain may have removed it',
  });
});

test('an element that is dequeued twice is noted', () => {
  const finding = checkShorts(totalQueue(), [...into(1), ...out(1), ...drain([1])]);
  expect(finding).toMatchObject({ verdict: { kind: 'pass' }, details: { duplicated: 1 } });
  expect(notesOf(finding.details)).toEqual(['element 1 was dequeued 2 times, but enqueued only 1 (index 2)']);
});

test('initial elements must be dequeued too', () => {
  const requests = totalQueue({ initial: [5] });
  expect(checkShorts(requests, [...into(1), ...drain([1, 5])]).verdict.kind).toBe('pass');
  expect(checkShorts(requests, [...into(1), ...drain([1])]).verdict).toMatchObject({
    kind: 'violation',
    why: 'element 5 was initially present but never dequeued, and the queue was found empty',
  });
});

const calls: fc.Arbitrary<Call[]> = layOut(
  fc.oneof(
    fc.record({ f: fc.constant('enqueue'), value: fc.nat(5), outcome: fc.constantFrom('ok', 'ok', 'fail', 'info') }),
    fc.record({ f: fc.constant('dequeue'), outcome: fc.constantFrom('ok', 'ok', 'ok', 'fail', 'info') }),
  ) as fc.Arbitrary<Content>,
  14,
);

/** The point at which a call takes effect: its invocation for some processes, just before its completion for others. */
const effectAt = ({ process, invoked, completed }: Call): number => (process % 2 === 0 ? invoked : completed);

/** A queue that is finally drained. It loses the enqueues in `lost`. */
function served(
  requests: readonly Call[],
  lost: ReadonlySet<number>,
): { calls: Call[]; missing: number; taken: number } {
  const waiting: Value[] = [];
  let enqueued = 0;
  let missing = 0;
  let taken = 0;
  const answered = requests
    .toSorted((a, b) => effectAt(a) - effectAt(b))
    .map((call): Call => {
      if (call.outcome === 'fail') return call;
      if (call.f === 'enqueue') {
        if (!lost.has(enqueued++)) waiting.push(call.value!);
        else if (call.outcome === 'ok') missing++;
        return call;
      }
      const answer = waiting.shift() ?? null;
      if (call.outcome === 'info') taken++;
      return { ...call, answer };
    });
  const end = 2 * requests.length;
  const last = { process: 100, f: 'drain', answer: waiting, outcome: 'ok', invoked: end, completed: end + 1 } as const;
  return { calls: [...answered, last], missing, taken };
}

test('a correct queue is never reported, and one that loses more than indeterminate dequeues explain always is', () => {
  const seen = { pass: 0, undecided: 0, violation: 0 };
  fc.assert(
    fc.property(calls, fc.uniqueArray(fc.nat(6), { maxLength: 3 }), fc.boolean(), (requests, lost, isLossy) => {
      // With losses, elements are unique, so that none can substitute for another.
      const distinct = requests.map((call, at) => (isLossy && call.f === 'enqueue' ? { ...call, value: at } : call));
      const { calls: made, missing, taken } = served(distinct, new Set(isLossy ? lost : []));
      const { kind } = checkEvents(totalQueue(), eventsOfCalls(made)).verdict;
      seen[kind]++;
      if (missing === 0) expect(kind).not.toBe('violation');
      if (missing > taken) expect(kind).toBe('violation');
    }),
    { seed: 7, numRuns: sweep(3000) },
  );
  for (const count of Object.values(seen)) expect(count).toBeGreaterThan(100);
});

test('elements dequeued without an enqueue are reported as the definition requires', () => {
  const answers = fc.tuple(calls, fc.array(fc.nat(5), { minLength: 14, maxLength: 14 }));
  const seen = { phantom: 0, unexpected: 0 };
  fc.assert(
    fc.property(answers, ([requests, answer]) => {
      // Few distinct values, so that several dequeues return the same one.
      const made = requests.map((call, at) =>
        call.f === 'dequeue' ? { ...call, answer: answer[at]! % 3 } : { ...call, value: (call.value as number) % 3 },
      );
      const kinds = new Set<keyof typeof seen>();
      for (const out of made.filter(({ f, outcome }) => f === 'dequeue' && outcome === 'ok')) {
        const into = made.filter(({ f, value }) => f === 'enqueue' && value === out.answer);
        if (into.some(({ outcome, invoked }) => outcome !== 'fail' && invoked < out.completed)) continue;
        kinds.add(into.length > 0 && into.every(({ outcome }) => outcome === 'fail') ? 'phantom' : 'unexpected');
      }
      for (const kind of kinds) seen[kind]++;
      const reported = kindsOf(checkEvents(totalQueue(), eventsOfCalls(made)));
      expect(reported.filter((kind) => kind !== 'lost')).toEqual([...kinds].sort());
    }),
    { seed: 8, numRuns: sweep(1000) },
  );
  expect(Math.min(seen.phantom, seen.unexpected)).toBeGreaterThan(30);
});

import { expect, test } from 'vitest';
import type { HistoryEvent, Value } from '../../../../checkers/history/operation.ts';
import { kafka, maelstromKafka } from '../../../../checkers/properties/queues/kafka.ts';
import { integer, randomFrom } from '../../../../harness/support/random.ts';
import { sweep } from '../../sweep.ts';
import { checkEvents, kindsOf } from '../check-helpers.ts';

type Call = Partial<HistoryEvent> & { readonly f: string; readonly input: Value };

/** Each call takes two seconds. */
const check = (calls: readonly Call[], checker = maelstromKafka()) =>
  checkEvents(
    checker,
    calls
      .flatMap(({ input, value = input, result = null, type = 'ok', ...call }) => [
        { ...call, type: 'invoke' as const, value: input },
        { ...call, type, value, result },
      ])
      .map((event, index) => ({ process: 0, node: 'n0', ...event, index, time: index * 1e9 })),
  );

const send = (offset: number): Call => ({
  f: 'send',
  input: [['send', 'k', offset]],
  value: [['send', 'k', [offset, offset]]],
});
const poll = (...offsets: number[]): Call => ({
  f: 'poll',
  input: [['poll']],
  value: [['poll', { k: offsets.map((offset) => [offset, offset]) }]],
});
const seek = (offset: number): Call => ({ f: 'assign', input: { k: offset } });
const list = (offset: number): Call => ({ f: 'assign', input: ['k'], result: { committed: { k: offset } } });
const finalOn = (node: string, calls: readonly Call[]): Call[] =>
  calls.map((call) => ({ ...call, node, phase: 'final' }));

test('a committed offset is wrong if and only if it passes a record that was not polled before', () => {
  let found = 0;
  for (let seed = 0; seed < sweep(300); seed++) {
    const random = randomFrom(seed, 'committed offsets');
    const offsets = [0, 1, 2, 3, 4, 5, 6].filter(() => random() < 0.5);
    const polled = integer(random, 0, offsets.length + 1);
    const listed = integer(random, -1, 8);
    const before = offsets.slice(0, polled);
    const later = offsets.slice(polled);
    const finding = check([...offsets.map(send), seek(0), poll(...before), list(listed), poll(...later)]);
    expect(kindsOf(finding), `seed ${seed}`).toEqual(
      later.some((offset) => offset < listed) ? ['committed-ahead'] : [],
    );
    if (finding.verdict.kind === 'violation') found++;
  }
  expect(found).toBeGreaterThan(50);
});

test.each(['fail', 'info'] as const)('a poll that ends with %s may have committed any offset', (type) => {
  expect(kindsOf(check([send(0), send(1), seek(0), { ...poll(), type }, { ...list(1), process: 1 }]))).toEqual([]);
});

test('a record that was never polled is lost only after every node was polled for it long enough', () => {
  const waiting = [seek(0), poll(), poll(), poll(), poll()];
  const verdictAfter = (calls: readonly Call[]) => check([send(0), ...finalOn('n1', waiting), ...calls]).verdict.kind;
  expect(verdictAfter(finalOn('n0', waiting))).toBe('violation');
  expect(verdictAfter(finalOn('n0', [...waiting, poll(0)]))).toBe('pass');
  expect(verdictAfter(finalOn('n0', waiting.slice(0, -1)))).toBe('undecided');
  expect(verdictAfter(finalOn('n0', waiting.with(0, seek(1))))).toBe('undecided');
  expect(verdictAfter(waiting)).toBe('undecided');
});

test("Maelstrom orders only each client's own sends", () => {
  const byTwoClients = [send(1), { ...send(0), process: 1 }, poll(0, 1)];
  expect(check(byTwoClients).verdict.kind).toBe('pass');
  expect(kindsOf(check(byTwoClients, kafka()))).toEqual(['reordered']);
  expect(kindsOf(check([send(1), send(0)]))).toEqual(['reordered']);
});

test("Jepsen's final polls have no mark and no node, and follow a seek after the last send", () => {
  const verdictAfter = (...calls: Call[]) =>
    check(calls.map((call) => ({ ...call, node: undefined }) as unknown as Call)).verdict.kind;
  const waiting = [poll(), poll(), poll(), poll()];
  const withoutOffset = { ...send(0), value: [['send', 'k', [null, 0]]] };
  expect(verdictAfter(send(0), seek(0), ...waiting)).toBe('violation');
  expect(verdictAfter(withoutOffset, seek(0), ...waiting)).toBe('violation');
  expect(verdictAfter(send(0), seek(0), ...waiting.slice(1))).toBe('undecided');
  expect(verdictAfter(seek(0), send(0), ...waiting)).toBe('undecided');
  expect(verdictAfter(send(0), seek(0), ...waiting.map((call) => ({ ...call, value: [['poll']] })))).toBe('undecided');
});

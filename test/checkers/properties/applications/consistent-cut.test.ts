import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { consistentCut } from '../../../../checkers/properties/applications/consistent-cut.ts';
import { type Cut, channelOf } from '../../../../checkers/properties/applications/cuts/cut.ts';
import {
  dominates,
  findOrderConflicts,
  type NumberedPayment,
  type RecordedState,
  sortByProgress,
} from '../../../../checkers/properties/applications/cuts/event-order.ts';
import type { Short } from '../../history/events.ts';
import { checkShorts, kindsOf } from '../check-helpers.ts';
import { reachableCuts } from '../reachable-states.ts';

const payment = (from: string, to: string, number: number, amount: number) => ({ from, to, number, amount });
const transfer = (process: number, value: ReturnType<typeof payment>): Short[] => [
  [process, 'invoke', 'transfer', { value }],
  [process, 'ok', 'transfer', { value }],
];
const start = (key: string): Short[] => [
  [8, 'invoke', 'start-snapshot', { key }],
  [8, 'ok', 'start-snapshot', { key }],
];
const get = (key: string, value: unknown): Short[] => [
  [9, 'invoke', 'get-snapshot', { key }],
  [9, 'ok', 'get-snapshot', { key, value: value as string }],
];
const kinds = (...events: readonly Short[][]): string[] => kindsOf(checkShorts(consistentCut(), events.flat()));

const noPayments = { sent: {}, received: {} };
const before = { n1: { balance: 10, ...noPayments }, n2: { balance: 10, ...noPayments } };
const paid = { balance: 7, sent: { n2: 1 }, received: {} };
const got = { balance: 13, sent: {}, received: { n1: 1 } };
const inTransit = { ...before.n2, inTransit: { n1: [[1, 3]] } };

describe('one payment of 3 from n1 to n2', () => {
  test.each<[what: string, cut: object, kinds: readonly string[]]>([
    ['not made yet', before, []],
    ['in transit', { n1: paid, n2: inTransit }, []],
    ['received', { n1: paid, n2: got }, []],
    ['lost', { n1: paid, n2: before.n2 }, ['lost']],
    ['received before it was made', { n1: before.n1, n2: got }, ['received-before-sent']],
    ['in transit before it was made', { n1: before.n1, n2: inTransit }, ['received-before-sent']],
    ['in transit and received', { n1: paid, n2: { ...got, inTransit: inTransit.inTransit } }, ['counted-twice']],
    [
      'in transit twice',
      {
        n1: paid,
        n2: {
          ...inTransit,
          inTransit: {
            n1: [
              [1, 3],
              [1, 3],
            ],
          },
        },
      },
      ['counted-twice'],
    ],
    [
      'a different payment in transit',
      { n1: paid, n2: { ...inTransit, inTransit: { n1: [[1, 4]] } } },
      ['wrong-amount'],
    ],
    ['received twice', { n1: paid, n2: { ...got, balance: 16 } }, ['wrong-total']],
    ['received by the wrong node', { n1: { ...paid, balance: 10 }, n2: { ...got, balance: 10 } }, ['wrong-balance']],
    [
      'known at n2 and not at n1, by their clocks',
      { n1: { ...paid, clock: { n1: 1 } }, n2: { ...got, clock: { n1: 2, n2: 1 } } },
      ['received-before-sent'],
    ],
  ])('%s', (_, cut, expected) => {
    expect(kinds(get('s0', before), transfer(0, payment('n1', 'n2', 1, 3)), get('s1', cut))).toEqual(expected);
  });
});

test('a snapshot lies between its start and its end, and does not change', () => {
  const after = { n1: paid, n2: got };
  const pay = transfer(0, payment('n1', 'n2', 1, 3));
  expect(kinds(start('s'), pay, get('s', before))).toEqual([]);
  expect(kinds(pay, start('s'), get('s', before))).toEqual(['wrong-moment']);
  expect(kinds(start('s'), get('s', after), pay)).toEqual(['wrong-moment']);
  expect(kinds(start('s'), pay, get('s', before), get('s', after))).toEqual(['changed']);
});

test('is undecided without a complete, well-formed snapshot', () => {
  const verdictFor = (value: unknown) => checkShorts(consistentCut(), get('s', value)).verdict;
  expect(verdictFor(null)).toEqual({ kind: 'undecided', why: 'no snapshot was complete' });
  expect(verdictFor('aborted').kind).toBe('undecided');
  expect(verdictFor({ n1: { balance: 'much', sent: {}, received: {} } })).toEqual({
    kind: 'undecided',
    why: 'the snapshot read by get-snapshot at index 0 has no integer balance for n1',
  });
});

const settings = { numRuns: 400, seed: 1 };

/** A few payments, and a snapshot combined from two different states; occasionally a balance is wrong. */
const patched = fc
  .record({
    size: fc.constantFrom(2, 3),
    payments: fc.array(fc.tuple(fc.nat(2), fc.nat(2), fc.integer({ min: 1, max: 2 })), { maxLength: 4 }),
    first: fc.nat(),
    second: fc.nat(),
    ofSecond: fc.array(fc.boolean(), { minLength: 3, maxLength: 3 }),
    change: fc.constantFrom(0, 0, 0, 1),
  })
  .map(({ size, payments, first, second, ofSecond, change }) => {
    const nodes = ['n1', 'n2', 'n3'].slice(0, size);
    const plan: Record<string, number[]> = {};
    const made = payments.flatMap(([one, other, amount]) => {
      const from = nodes[one % size]!;
      const to = nodes[other % size]!;
      if (from === to) return [];
      plan[channelOf(from, to)] ??= [];
      return [payment(from, to, plan[channelOf(from, to)]!.push(amount), amount)];
    });
    const cuts = reachableCuts(nodes, plan, 10);
    const a = cuts[first % cuts.length]!;
    const b = cuts[second % cuts.length]!;
    const parts = nodes.map((node, at) => {
      const part = (ofSecond[at] ? b : a)[node]!;
      return [node, { ...part, balance: part.balance + (at === 0 ? change : 0) }] as const;
    });
    return { made, cuts, cut: Object.fromEntries(parts) as Cut };
  });

test('a snapshot passes if and only if it is a reachable state', () => {
  const seen = { yes: 0, no: 0 };
  fc.assert(
    fc.property(patched, ({ made, cuts, cut }) => {
      const isReachable = cuts.some((other) => JSON.stringify(other) === JSON.stringify(cut));
      const open = made.map((value, process): Short => [process, 'invoke', 'transfer', { value }]);
      const ended = made.map((value, process): Short => [process, 'ok', 'transfer', { value }]);
      const events = [...get('s0', cuts[0]), ...open, ...start('s1'), ...get('s1', cut), ...ended];
      expect(checkShorts(consistentCut(), events).verdict.kind).toBe(isReachable ? 'pass' : 'violation');
      seen[isReachable ? 'yes' : 'no']++;
    }),
    settings,
  );
  expect(Math.min(seen.yes, seen.no)).toBeGreaterThan(50);
});

const span = fc
  .tuple(fc.nat(7), fc.integer({ min: 1, max: 6 }))
  .map(([after, length]) => ({ after, before: after + length }));

/** One node's events: payments to two peers, and snapshots of its state. */
const nodeEvents = fc.record({
  payments: fc.array(fc.tuple(fc.constantFrom('a', 'b'), span), { maxLength: 3 }).map((all) =>
    all.map(([to, between], op): NumberedPayment => {
      const number = all.slice(0, op + 1).filter(([other]) => other === to).length;
      return { op, to, number, ...between };
    }),
  ),
  moments: fc.array(fc.tuple(fc.nat(2), fc.nat(2), fc.nat(1), span), { maxLength: 2 }).map((all) =>
    all.map(([a, b, heard, between], at): RecordedState => {
      const part = { balance: 0, sent: { a, b }, received: { a: heard } };
      return { op: 10 + at, part, ...between };
    }),
  ),
});

type NodeEvent = NumberedPayment | RecordedState;

/** Whether the events can have happened in this order, each at a distinct point. */
function fits(order: readonly NodeEvent[]): boolean {
  let now = -1;
  return order.every((doing, at) => {
    now = Math.max(now, doing.after);
    if (now >= doing.before) return false;
    return order.slice(0, at).every((earlier) => {
      if ('to' in doing)
        return 'to' in earlier ? earlier.to !== doing.to || earlier.number < doing.number : excludes(earlier, doing);
      return 'to' in earlier ? !excludes(doing, earlier) : dominates(doing.part, earlier.part);
    });
  });
}

const excludes = ({ part }: RecordedState, { to, number }: NumberedPayment): boolean => number > (part.sent[to] ?? 0);

const ordersOf = <T>(all: readonly T[]): T[][] =>
  all.length === 0 ? [[]] : all.flatMap((one, at) => ordersOf(all.toSpliced(at, 1)).map((rest) => [one, ...rest]));

test("a node's events conflict if and only if no order of them is consistent", () => {
  const seen = { yes: 0, no: 0 };
  fc.assert(
    fc.property(nodeEvents, ({ payments, moments }) => {
      const isPossible = ordersOf<NodeEvent>([...payments, ...moments]).some(fits);
      const ordered = sortByProgress(moments);
      const isChain = ordered.every((moment, at) => at === 0 || dominates(moment.part, ordered[at - 1]!.part));
      expect(isChain && findOrderConflicts(payments, moments).next().done === true).toBe(isPossible);
      seen[isPossible ? 'yes' : 'no']++;
    }),
    { ...settings, numRuns: 1000 },
  );
  expect(Math.min(seen.yes, seen.no)).toBeGreaterThan(100);
});

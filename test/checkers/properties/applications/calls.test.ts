import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Value } from '../../../../checkers/history/operation.ts';
import { calls } from '../../../../checkers/properties/applications/calls.ts';
import type { Short } from '../../history/events.ts';
import { sweep } from '../../sweep.ts';
import { checkShorts, kindsOf } from '../check-helpers.ts';

const call = (key: string, response: Value | 'fail' | 'info', process = 0): Short[] => [
  [process, 'invoke', 'call', { key }],
  response === 'fail' || response === 'info'
    ? [process, response, 'call', { key }]
    : [process, 'ok', 'call', { key, value: response }],
];
const report = (f: string, value: Value): Short[] => [
  [1, 'invoke', f, {}],
  [1, 'ok', f, { value }],
];
const served = (node: string, ...names: readonly string[]) => report('served', { node, calls: names });
const plan = (node: string, epoch: number) => report('get-plan', { node, epoch });
const x = call('x', { call: 'x', backend: 'a' });

test.each<[what: string, shorts: readonly Short[][], kinds: string | readonly string[]]>([
  ['right', [x, served('a', 'x'), served('b'), plan('a', 1), plan('a', 1), plan('a', 2)], 'pass'],
  ['nodes may have different plans', [x, served('a', 'x'), plan('a', 2), plan('b', 1)], 'pass'],
  ['the response to another call', [call('x', { call: 'y', backend: 'a' }), served('a', 'x')], ['cross-talk']],
  ['acknowledged and lost', [x, served('a')], ['lost']],
  ['seen and lost', [call('x', 'info'), served('a', 'x'), served('a')], ['lost']],
  ['twice on one backend', [x, served('a', 'x', 'x')], ['repeated']],
  ['on two backends', [call('x', 'info'), served('a', 'x'), served('b', 'x')], ['repeated']],
  ['acknowledged by one backend, known to another', [x, served('b', 'x')], ['repeated']],
  ['failed but executed', [call('x', 'fail'), served('a', 'x')], ['not-failed']],
  ['indeterminate, executed later', [x, served('a', 'x'), call('y', 'info'), served('a', 'x', 'y')], 'pass'],
  ['never made', [x, served('a', 'x', 'y')], ['phantom']],
  ['made later', [x, served('a', 'x', 'y'), call('y', 'info')], ['phantom']],
  ['an older plan', [x, served('a', 'x'), plan('a', 2), plan('a', 1)], ['older-plan']],
  [
    'a plan without a backend',
    [x, served('a', 'x'), report('get-plan', { node: 'a', epoch: 1, backends: [] })],
    ['no-backend'],
  ],
  ['no backend reports its calls', [x], 'undecided'],
  ['no answers', [call('x', 'info'), served('a')], 'undecided'],
])('%s', (_, shorts, expected) => {
  const finding = checkShorts(calls(), shorts.flat());
  if (typeof expected === 'string') expect(finding.verdict.kind, JSON.stringify(finding.verdict)).toBe(expected);
  else expect(kindsOf(finding)).toEqual(expected);
});

test.each([
  [[...x, ...x], 'call at index 2: expected a unique key, found "x"'],
  [call('x', 'ok'), 'call at index 0: expected a "call" and a "backend", found "ok"'],
  [report('served', ['x']), 'served at index 0: expected a "node" and a list of "calls", found ["x"]'],
  [
    report('get-plan', { node: 'a' }),
    'get-plan at index 0: expected a "node" and an integer "epoch", found {"node":"a"}',
  ],
])('a malformed operation is reported with its index (%#)', (shorts, why) => {
  expect(checkShorts(calls(), shorts).verdict).toMatchObject({ kind: 'undecided', why });
});

/** The positions of an operation's invocation and completion among all events. */
interface Interval {
  readonly from: number;
  readonly to: number;
}

/** Generates one operation per process, and returns their intervals. */
function overlapping(count: number, chance: Iterator<number>): { order: number[]; intervals: Interval[] } {
  const waiting = Array.from({ length: count }, (_, process) => [process, process]).flat();
  const order: number[] = [];
  while (waiting.length > 0) order.push(...waiting.splice(chance.next().value! % waiting.length, 1));
  const intervals = Array.from({ length: count }, (_, process) => ({
    from: order.indexOf(process),
    to: order.lastIndexOf(process),
  }));
  return { order, intervals };
}

type Observation = { readonly node: 'a' | 'b'; readonly has: boolean };

/** Whether one call can have had this outcome and these observations, by trying every backend and execution point. */
function isPossible(
  ending: string,
  made: Interval,
  lists: readonly (Observation & Interval)[],
  events: number,
): boolean {
  const gaps = Array.from({ length: events }, (_, at) => at);
  const isSeen = (node: string | undefined, at: number) =>
    lists.every((list) =>
      gaps
        .slice(list.from, list.to)
        .some((gap) => [0.3, 0.7].some((part) => list.has === (list.node === node && at < gap + part))),
    );
  const nowhere = ending !== 'ok' && isSeen(undefined, 0);
  const last = ending === 'ok' ? made.to : events;
  const somewhere = (ending === 'ok' ? ['a'] : ['a', 'b']).some((node) =>
    gaps.slice(made.from, last).some((gap) => isSeen(node, gap + 0.5)),
  );
  return nowhere || (ending !== 'fail' && somewhere);
}

test('agrees with a brute-force search over backends and execution points', () => {
  const seen = { pass: 0, violation: 0, undecided: 0 };
  const saw = fc.record({ node: fc.constantFrom('a' as const, 'b' as const), has: fc.boolean() });
  const endings = fc.constantFrom('ok', 'info', 'fail');
  fc.assert(
    fc.property(
      endings,
      fc.array(saw, { minLength: 1, maxLength: 3 }),
      fc.infiniteStream(fc.nat()),
      (ending, saws, chance) => {
        const { order, intervals } = overlapping(saws.length + 1, chance);
        const shorts = order.map((process, at): Short => {
          const isBegin = at === intervals[process]!.from;
          if (process === 0) {
            const response = ending === 'ok' && !isBegin ? { value: { call: 'x', backend: 'a' } } : {};
            return [0, isBegin ? 'invoke' : (ending as 'ok'), 'call', { key: 'x', ...response }];
          }
          const { node, has } = saws[process - 1]!;
          return [
            process,
            isBegin ? 'invoke' : 'ok',
            'served',
            isBegin ? {} : { value: { node, calls: has ? ['x'] : [] } },
          ];
        });
        const lists = saws.map((saw, at) => ({ ...saw, ...intervals[at + 1]! }));
        const { kind } = checkShorts(calls(), shorts).verdict;
        seen[kind]++;
        expect(kind === 'violation').toBe(!isPossible(ending, intervals[0]!, lists, order.length));
      },
    ),
    { seed: 5, numRuns: sweep(2000) },
  );
  expect(Math.min(seen.violation, seen.undecided)).toBeGreaterThan(100);
  // A pass needs a report of every backend after the call, which few of these interleavings have.
  expect(seen.pass).toBeGreaterThan(15);
});

/** Whether some order that respects real time makes the epochs non-decreasing. */
function canAscend(epochs: readonly number[], intervals: readonly Interval[], left: readonly number[]): boolean {
  if (left.length === 0) return true;
  return left.some((next) => {
    const others = left.filter((other) => other !== next);
    const isFirst = others.every(
      (other) => intervals[other]!.to > intervals[next]!.from && epochs[other]! >= epochs[next]!,
    );
    return isFirst && canAscend(epochs, intervals, others);
  });
}

test("agrees with a brute-force search over the orders of a node's plans", () => {
  const seen = { ascending: 0, descending: 0 };
  const epochs = fc.array(fc.nat({ max: 3 }), { minLength: 2, maxLength: 5 });
  fc.assert(
    fc.property(epochs, fc.infiniteStream(fc.nat()), (epochs, chance) => {
      const { order, intervals } = overlapping(epochs.length, chance);
      const shorts = order.map((process, at): Short => {
        const isBegin = at === intervals[process]!.from;
        const response = isBegin ? {} : { value: { node: 'a', epoch: epochs[process]! } };
        return [process, isBegin ? 'invoke' : 'ok', 'get-plan', response];
      });
      const isPossible = canAscend(epochs, intervals, [...epochs.keys()]);
      seen[isPossible ? 'ascending' : 'descending']++;
      expect(kindsOf(checkShorts(calls(), shorts))).toEqual(isPossible ? [] : ['older-plan']);
    }),
    { seed: 6, numRuns: sweep(1000) },
  );
  expect(Math.min(...Object.values(seen))).toBeGreaterThan(100);
});

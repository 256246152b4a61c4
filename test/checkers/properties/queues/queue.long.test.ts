import fc from 'fast-check';
import { expect, test } from 'vitest';
import { notesOf } from '../../../../checkers/framework/notes.ts';
import type { Value } from '../../../../checkers/history/operation.ts';
import { linearizable } from '../../../../checkers/linearizability/checker.ts';
import { queue } from '../../../../checkers/properties/queues/queue.ts';
import { queueOrder } from '../../../../checkers/properties/queues/queue-order.ts';
import type { Short } from '../../history/events.ts';
import { sweep } from '../../sweep.ts';
import { checkShorts, kindsOf } from '../check-helpers.ts';

type End = 'ok' | 'fail' | 'info';
let process = 0;
const call = (
  f: string,
  asked: Value | undefined,
  response: Value | undefined,
  end: End = 'ok',
  phase?: string,
): Short[] => {
  process++; // an indeterminate operation retires its process
  const marked = phase === undefined ? {} : { phase };
  return [
    [process, 'invoke', f, { ...marked, ...(asked === undefined ? {} : { value: asked }) }],
    [process, end, f, { ...marked, ...(response === undefined ? {} : { value: response }) }],
  ];
};
const into = (element: Value, end?: End) => call('enqueue', element, element, end);
const out = (given: Value, end?: End) => call('dequeue', undefined, given, end);
const done = (element: Value, response: Value, end?: End) =>
  call('acknowledge', { element, receipt: 1 }, response, end);
const delivered = (element: Value) => out({ element, receipt: 1 });
const empty = (phase?: string) => call('dequeue', undefined, null, 'ok', phase);

test.each<[what: string, calls: readonly Short[][], expected: string | readonly string[]]>([
  ['all elements are dequeued', [into(1), into(2), out(2), out(1), empty()], 'pass'],
  ['lost', [into(1), into(2), out(2), empty()], ['lost']],
  ['found empty under load only', [into(1), into(2), out(2), empty('load')], 'undecided'],
  ['found empty in the end as well', [into(1), into(2), out(2), empty('load'), empty('final')], ['lost']],
  ['found empty before an older element was dequeued', [into(1), into(2), empty('final'), out(2)], 'undecided'],
  ['a failed enqueue is retried', [into(1, 'fail'), into(1), out(1), empty()], 'pass'],
  ['equal elements hide no loss', [into(1), into(1), into(2), out(1), out(1), empty()], ['lost']],
  ['still there', [into(1), into(2), out(2)], 'undecided'],
  ['enqueued after the queue was found empty', [into(1), out(1), empty(), into(2)], 'undecided'],
  [
    'an indeterminate dequeue may have removed the element',
    [into(1), into(2), out(2), out(null, 'info'), empty()],
    'pass',
  ],
  [
    'an indeterminate dequeue explains only one element',
    [into(1), into(2), into(3), out(3), out(null, 'info'), empty()],
    ['lost'],
  ],
  ['a failed dequeue explains nothing', [into(1), into(2), out(2), out(null, 'fail'), empty()], ['lost']],
  [
    'a dequeue that started too late explains nothing',
    [into(1), into(2), out(2), empty(), out(null, 'info')],
    ['lost'],
  ],
  [
    'an indeterminate drain may have removed everything',
    [into(1), into(2), out(2), call('drain', undefined, null, 'info'), empty()],
    'pass',
  ],
  ['drained', [into(1), into(2), out(2), call('drain', undefined, [1])], 'pass'],
  ['twice', [into(1), out(1), out(1), empty()], ['repeated']],
  ['twice in a drain', [into(1), call('drain', undefined, [1, 1])], ['repeated']],
  ['an element that was never enqueued', [into(1), out(1), out(7)], ['phantom']],
  ['dequeued before it was enqueued', [out(1), into(1)], ['phantom']],
  ['its enqueue failed', [into(1, 'fail'), into(2), out(1), out(2)], ['phantom']],
  ['its enqueue may have worked', [into(1, 'info'), into(2), out(1), out(2)], 'pass'],
  ['delivered and acknowledged', [into(1), delivered(1), done(1, true), empty()], 'pass'],
  ['redelivered because it was not acknowledged', [into(1), delivered(1), delivered(1), done(1, true)], 'pass'],
  [
    'redelivered because the acknowledgement was too late',
    [into(1), delivered(1), done(1, false), delivered(1), done(1, true)],
    'pass',
  ],
  ['redelivered after it was acknowledged', [into(1), delivered(1), done(1, true), delivered(1)], ['repeated']],
  ['redelivered after an unconfirmed acknowledgement', [into(1), delivered(1), done(1, null), delivered(1)], 'pass'],
  ['its client died before it could acknowledge', [into(1), delivered(1), empty()], 'pass'],
  ['its client died while it acknowledged', [into(1), delivered(1), done(1, null, 'info'), empty('final')], 'pass'],
  ['nothing was dequeued', [into(1), out(null, 'info'), empty()], 'undecided'],
  ['nothing was enqueued', [empty()], 'undecided'],
  ['equal elements', [into(1), into(1)], 'undecided'],
  ['a register', [call('read', undefined, 1)], 'undecided'],
])('%s', (_, calls, expected) => {
  const finding = checkShorts(queue(), calls.flat());
  if (typeof expected === 'string') expect(finding.verdict.kind, JSON.stringify(finding.verdict)).toBe(expected);
  else expect(kindsOf(finding)).toEqual(expected);
});

test('an unacknowledged element must be redelivered in time once the faults are over', () => {
  // Events are 1 ms apart.
  const taken = (returnsWithinMs: number) => [...into(1), ...out({ element: 1, returnsWithinMs })];
  const others = [...into(2), ...out(2)];
  expect(kindsOf(checkShorts(queue(), [...taken(3), ...empty('final'), ...others, ...empty('final')]))).toEqual([
    'lost',
  ]);
  expect(checkShorts(queue(), [...taken(30), ...empty('final'), ...others, ...empty('final')]).verdict.kind).toBe(
    'pass',
  );
  expect(checkShorts(queue(), [...taken(3), ...others, ...empty(), ...empty()]).verdict.kind).toBe('pass');
});

test('an element in doubt is noted', () => {
  const finding = checkShorts(queue(), [into(1), into(2), out(2), out(null, 'info'), empty()].flat());
  expect(finding.details).toMatchObject({ enqueued: 2, dequeued: 1, inDoubt: 1 });
  expect(notesOf(finding.details)).toEqual([
    'element 1 was never dequeued, but an indeterminate dequeue may have removed it (index 0)',
  ]);
});

test.each<[what: string, calls: readonly Short[][], expected: string | readonly string[]]>([
  ['in order', [into(1), into(2), out(1), out(2)], 'pass'],
  ['overtaken', [into(1), into(2), out(2), out(1)], ['overtaken']],
  ['overtaken by an element whose enqueue was indeterminate', [into(1), into(2, 'info'), out(2)], ['overtaken']],
  ['its enqueue was indeterminate', [into(1, 'info'), into(2), into(3), out(2), out(1), out(3)], 'pass'],
  ['an indeterminate dequeue held it for a while', [into(1), into(2), out(null, 'info'), out(2), out(1)], 'pass'],
  [
    'an indeterminate dequeue explains only one element',
    [into(1), into(2), into(3), out(null, 'info'), out(3), out(1), out(2)],
    ['overtaken'],
  ],
  [
    'an indeterminate dequeue that started too late',
    [into(1), into(2), out(2), out(null, 'info'), out(1)],
    ['overtaken'],
  ],
  ['redelivered later', [into(1), into(2), delivered(1), delivered(2), delivered(1)], 'pass'],
  ['a drain has no order', [into(1), into(2), call('drain', undefined, [2, 1])], 'pass'],
  ['one element has no order', [into(1), out(1)], 'undecided'],
])('order: %s', (_, calls, expected) => {
  const finding = checkShorts(queueOrder(), calls.flat());
  if (typeof expected === 'string') expect(finding.verdict.kind, JSON.stringify(finding.verdict)).toBe(expected);
  else expect(kindsOf(finding)).toEqual(expected);
});

/** One client's sequential steps, interleaved at random with those of other clients. */
type Step = { readonly f: string; readonly element: number | null; readonly response?: Value; readonly end: End };
interface Placed extends Step {
  readonly from: number;
  readonly to: number;
}

const element = fc.integer({ min: 1, max: 3 });
const end = fc.constantFrom<End>('ok', 'ok', 'ok', 'info', 'fail');
const enqueue = fc.tuple(element, end).map(([element, end]): Step[] => [{ f: 'enqueue', element, end }]);
const take = element.map((element): Step[] => [{ f: 'dequeue', element, response: element, end: 'ok' }]);
const takeUnseen = fc.constant<Step[]>([{ f: 'dequeue', element: null, end: 'info' }]);
const borrow = element.map((element): Step[] => [{ f: 'dequeue', element, response: { element }, end: 'ok' }]);
const finish = fc
  .tuple(borrow, fc.constantFrom<Value>(true, true, false, null), end)
  .map(([steps, response, end]): Step[] => [...steps, { f: 'acknowledge', element: steps[0]!.element, response, end }]);

/** Elements are enqueued once, and the last operation finds the queue empty. */
function historiesOf(clients: fc.Arbitrary<Step[]>, emptied: boolean): fc.Arbitrary<Placed[]> {
  return fc.tuple(fc.array(clients, { maxLength: 6 }), fc.infiniteStream(fc.nat())).map(([drawn, chance]) => {
    const into = (steps: Step[]) => (steps[0]!.f === 'enqueue' ? steps[0]!.element : undefined);
    const scripts = drawn.filter(
      (steps, at) => into(steps) === undefined || drawn.findIndex((other) => into(other) === into(steps)) === at,
    );
    const waiting = scripts.flatMap((steps, client) => steps.flatMap(() => [client, client]));
    const order: number[] = [];
    while (waiting.length > 0) order.push(...waiting.splice(chance.next().value! % waiting.length, 1));
    const placed = scripts.flatMap((steps, client) => {
      const places = order.flatMap((one, at) => (one === client ? [at] : []));
      return steps.map((step, at): Placed => ({ ...step, from: places[2 * at]!, to: places[2 * at + 1]! }));
    });
    if (!emptied) return placed;
    return [
      ...placed,
      { f: 'dequeue', element: null, response: null, end: 'ok', from: order.length, to: order.length + 1 },
    ];
  });
}

const shortsOf = (placed: readonly Placed[]): Short[] => {
  const shorts: Short[] = [];
  for (const [process, { f, element, response, end, from, to }] of placed.entries()) {
    const asked = f === 'enqueue' ? { value: element } : f === 'acknowledge' ? { value: { element } } : {};
    shorts[from] = [process, 'invoke', f, asked];
    shorts[to] = [process, end, f, end === 'ok' && response !== undefined ? { value: response } : asked];
  }
  return shorts;
};

type Place = 'waiting' | 'lent' | 'gone';

/**
 * Whether a queue can have produced these responses, by trying every order. An unacknowledged element may be
 * redelivered at any time, or never.
 */
function isPossible(placed: readonly Placed[]): boolean {
  const seen = new Set<string>();
  const go = (left: readonly Placed[], places: ReadonlyMap<number, Place>): boolean => {
    if (left.every(({ end }) => end !== 'ok')) return true;
    const state = JSON.stringify([left.map(({ from }) => from), [...places].sort()]);
    if (seen.has(state)) return false;
    seen.add(state);
    const over = Math.min(...left.map(({ end, to }) => (end === 'ok' ? to : Number.POSITIVE_INFINITY)));
    return left.some((step) => {
      if (step.end === 'fail' || step.from > over) return false;
      return after(step, places).some((next) =>
        go(
          left.filter((other) => other !== step),
          next,
        ),
      );
    });
  };
  return go(placed, new Map());
}

function after(
  { f, element, response, end }: Placed,
  places: ReadonlyMap<number, Place>,
): ReadonlyMap<number, Place>[] {
  const to = (element: number, place: Place) => new Map(places).set(element, place);
  if (f === 'enqueue') return [to(element!, 'waiting')];
  if (f === 'acknowledge') return end === 'ok' && response === false ? [places] : [to(element!, 'gone')];
  if (element !== null) {
    const isThere = places.get(element) === 'waiting' || places.get(element) === 'lent';
    return isThere ? [to(element, typeof response === 'number' ? 'gone' : 'lent')] : [];
  }
  const waiting = [...places].filter(([, place]) => place === 'waiting').map(([element]) => element);
  if (end === 'info') return waiting.map((element) => to(element, 'lent'));
  return waiting.length === 0 ? [places] : [];
}

test('agrees with trying every order', () => {
  const seen = { pass: 0, violation: 0, undecided: 0 };
  const clients = fc.oneof(enqueue, enqueue, take, takeUnseen, borrow, finish);
  fc.assert(
    fc.property(historiesOf(clients, true), (placed) => {
      // An unconfirmed acknowledgement may take effect later, like an indeterminate one.
      const asTried = placed.map((step) =>
        step.f === 'acknowledge' && step.response === null && step.end === 'ok'
          ? { ...step, end: 'info' as const }
          : step,
      );
      const { kind } = checkShorts(queue(), shortsOf(placed)).verdict;
      seen[kind]++;
      expect(kind === 'violation').toBe(!isPossible(asTried));
    }),
    { seed: 3, numRuns: sweep(2000) },
  );
  expect(Math.min(...Object.values(seen))).toBeGreaterThan(50);
});

test.each([
  [
    'never reports a history that a search for an order allows',
    fc.oneof(enqueue, enqueue, take, take, takeUnseen),
    false,
  ],
  ['agrees with that search if every outcome is known', fc.oneof(enqueue, enqueue, take, take), true],
] as const)('with order: %s', (_, clients, agrees) => {
  const seen = { legal: 0, accused: 0 };
  fc.assert(
    fc.property(historiesOf(clients, false), (placed) => {
      fc.pre(!agrees || placed.every(({ end }) => end === 'ok'));
      const shorts = shortsOf(placed);
      const isAccused = [queue(), queueOrder()].some((one) => checkShorts(one, shorts).verdict.kind === 'violation');
      const isIllegal = checkShorts(linearizable('fifo-queue'), shorts).verdict.kind === 'violation';
      seen[isAccused ? 'accused' : 'legal']++;
      if (agrees) expect(isAccused).toBe(isIllegal);
      else if (isAccused) expect(isIllegal).toBe(true);
    }),
    { seed: 4, numRuns: sweep(800) },
  );
  expect(Math.min(...Object.values(seen))).toBeGreaterThan(100);
});

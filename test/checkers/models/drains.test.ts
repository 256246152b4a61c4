import fc from 'fast-check';
import { expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import { drainsAsDequeues } from '../../../checkers/models/drains.ts';
import { models } from '../../../checkers/models/models.ts';
import { eventsOf, type Short } from '../history/events.ts';
import { sweep } from '../sweep.ts';

const check = (shorts: readonly Short[]) =>
  checkLinearizability(models.get('unordered-queue')!, drainsAsDequeues(historyOf(eventsOf(shorts)))).verdict.kind;

const enqueue = (value: number): Short[] => [
  [0, 'invoke', 'enqueue', { value }],
  [0, 'ok', 'enqueue', { value }],
];

test.each<[name: string, shorts: Short[], verdict: string]>([
  ['takes all', [...enqueue(1), ...enqueue(2), [1, 'invoke', 'drain'], [1, 'ok', 'drain', { value: [2, 1] }]], 'pass'],
  [
    'leaves one',
    [...enqueue(1), ...enqueue(2), [1, 'invoke', 'drain'], [1, 'ok', 'drain', { value: [2] }]],
    'violation',
  ],
  [
    'returns an element that was never enqueued',
    [...enqueue(1), [1, 'invoke', 'drain'], [1, 'ok', 'drain', { value: [1, 2] }]],
    'violation',
  ],
  [
    'failed removes nothing',
    [
      ...enqueue(1),
      [1, 'invoke', 'drain'],
      [1, 'fail', 'drain'],
      [0, 'invoke', 'dequeue'],
      [0, 'ok', 'dequeue', { value: 1 }],
    ],
    'pass',
  ],
  [
    'is indeterminate may have removed everything',
    [
      ...enqueue(1),
      ...enqueue(2),
      [1, 'invoke', 'drain'],
      [1, 'info', 'drain'],
      [0, 'invoke', 'dequeue'],
      [0, 'ok', 'dequeue', { value: null }],
    ],
    'pass',
  ],
  ['does not return a list', [...enqueue(1), [1, 'invoke', 'drain'], [1, 'ok', 'drain', { value: 1 }]], 'undecided'],
])('a drain that %s', (_, shorts, verdict) => {
  expect(check(shorts)).toBe(verdict);
});

test('an indeterminate drain may have removed the initial elements', () => {
  const shorts: Short[] = [
    [1, 'invoke', 'drain'],
    [1, 'info', 'drain'],
    [0, 'invoke', 'dequeue'],
    [0, 'ok', 'dequeue', { value: null }],
  ];
  const judged = (initially: number) =>
    checkLinearizability(models.get('unordered-queue')!, drainsAsDequeues(historyOf(eventsOf(shorts)), initially), {
      initial: [1, 2],
    }).verdict.kind;
  expect([judged(1), judged(2)]).toEqual(['violation', 'pass']);
});

test('a history without drains is unchanged, and others keep their event indexes', () => {
  const plain = historyOf(eventsOf(enqueue(1)));
  expect(drainsAsDequeues(plain)).toBe(plain);
  const drained = drainsAsDequeues(
    historyOf(eventsOf([[3, 'invoke', 'drain'], [3, 'ok', 'drain', { value: [7] }], ...enqueue(1)])),
  );
  expect(Array.from({ length: drained.length }, (_, op) => [drained.index(op), drained.operation(op).f])).toEqual([
    [0, 'dequeue'],
    [0, 'dequeue'],
    [2, 'enqueue'],
  ]);
});

interface Client {
  readonly f: string;
  readonly value: number;
  readonly took: number[];
  isDone: boolean;
}

/** Clients take turns on one queue. A drain removes one element per turn until the queue is empty. */
function queueInUse(turns: readonly (readonly [client: number, f: string])[], lost: number): Short[] {
  const waiting = [] as number[];
  const history = [] as Short[];
  const busy = new Map<number, Client>();
  const step = (process: number, f: string, value: number) => {
    const client = busy.get(process);
    if (client === undefined) {
      busy.set(process, { f, value, took: [], isDone: false });
      history.push([process, 'invoke', f, f === 'enqueue' ? { value } : {}]);
    } else if (client.isDone) {
      busy.delete(process);
      const answer =
        client.f === 'drain' ? client.took : client.f === 'enqueue' ? client.value : (client.took[0] ?? null);
      history.push([process, 'ok', client.f, { value: answer }]);
    } else if (client.f === 'enqueue') {
      if (client.value !== lost) waiting.push(client.value);
      client.isDone = true;
    } else {
      const next = waiting.shift();
      if (next !== undefined) client.took.push(next);
      client.isDone = client.f === 'dequeue' || next === undefined;
    }
  };
  for (const [at, [process, f]] of turns.entries()) step(process, f, at);
  while (busy.size > 0) for (const process of busy.keys()) step(process, '', -1);
  do step(9, 'drain', -1);
  while (busy.size > 0);
  return history;
}

test('concurrent drains and enqueues cause no false violation, and a lost element is always detected', () => {
  const turn = fc.tuple(fc.nat(3), fc.constantFrom('enqueue', 'enqueue', 'dequeue', 'drain'));
  let losses = 0;
  fc.assert(
    fc.property(fc.array(turn, { maxLength: 40 }), fc.nat(20), (turns, lost) => {
      expect(check(queueInUse(turns, -1))).toBe('pass');
      const history = queueInUse(turns, lost);
      if (!history.some(([, type, f, fields]) => type === 'ok' && f === 'enqueue' && fields?.value === lost)) return;
      losses++;
      expect(check(history)).toBe('violation');
    }),
    { seed: 3, numRuns: sweep(1000) },
  );
  expect(losses).toBeGreaterThan(50);
});

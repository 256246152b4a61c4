import { expect, test } from 'vitest';
import type { Checker } from '../../../checkers/checker.ts';
import { notesOf } from '../../../checkers/framework/notes.ts';
import { standalone } from '../../../checkers/framework/property.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { bank } from '../../../checkers/properties/counters/bank.ts';
import { counterBounds } from '../../../checkers/properties/counters/counter-bounds.ts';
import { pnCounter } from '../../../checkers/properties/counters/pn-counter.ts';
import { uniqueIds } from '../../../checkers/properties/counters/unique-ids.ts';
import { log } from '../../../checkers/properties/queues/log.ts';
import { queue } from '../../../checkers/properties/queues/queue.ts';
import { totalQueue } from '../../../checkers/properties/queues/total-queue.ts';
import { setFull } from '../../../checkers/properties/sets/set-full.ts';
import { eventsOf, type Short } from '../history/events.ts';
import { checkShorts, unlimited } from '../properties/check-helpers.ts';

let process = 0;
const op = (f: string, input: Value, output = input, more = {}, type: 'ok' | 'info' = 'ok'): Short[] => [
  [++process, 'invoke', f, { value: input, ...more }],
  [process, type, f, { value: output, ...more }],
];
const read = (value: Value, more = {}) => op('read', null, value, more);
const final = { phase: 'final' };
const init = op('init', null);
const reset = () => op('reset', null);
const pending = op('init', null, null, {}, 'info');
const eventual = setFull({ linearizable: false, unread: 'noted' });

test.each<[name: string, checker: Checker, operations: Short[][], verdict: string]>([
  ['set: lost after an init', eventual, [init, op('add', 1), read([])], 'violation'],
  ['set: an init may have added it', eventual, [init, op('add', 1), read([1, 9])], 'undecided'],
  ['set: a reset may have removed it', eventual, [op('add', 1), reset(), read([])], 'undecided'],
  ['set: a timed-out init may act at any time', eventual, [pending, op('add', 1), read([])], 'undecided'],
  ['set: seen after the reset, and then lost', eventual, [op('add', 1), reset(), read([1]), read([])], 'violation'],
  ['set: missing before the reset', setFull(), [op('add', 1), read([]), reset(), read([])], 'violation'],
  [
    'set: a reset of another key',
    eventual,
    [op('add', 1, 1, { key: 'a' }), op('reset', null, null, { key: 'b' }), read([], { key: 'a' })],
    'violation',
  ],
  ['set: a malformed read', eventual, [op('add', 1), read('oops'), read([])], 'violation'],
  ['set: twice in a read, whatever came before', eventual, [pending, op('add', 1), read([1, 1])], 'violation'],
  ['bank: a read of null', bank(), [read([7, 3]), read([7, 2]), read(null)], 'violation'],
  ['bank: a read of null prevents a pass', bank(), [read([7, 3]), read([6, 4]), read(null)], 'undecided'],
  ['bank: totals differ after an init', bank(), [init, read([7, 3]), read([7, 2])], 'violation'],
  ['bank: a deposit may explain it', bank(), [read([7, 3]), op('deposit', 5), read([7, 8])], 'undecided'],
  ['bank: but not the next change', bank(), [read([7, 3]), op('deposit', 5), read([7, 8]), read([7, 3])], 'violation'],
  ['counter: an init may have set it', pnCounter(), [init, op('add', 1), read(5, final)], 'undecided'],
  ['counter: a malformed add may have added anything', pnCounter(), [op('add', 'x'), read(5, final)], 'undecided'],
  ['counter: a malformed read', pnCounter(), [op('add', 1), read('x'), read(5, final)], 'violation'],
  ['counter: wrong before the reset', counterBounds(), [op('add', 1), read(5), reset(), read(0)], 'violation'],
  ['queue: lost after an init', totalQueue(), [init, op('enqueue', 1), op('drain', null, [])], 'violation'],
  [
    'queue: a purge may have taken it',
    queue(),
    [op('enqueue', 1), op('purge', null), op('drain', null, [])],
    'undecided',
  ],
  ['log: lost after an init', log(), [init, op('produce', 'a', 0), op('fetch', 0, [], final)], 'violation'],
  ['ids: twice after an init', uniqueIds(), [init, op('generate', null, 1), op('generate', null, 1)], 'violation'],
  ['ids: a reset in between', uniqueIds(), [op('generate', null, 1), reset(), op('generate', null, 1)], 'undecided'],
])('%s', (_, checker, operations, verdict) => {
  expect(checkShorts(standalone(checker), operations.flat()).verdict.kind).toBe(verdict);
});

test('a skipped operation is the reason for an undecided verdict, and a note on a violation', () => {
  const why = 'expected add, write, broadcast or read, found "init" at index 0';
  expect(checkShorts(eventual, [init, op('add', 1), read([1])].flat()).verdict).toEqual({ kind: 'undecided', why });
  expect(notesOf(checkShorts(eventual, [init, op('add', 1), read([])].flat()).details)).toContain(
    `not checked: ${why}`,
  );
});

test('in a workload, a checker may leave other operations to other checkers', () => {
  const shorts = [op('generate', null, 1), op('write', 1)].flat();
  expect([uniqueIds(), standalone(uniqueIds())].map((checker) => checkShorts(checker, shorts).verdict.kind)).toEqual([
    'pass',
    'undecided',
  ]);
});

test('a violation survives when a later key runs out of time', () => {
  const slow = Array.from({ length: 50 }, () => op('add', 1, 1, { key: 'b' }, 'info'));
  const history = historyOf(eventsOf([op('add', 1, 1, { key: 'a' }), read(2, { key: 'a', ...final }), ...slow].flat()));
  let nowMs = 0;
  expect(pnCounter().check(history, { ...unlimited, timeMs: 10, now: () => nowMs++ }).verdict.kind).toBe('violation');
  expect(nowMs).toBeLessThan(20);
});

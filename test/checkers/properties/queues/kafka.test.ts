import { expect, test } from 'vitest';
import type { Checker, Finding } from '../../../../checkers/checker.ts';
import { notesOf } from '../../../../checkers/framework/notes.ts';
import { readHistory } from '../../../../checkers/history/format.ts';
import { kafka, maelstromKafka } from '../../../../checkers/properties/queues/kafka.ts';
import { sweep } from '../../sweep.ts';
import { checkEvents, kindsOf, unlimited } from '../check-helpers.ts';
import { kafkaSimulator, scripts } from '../simulated/kafka.ts';
import { forSeeds, lines } from '../simulated/simulator.ts';

const call = (process: number, f: string, input: string, output = input, type = 'ok', more = ''): string =>
  `{:process ${process}, :type :invoke, :f :${f}, :value ${input}}\n` +
  `{:process ${process}, :type :${type}, :f :${f}, :value ${output} ${more}}\n`;

const send = (offset: number | 'nil', element: number | string = offset) =>
  call(0, 'send', `[[:send 7 ${element}]]`, `[[:send 7 [${offset} ${element}]]]`);
const records = (offsets: number[]) => `[:poll {7 [${offsets.map((offset) => `[${offset} ${offset}]`).join(' ')}]}]`;
const poll = (offsets: number[], more = '') => call(1, 'poll', '[[:poll]]', `[${records(offsets)}]`, 'ok', more);
const assign = call(1, 'assign', '[7]');
const seek = call(1, 'assign', '[7]', '[7]', 'ok', ':seek-to-beginning? true');
const sends = send(0) + send(2) + send(4);
const readByOther = call(2, 'poll', '[[:poll]]', `[${records([0, 2, 4])}]`);
const subscribe = call(1, 'subscribe', '[7]');
const twoPolls = (first: number[], second: number[], more = '') =>
  call(1, 'poll', '[[:poll] [:poll]]', `[${records(first)} ${records(second)}]`, 'ok', more);
const abort = call(1, 'txn', '[[:poll] [:send 7 9]]', undefined, 'fail');
const blindPoll = call(3, 'assign', '[7]') + call(3, 'poll', '[[:poll]]', undefined, 'info');
const unrecordedPoll = call(1, 'poll', '[[:poll]]');

const check = (...calls: string[]): Finding => checkWith(kafka(), calls);

function checkWith(checker: Checker, calls: readonly string[]): Finding {
  const read = readHistory(calls.join(''), { reuse: 'accept' });
  if (read.kind !== 'history') throw new Error(JSON.stringify(read.problems));
  expect(read.warnings.filter(({ what }) => what.includes('field'))).toEqual([]);
  return checker.check(read.history, unlimited);
}

test.each([
  ['lost', [sends, assign, poll([0]), poll([4])]],
  ['lost', [sends, seek, poll([2, 4])]],
  ['skipped', [sends, readByOther, assign, poll([0]), poll([]), poll([4])]],
  ['skipped', [sends, readByOther, call(1, 'subscribe', '[7]'), poll([0, 4])]],
  ['backwards', [sends, assign, poll([0, 2]), poll([2, 4])]],
  ['backwards', [sends, assign, call(1, 'poll', '[[:poll] [:poll]]', `[${records([0, 2, 4])} ${records([4])}]`)]],
  ['lost', [sends, assign, poll([2, 4])]],
  ['lost', [send('nil', 0), send('nil', 2), seek, poll([2])]],
  ['skipped', [sends, readByOther, subscribe, twoPolls([0], [4])]],
  ['skipped', [sends, readByOther, subscribe, twoPolls([0], [4], ':rebalance-log [{:keys [8]}]')]],
  ['skipped', [sends, readByOther, assign, poll([0]), abort, poll([4])]],
  ['skipped', [sends, readByOther, assign, poll([0]), call(1, 'assign', '[8 7]'), poll([4])]],
  ['skipped', [sends, readByOther, assign, poll([0]), call(1, 'assign', '[8]', '[8]', 'fail'), poll([4])]],
  ['skipped', [sends, readByOther, poll([0]), poll([4])]],
  ['backwards', [sends, assign, poll([0, 2]), abort, poll([2, 4])]],
  ['backwards', [sends, subscribe, twoPolls([0, 2], [2, 4])]],
  ['precommitted-read', [call(0, 'txn', '[[:send 7 0] [:poll]]', `[[:send 7 [0 0]] ${records([0])}]`)]],
  ['reordered', [send('nil', 2), send('nil', 0), poll([0, 2])]],
  ['reordered', [call(0, 'send', '[[:send 7 2] [:send 7 0]]', undefined, 'info'), poll([0, 2])]],
  ['overwritten', [send(0, 1), send(0, 2)]],
  ['duplicate', [send(0, 2), poll([2])]],
  ['phantom', [call(0, 'txn', '[[:send 7 0] [:poll]]', undefined, 'fail'), poll([0])]],
  ['phantom', [call(0, 'txn', '[[:poll] [:send 7 0]]', `[${records([0])} [:send 7 [0 0]]]`)]],
  ['reordered', [send(2), send(0)]],
  ['reordered', [call(0, 'send', '[[:send 7 2] [:send 7 0]]', '[[:send 7 [2 2]] [:send 7 [0 0]]]')]],
])('reports %s (case %#)', (kind, calls) => {
  expect(kindsOf(check(...calls))).toEqual([kind]);
});

test.each([
  ['an assign of other keys', call(1, 'assign', '[8]') + assign],
  ['a poll whose records are missing', unrecordedPoll],
  ['a subscribe', call(1, 'subscribe', '[7]')],
  ['a crash', call(1, 'crash', 'nil', 'nil', 'info')],
  ['an indeterminate poll', call(1, 'poll', '[[:poll]]', undefined, 'info')],
  ['a rebalance', poll([], ':poll-ms 1000, :rebalance-log [{:type :revoked, :keys [7]}]')],
])('%s explains a skip and a rewind', (_, between) => {
  for (const next of [0, 4])
    expect(check(sends, readByOther, assign, poll([0]), between, poll([next])).verdict.kind).toBe('pass');
});

test('a violation between polls cites both', () => {
  expect(check(sends, assign, poll([0, 2]), poll([2, 4])).details?.examples).toEqual([
    {
      kind: 'backwards',
      why: 'a poll of key "7" from offset 3 went back to 2, expected 3 or higher',
      operations: [8, 10],
    },
  ]);
});

test.each([
  ['1 of 3 acknowledged records were never polled', [sends, seek, poll([0, 2]), poll([], ':final? true')]],
  ['1 of 3 acknowledged records were never polled', [sends, blindPoll, assign, poll([2, 4])]],
  ['only to history.txt', [sends, assign, unrecordedPoll, poll([2, 4])]],
  ['1 of 1 acknowledged records were never polled', [send('nil', 1)]],
  ['{"seek-to-beginning?":"yes"}', [sends, call(1, 'assign', '[7]', '[7]', 'ok', ':seek-to-beginning? "yes"')]],
  ['{"rebalance-log":true}', [sends, readByOther, poll([0], ':rebalance-log true')]],
  ['"seek-to-begining"', [sends, readByOther, call(1, 'assign', '[7]', '[7]', 'ok', ':result "seek-to-begining"')]],
  ['{"position":', [sends, readByOther, call(1, 'assign', '[7]', '[7]', 'ok', ':result {:position {7 0}}')]],
  ['{"committed":', [sends, readByOther, call(1, 'assign', '[7]', '[7]', 'ok', ':result {:committed {7 "9"}}')]],
  ['found false', [call(0, 'send', '[[:send 7 0]]', '[[:send 7 [0 0]]]', 'ok', ':result false'), poll([0])]],
  ['a second send of 1', [send(0, 1), send(1, 1)]],
  ['expected ["poll", {', [sends, assign, poll([0]), call(1, 'poll', '[[:poll]]', '[[:poll 3]]'), poll([4])]],
  ['expected ["send", 7, [offset, 0]]', [call(0, 'send', '[[:send 7 0]]', '[[:send 7 ["x" 0]]]'), poll([0])]],
  ['no send is known to have succeeded', [assign, call(1, 'debug-topic-partitions', '[7]', '{7 {}}'), poll([])]],
])('is undecided: %s (case %#)', (why, calls) => {
  const { verdict } = check(...calls);
  expect(verdict.kind).toBe('undecided');
  expect(Object.values(verdict).join(' ')).toContain(why);
});

test.each([
  [
    'a rebalance within a transaction',
    [sends, readByOther, subscribe, twoPolls([0, 4], [2], ':rebalance-log [{:keys [7]}]')],
  ],
  [
    'a seek that only the invocation records',
    [sends, assign, poll([0, 2, 4]), assign.replace('}', ' :seek-to-beginning? true}'), poll([0])],
  ],
  ['-1 for an unknown offset', [send(-1, 0), send(-1, 2), poll([0, 2])]],
  ['nil for no records', [sends, call(1, 'poll', '[[:poll]]', '[[:poll {7 nil}]]'), poll([0, 2, 4])]],
])('accepts %s', (_, calls) => {
  expect(check(...calls).verdict.kind).toBe('pass');
});

test("no indeterminate poll explains why Maelstrom's consumer started beyond a record", () => {
  expect(kindsOf(checkWith(maelstromKafka(), [sends, blindPoll, assign, poll([2, 4])]))).toEqual(['lost']);
});

test.each([
  ['between the transactions of a subscribed consumer', [sends, subscribe, poll([0, 2, 4])]],
  ['whose records are not in the history', [sends, readByOther, unrecordedPoll]],
  ['key "7", which was not assigned', [sends, call(1, 'assign', '[8]'), poll([0, 2, 4])]],
  ['a final poll failed', [sends, readByOther, call(1, 'poll', '[[:poll]]', undefined, 'fail')]],
  ['whether element 0 of key "7" was still in the log', [send(0), poll([0]), send(2), poll([2])]],
  [
    'no poll returned its element 5',
    [sends, call(3, 'send', '[[:send 7 6] [:send 8 5]]', undefined, 'info'), poll([0, 2, 4, 6])],
  ],
])('a pass states what it did not check: %s', (note, calls) => {
  const { verdict, details } = check(...calls);
  expect(verdict.kind).toBe('pass');
  expect(notesOf(details)).toEqual([expect.stringContaining(note)]);
});

test('a complete check has no notes', () => {
  expect(check(sends, seek, poll([0, 2, 4])).details).toEqual({ keys: 1, acknowledged: 3, neverPolled: 0 });
});

test('a chain of polls must not lead to a transaction that began after its end', () => {
  const [invoke, complete] = call(5, 'txn', '[[:send 8 1] [:poll]]', `[[:send 8 [0 1]] ${records([0])}]`).split(
    /(?<=\n)/,
  );
  const reader = call(6, 'poll', '[[:poll]]', '[[:poll {8 [[0 1]]}]]');
  expect(kindsOf(check(invoke!, reader, send(0), complete!))).toEqual(['read-cycle']);
  expect(check(invoke!, send(0), reader, complete!).verdict.kind).toBe('pass');
});

test.each(Object.entries(scripts))('a broker that %s gets only the violation for that', (defect, { kind }) =>
  forSeeds(sweep(10), (random) => {
    const { events, conclusive } = kafkaSimulator.run(random, { defect, complete: true });
    if (conclusive) expect(kindsOf(checkEvents(kafka(), events))).toEqual([kind]);
  }),
);

test('the offsets in an indeterminate completion are read from EDN and from JSON Lines', () => {
  const torn = call(3, 'send', '[[:send 7 0] [:send 7 2]]', '[[:send 7 [0 0]] [:send 7 [2 2]]]', 'info');
  expect(kindsOf(check(torn, send(4), seek, poll([0, 4])))).toEqual(['torn-transaction']);
  forSeeds(3, (random) => {
    const defect = 'commits half of an indeterminate transaction';
    const read = readHistory(Buffer.from(lines(kafkaSimulator.run(random, { defect, complete: true }).events)));
    expect(read.kind === 'history' && kindsOf(kafka().check(read.history, unlimited))).toEqual(['torn-transaction']);
  });
});

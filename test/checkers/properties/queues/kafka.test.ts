import { expect, test } from 'vitest';
import type { Finding } from '../../../../checkers/checker.ts';
import { readHistory } from '../../../../checkers/history/format.ts';
import { kafka } from '../../../../checkers/properties/queues/kafka.ts';
import { kindsOf, unlimited } from '../check-helpers.ts';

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

function check(...calls: string[]): Finding {
  const read = readHistory(calls.join(''), { reuse: 'accept' });
  if (read.kind !== 'history') throw new Error(JSON.stringify(read.problems));
  expect(read.warnings.filter(({ what }) => what.includes('field'))).toEqual([]);
  return kafka().check(read.history, unlimited);
}

test.each([
  ['lost', [sends, assign, poll([0]), poll([4])]],
  ['lost', [sends, seek, poll([2, 4])]],
  ['skipped', [sends, readByOther, assign, poll([0]), poll([]), poll([4])]],
  ['skipped', [sends, readByOther, call(1, 'subscribe', '[7]'), poll([0, 4])]],
  ['backwards', [sends, assign, poll([0, 2]), poll([2, 4])]],
  ['backwards', [sends, assign, call(1, 'poll', '[[:poll] [:poll]]', `[${records([0, 2, 4])} ${records([4])}]`)]],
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
  ['an assign', assign],
  ['a subscribe', call(1, 'subscribe', '[7]')],
  ['a crash', call(1, 'crash', 'nil', 'nil', 'info')],
  ['an indeterminate poll', call(1, 'poll', '[[:poll]]', undefined, 'info')],
  ['an aborted transaction', call(1, 'txn', '[[:poll] [:send 7 9]]', undefined, 'fail')],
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
  ['1 of 3 acknowledged records were never polled', [sends, assign, poll([2, 4])]],
  ['1 of 1 acknowledged records were never polled', [send('nil', 1)]],
  ['which it had just sent', [call(0, 'txn', '[[:send 7 0] [:poll]]', `[[:send 7 [0 0]] ${records([0])}]`)]],
  ['a second send of 1', [send(0, 1), send(1, 1)]],
  ['expected ["poll", {', [sends, assign, poll([0]), call(1, 'poll', '[[:poll]]', '[[:poll 3]]'), poll([4])]],
  ['expected ["send", 7, [offset, 0]]', [call(0, 'send', '[[:send 7 0]]', '[[:send 7 ["x" 0]]]'), poll([0])]],
  ['no send is known to have succeeded', [assign, call(1, 'debug-topic-partitions', '[7]', '{7 {}}'), poll([])]],
])('is undecided: %s (case %#)', (why, calls) => {
  const { verdict } = check(...calls);
  expect(verdict.kind).toBe('undecided');
  expect(Object.values(verdict).join(' ')).toContain(why);
});

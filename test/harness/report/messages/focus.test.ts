import { expect, test } from 'vitest';
import { payloadOf } from '../../../../harness/report/data/messages.ts';
import { type Cited, focusOf } from '../../../../harness/report/messages/focus.ts';
import { messagesOf, type Sent } from './sample-journal.ts';

const cited = (f: string, node: string, fromMs: number, toMs: number, more: Partial<Cited> = {}): Cited => ({
  f,
  node,
  key: undefined,
  input: undefined,
  invokedNs: fromMs * 1e6,
  completedNs: toMs * 1e6,
  ...more,
});
const gossip = (message: number) => ({ type: 'broadcast', message, msg_id: 5 });
const lost = [cited('broadcast', 'n0', 10, 12, { input: '5', key: 'unsent' }), cited('read', 'n2', 900, 901)];

test('a lost broadcast: its request, its copies, the read, and their replies', () => {
  const list = messagesOf([
    [10, 'c1', 'n0', { type: 'broadcast', message: 15, msg_id: 1 }],
    [10, 'c0', 'n0', { type: 'broadcast', message: 5, msg_id: 1 }],
    [11, 'n0', 'n1', gossip(5)],
    [11, 'n0', 'n2', gossip(15), 'cut'],
    [11, 'n0', 'c0', { type: 'broadcast_ok', in_reply_to: 1 }],
    [12, 'n1', 'n2', { type: 'gossip', messages: [15, 5] }, 'cut'],
    [13, 'n1', 'c1', { type: 'read_ok', messages: [5] }],
    [900, 'c2', 'n2', { type: 'read', msg_id: 1 }],
    [901, 'n2', 'c2', { type: 'read_ok', messages: [], in_reply_to: 1 }],
    [950, 'n1', 'n2', gossip(5)],
  ]);
  expect(focusOf(lost, list)).toEqual([1, 2, 4, 5, 7, 8]);
  expect(focusOf([], list)).toEqual([]);
});

test('among many copies, it keeps the one dropped before the reader and the path to its sender', () => {
  const flood = Array.from(
    { length: 100 },
    (_, i): Sent => [11, 'n0', `m${i}`, gossip(5), i % 2 ? 'cut' : 'delivered'],
  );
  const list = messagesOf([
    [10, 'c0', 'n0', gossip(5)],
    ...flood,
    [12, 'm98', 'n1', gossip(5)],
    [13, 'n1', 'n2', gossip(5), 'cut'],
  ]);
  const focus = focusOf(lost, list);
  expect(focus).toEqual(expect.arrayContaining([0, 99, 101, 102]));
  expect(focus).toHaveLength(24);
});

test('a register is followed by its key, and not by its value', () => {
  const list = messagesOf([
    [1, 'c0', 'n0', { type: 'write', key: 3, value: 4 }],
    [2, 'n0', 'n1', { type: 'copy', key: 4, value: 3 }, 'lost'],
    [2, 'n0', 'n1', { type: 'copy', key: 3, value: 4 }, 'lost'],
  ]);
  expect(focusOf([cited('write', 'n0', 1, 3, { key: '3', input: '4' })], list)).toEqual([0, 2]);
});

test("a counter has no element, so the dropped messages of the operation's node matter", () => {
  const list = messagesOf([
    [1, 'c0', 'n0', { type: 'add', delta: 2 }],
    [2, 'n1', 'n2', { type: 'total', value: 2 }, 'cut'],
    [2, 'n0', 'n1', { type: 'total', value: 9 }, 'cut'],
  ]);
  expect(focusOf([cited('add', 'n0', 1, 3, { input: '2' })], list)).toEqual([0, 2]);
});

test('the payload of a truncated message has no message IDs either', () => {
  expect(payloadOf('{"src": "n1", "body": {"type": "gossip", "msg_id": 5, "all": [1, 2')).toBe('"all": [1, 2');
});

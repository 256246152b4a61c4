import { expect, test } from 'vitest';
import { lostUpdates } from '../../../../checkers/index.ts';
import type { Short } from '../../history/events.ts';
import { checkShorts } from '../check-helpers.ts';

const write = (by: number, n: number, type: 'ok' | 'info' | 'fail' = 'ok'): Short[] => [
  [by, 'invoke', 'write', { key: 'r', value: { n, by } }],
  [by, type, 'write', { key: 'r', value: { n, by } }],
];
const read = (by: number, n: number): Short[] => [
  [9, 'invoke', 'read', { key: 'r' }],
  [9, 'ok', 'read', { key: 'r', value: { n, by } }],
];
const delayed = write(0, 1, 'info');
const later = [...write(1, 1), ...write(2, 2)];

test.each([
  ['a read shows the late write', [delayed, later, read(0, 1), write(3, 2)], 'pass'],
  ['no read shows it', [delayed, later, write(3, 2)], 'violation'],
  ['the read shows an acknowledged write', [delayed, later, read(1, 1), write(3, 2)], 'violation'],
  ['it had taken effect before', [delayed, read(0, 1), write(2, 2), read(0, 1), write(3, 2)], 'violation'],
  ['it had failed', [write(0, 1, 'fail'), later, read(0, 1), write(3, 2)], 'violation'],
  ['another update is lost afterwards', [delayed, later, read(0, 1), write(3, 2), write(4, 2)], 'violation'],
])('a repeated update where %s', (_, operations, expected) => {
  expect(checkShorts(lostUpdates({ lateWrites: 'allowed' }), operations.flat()).verdict.kind).toBe(expected);
  expect(checkShorts(lostUpdates(), operations.flat()).verdict.kind).toBe('violation');
});

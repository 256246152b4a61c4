import { expect, test } from 'vitest';
import { deletedKeys } from '../../../../checkers/index.ts';
import type { Short } from '../../history/events.ts';
import { checkShorts } from '../check-helpers.ts';

const done = (f: string, given: object, returned = {}): Short[] => [
  [0, 'invoke', f, { key: 'k', node: 'n1', ...given }],
  [0, 'ok', f, { key: 'k', node: 'n1', ...given, ...returned }],
];
const write = done('write', { value: 1 });
const read = done('read', {}, { value: 1 });
const remove = done('delete', {});
const final = (value: number | null) => done('read', { phase: 'final', node: 'n2' }, { value });

test.each<[string, Short[][], RegExp]>([
  ['a stale read', [write, read, remove, read, final(null)], /pass/],
  ['a key that returns', [write, read, remove, final(1)], /violation.*on n2 returned 1, but its delete/],
  ['a lost key', [write, final(null)], /violation.*no client deleted it/],
  ['another value', [write, final(2)], /violation.*never written/],
  ['a delete on a node that may lack the key', [write, read, done('delete', { node: 'n2' }), final(1)], /undecided/],
  ['a delete that found no key', [write, read, done('delete', {}, { result: false }), final(1)], /undecided/],
  ['a second write', [write, read, remove, write, final(1)], /undecided.*one write per key/],
  ['no final read', [write, read, remove], /undecided/],
])('%s', (_, steps, verdict) => {
  expect(JSON.stringify(checkShorts(deletedKeys(), steps.flat()).verdict)).toMatch(verdict);
});

test.each([
  [1, 1],
  [null, 0],
])('a key that one node lacks and another reads as %s counts as %i diverged', (value, diverged) => {
  const steps = [...write, ...done('read', { phase: 'final' }, { value }), ...final(null)];
  expect(checkShorts(deletedKeys(), steps).details).toMatchObject({ diverged, violations: { lost: 1 } });
});

test('a node that did not answer its final read is noted', () => {
  const fields = { key: 'k', node: 'n3', phase: 'final' };
  const unanswered: Short[] = [
    [1, 'invoke', 'read', fields],
    [1, 'fail', 'read', fields],
  ];
  const resultOf = (...more: Short[]) =>
    JSON.stringify(checkShorts(deletedKeys(), [...write, ...read, ...remove, ...final(null), ...more]));
  expect(resultOf(...unanswered)).toContain('did not answer its final read');
  expect(resultOf()).not.toContain('did not answer');
});

import { expect, test } from 'vitest';
import { MisreadResponses } from '../../../harness/client/misread-responses.ts';
import type { Misreading } from '../../../system-under-test/contract/operation.ts';

const two = '2 responses to read were not recognised; the first: first';

test.each<[Misreading, boolean, number, string | undefined]>([
  ['unreadable', true, 1000, two],
  ['truncated', false, 1000, two],
  ['truncated', true, 1, two],
  ['truncated', true, 2, undefined],
])('two %s responses, faults: %s, %i successes', (misreading, hasFaults, ok, expected) => {
  const responses = new MisreadResponses();
  for (const error of ['first', 'second']) responses.add('read', error, misreading);
  expect(responses.describe([{ read: { ok } }], hasFaults)).toBe(expected);
});

import { expect, test } from 'vitest';
import { isSamePattern } from '../../../../harness/findings/replay/same-violation.ts';

test.each([
  ['queue *** is full (#)', 'queue outbox is full (#)', true],
  ['queue *** is full (#)', 'queue outbox is gone (#)', false],
  ['queue *** is full', 'queue outbox was reset, and the disk is full', false],
  ['a.b ***', 'a-b outbox', false],
  ['*** ***', 'any message', false],
  ['*** ***', '*** ***', true],
])('%s and %s are the same: %s', (one, other, isSame) => {
  expect([isSamePattern(one, other), isSamePattern(other, one)]).toEqual([isSame, isSame]);
});

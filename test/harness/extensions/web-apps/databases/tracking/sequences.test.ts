import { expect, test } from 'vitest';
import { spread } from '../../../../../../harness/extensions/web-apps/databases/sql/sequences.ts';

test('spread sequences keep their alignment and stay within their types', () => {
  const sequences = [
    { sql: 'plain', next: 500n, increment: 1n, max: 2n ** 31n },
    { sql: 'pooled', next: 1n, increment: 50n, max: 2n ** 31n },
    { sql: 'tiny', next: 1n, increment: 1n, max: 127n },
    { sql: 'full', next: 2n ** 63n, increment: 1n, max: 2n ** 63n },
    { sql: 'descending', next: -9n, increment: -1n, max: -1n },
  ];
  expect(spread(sequences, 1).map(({ next }) => next)).toEqual([100_604n, 200_601n, 32n]);
});

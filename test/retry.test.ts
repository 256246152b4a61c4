import { expect, test } from 'vitest';
import { retryInconclusive } from './support/retry.ts';

test.each([
  [['violation', 'pass'], 'pass', 1],
  [['undecided', 'violation', 'pass'], 'pass', 2],
  [[3, 'pass'], 'pass', 1],
  [['pass', 'violation'], 'pass', 1],
  [['pass', 'undecided', 'violation'], 'violation', 3],
  [['pass', 'pass', 'pass', 'violation'], 'violation', 3],
] as const)('of the outcomes %j, with %s expected, %i are tried', async (outcomes, expected, tried) => {
  let runs = 0;
  const { verdict } = await retryInconclusive(async () => ({ verdict: outcomes[runs++] }), { expected, attempts: 3 });
  expect([runs, verdict]).toEqual([tried, outcomes[tried - 1]]);
});

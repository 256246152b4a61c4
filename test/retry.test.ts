import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, test, vi } from 'vitest';
import { temporaryStore } from './support/command-line.ts';
import { retryInconclusive } from './support/retry.ts';

const folder = temporaryStore();
const log = join(folder.path, 'retries.log');

beforeEach(() => {
  writeFileSync(log, '');
  vi.stubEnv('FAULTLINE_RETRY_LOG', log);
  return vi.unstubAllEnvs;
});
afterAll(folder.remove);

test('each retry is logged with its place and reason', async () => {
  const results = [{ verdict: 'undecided', why: 'too\nbusy' }, { exitCode: 0 }, { exitCode: 1 }] as const;
  let runs = 0;
  await retryInconclusive(async () => results[runs++]!, { expected: 'violation', attempts: 3 });
  expect(readFileSync(log, 'utf8').trim().split('\n')).toEqual([
    expect.stringMatching(/^retried: \S*retry\.test\.ts:\d+: attempt 1 was undecided: too busy$/),
    expect.stringMatching(/: attempt 2 missed the bug$/),
  ]);
});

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

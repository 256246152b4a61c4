import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { temporaryStore } from './support/command-line.ts';

test('the tests of a file that CI leaves out are counted as skipped', async ({ onTestFinished }) => {
  const folder = temporaryStore();
  onTestFinished(folder.remove);
  const output = join(folder.path, 'results.json');
  const args = ['run', 'runtime/contract-versions', '--outputFile', output];
  await execa('vitest', args, { preferLocal: true, env: { FAULTLINE_CI_SET: '1' } });
  const { numTotalTests, numPendingTests } = JSON.parse(readFileSync(output, 'utf8'));
  expect(numTotalTests).toBeGreaterThan(0);
  expect(numPendingTests).toBe(numTotalTests);
});

/** `node totals.ts FAILED_STEPS`: the last lines of `.ci/run`, from the results that Vitest has written. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';
import type { JsonAssertionResult, JsonTestResults } from 'vitest/node';
import { durationsPath } from './file-durations.ts';

const files = globSync('node_modules/.cache/test-results/*.json').flatMap((path) => {
  const { testResults }: JsonTestResults = JSON.parse(readFileSync(path, 'utf8'));
  return testResults.map((file) => ({
    ...file,
    name: relative('.', file.name),
    isWhole: path.endsWith('-whole.json'),
  }));
});
const ofWholeFiles = new Set(
  files.filter(({ isWhole }) => isWhole).flatMap(({ assertionResults }) => assertionResults),
);
const tests = files.flatMap(({ assertionResults }) => assertionResults);
const isSkipped = ({ status }: JsonAssertionResult): boolean => status === 'skipped';
const isNightly = ({ tags }: JsonAssertionResult): boolean => tags.includes('nightly');
const isLeftOut = (test: JsonAssertionResult): boolean => isSkipped(test) && isNightly(test) && !ofWholeFiles.has(test);
const count = (status: string): number => tests.filter((test) => test.status === status).length;

if (existsSync(durationsPath)) {
  // The numbers are padded, so the lines sort by them.
  const slowest = readFileSync(durationsPath, 'utf8').trimEnd().split('\n').sort().reverse().slice(0, 20);
  console.log(`the slowest files; ${durationsPath} has all:\n${slowest.join('\n')}`);
}

// A program that `.ci/prepare` has not installed shows here.
for (const { name, assertionResults } of files) {
  const skipped = assertionResults.filter((test) => isSkipped(test) && !isLeftOut(test));
  if (skipped.length > 0) console.log(`skipped: ${skipped.length} in ${name}`);
}

for (const { name, message, assertionResults } of files.filter(({ status }) => status === 'failed')) {
  const failed = assertionResults.filter(({ status }) => status === 'failed').map(({ fullName }) => fullName);
  console.log(`failed: ${name}\n  ${failed.join('\n  ') || message.slice(0, 500)}`);
}

// A step can also fail without a failed test: lint, types, a hook, or the runner itself.
const failed = Math.max(count('failed'), Number(process.argv[2]));
const leftOut = tests.filter(isLeftOut).length;
console.log(`${count('skipped') - leftOut} skipped, ${leftOut} left to the night`);
console.log(`${count('passed')} passed, ${failed} failed`);
process.exitCode = failed > 0 || count('passed') === 0 ? 1 : 0;

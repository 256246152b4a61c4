/** `node totals.ts FAILED_STEPS`: the last lines of `.ci/run`, from the results that Vitest has written. */
import { globSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';
import type { JsonTestResults } from 'vitest/node';

const reports: JsonTestResults[] = globSync('node_modules/.cache/test-results/*.json').map((path) =>
  JSON.parse(readFileSync(path, 'utf8')),
);
const files = reports
  .flatMap(({ testResults }) => testResults)
  .map((file) => ({ ...file, name: relative('.', file.name), seconds: (file.endTime - file.startTime) / 1000 }));
const tests = files.flatMap(({ assertionResults }) => assertionResults);
const count = (status: string): number => tests.filter((test) => test.status === status).length;

console.log('the slowest files:');
for (const { name, seconds } of files.toSorted((a, b) => b.seconds - a.seconds).slice(0, 10))
  console.log(`${seconds.toFixed(0).padStart(5)} s  ${name}`);

for (const { name, message, assertionResults } of files.filter(({ status }) => status === 'failed')) {
  const failed = assertionResults.filter(({ status }) => status === 'failed').map(({ fullName }) => fullName);
  console.log(`failed: ${name}\n  ${failed.join('\n  ') || message.slice(0, 500)}`);
}

// A step can also fail without a failed test: lint, types, a hook, or the runner itself.
const failed = Math.max(count('failed'), Number(process.argv[2]));
console.log(`${count('skipped')} skipped`);
console.log(`${count('passed')} passed, ${failed} failed`);
process.exitCode = failed > 0 || count('passed') === 0 ? 1 : 0;

import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { allPids, textOf } from '../../../harness/support/process-scan.ts';

test.runIf(process.platform === 'linux')('the list of processes omits none that has a command line', () => {
  const before = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  const listed = allPids();
  expect(listed).toContain(process.pid);
  const omitted = before.filter((name) => !listed.includes(Number(name)));
  expect(omitted.filter((name) => textOf(`/proc/${name}/cmdline`) !== '')).toEqual([]);
});

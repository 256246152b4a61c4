import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import { watchingDisk } from '../../../../harness/campaign/resume/resuming-executor.ts';
import type { Executor } from '../../../../harness/run/jobs/job.ts';
import { runKind } from '../../../../harness/run/jobs/run-kind.ts';
import type { RunResult, RunUnit } from '../../../../harness/run/jobs/run-unit.ts';
import { describeDiskErrorOfRun } from '../../../../harness/support/disk-errors.ts';

const full = 'store: no space left on the disk';

test.each([
  [full, false, true],
  ['n1 exited: write failed: No space left on device', false, false],
  [`no result: ${full}`, true, false],
])('the error "%s" (of a worker: %s) stops the command: %s', async (why, isWorkerFailure, stops) => {
  const inner = { run: async () => ({ isWorkerFailure, result: { kind: 'error', why } }) } as unknown as Executor<
    RunUnit,
    RunResult
  >;
  const reported: string[] = [];
  const executor = watchingDisk(inner, [runKind], tmpdir(), (message) => reported.push(message));
  await executor.run({ kind: 'run' } as RunUnit, new AbortController().signal);
  expect(reported).toEqual(stops ? [why] : []);
});

test.each([
  [`${tmpdir()}/store/a/run.json`, /^store: the file system is read-only/],
  [undefined, /^store: /],
  [`${tmpdir()}/store-2`, /^TMPDIR: the file system is read-only/],
  ['/home/me/.cache/faultline', /^the file system is read-only \(\/home/],
])('a disk error at %s names its directory', (path, message) => {
  const error = Object.assign(new Error('EROFS'), { code: 'EROFS', path });
  expect(describeDiskErrorOfRun(error, `${tmpdir()}/store`)).toMatch(message);
});

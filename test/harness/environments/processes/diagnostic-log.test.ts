import { expect, test } from 'vitest';
import { readsLikeLog } from '../../../../harness/environments/processes/data-files/diagnostic-log.ts';

test.each([
  ['Log file created at: 2027/01/04 20:54:29\nRunning on machine: db\n', true],
  ['I0104 20:54:29.447981 master.go:349 ready\nW0104 20:54:30.000000 master.go:12 slow\n', true],
  ['{"time":"2027-01-04T20:54:29Z","level":"info","msg":"ready"}\n', true],
  ['{"time":"2027-01-04T20:54:29Z","key":"a","value":1}\n', false],
  ['set info 1\nset error 2\n', false],
  ['20:54:29 INFO ready\0', false],
  ['', false],
])('%j is a diagnostic log: %s', (text, expected) => {
  expect(readsLikeLog(Buffer.from(text))).toBe(expected);
});

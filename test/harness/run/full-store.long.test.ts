import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import type { CheckedFile } from '../../../harness/cli/check/check-file.ts';
import { writeCheckReport } from '../../../harness/cli/check/report.ts';
import { causeIn } from '../../../harness/run/jobs/child-run.ts';
import { HistoryFile } from '../../../harness/run/recording/history-file.ts';
import { endOf } from '../../../harness/store/run-summary.ts';
import { describeDiskError } from '../../../harness/support/disk-errors.ts';
import { faultline, temporaryStore } from '../../support/command-line.ts';

const store = temporaryStore();
afterAll(() => store.remove());

const full = (): Error => Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' });

test('reports a full disk once and keeps the whole history for checking', () => {
  const errors: unknown[] = [];
  let room = 10;
  const file = new HistoryFile(
    join(store.path, 'history.jsonl'),
    (error) => errors.push(error),
    (_file: number, bytes: string | NodeJS.ArrayBufferView) => {
      if (room === 0) throw full();
      const taken = Math.min(room, Buffer.byteLength(bytes as Uint8Array));
      room -= taken;
      return taken;
    },
  );
  for (const line of ['first line', 'second', 'third']) {
    file.append(line);
    file.flush();
  }
  file.close();
  expect(errors.map(describeDiskError)).toEqual(['no space left on the disk']);
  expect(Buffer.from(file.readBack()).toString()).toBe('\nsecond\nthird\n');
});

test('a run with a full store is an error unless it is a violation', () => {
  expect(endOf({ verdict: 'undecided', infrastructureError: 'store: no space left on the disk' })).toBe('error');
  expect(endOf({ verdict: 'violation', infrastructureError: 'store: no space left on the disk' })).toBe('violation');
  expect(endOf({ verdict: 'pass' })).toBe('pass');
});

test('a campaign reports why a run crashed, not the Node version line', () => {
  const trace = ['file.ts:1', 'throw error', '^', '', 'Error: ENOSPC: no space left', '    at write (node:fs)', ''];
  expect(causeIn([...trace, 'Node.js v24.21.0', ''].join('\n'))).toBe('Error: ENOSPC: no space left');
  expect(causeIn('')).toBeUndefined();
});

test('reports a violation even if it cannot be stored', async () => {
  const taken = join(store.path, 'taken');
  writeFileSync(taken, 'no directory');
  const bug = ['--nemesis', 'partition', '--bug', 'stale-follower-read', '--seeds', '1..1', '--time-limit', '5s'];
  bug.push('--rate', '100', '--jobs', '1', '--shrink-runs', '5');
  const simulated = ['simulate', '--system', 'raft-kv', '--workload', 'register', ...bug, '--store', taken];
  const { code, stdout } = await faultline(...simulated);
  expect(code).toBe(1);
  expect(stdout).toContain('the shrunk run was not stored');
});

test('reports a full disk when writing the report of a file, whatever the verdict', async () => {
  const checked = {
    file: 'a.edn',
    verdict: { kind: 'pass' },
    results: [],
    history: historyOf([]),
    checkMs: 1,
  } as unknown as CheckedFile;
  const failing = (error: Error) => writeCheckReport(checked, { write: () => Promise.reject(error) });
  expect(await failing(full())).toBe('no space left on the disk');
  expect(await failing(new TypeError('a mistake of ours'))).toBe('the report could not be written: a mistake of ours');
});

import { expect, test } from 'vitest';
import { settingsOf } from '../../../harness/api/run.ts';
import { expandCampaign } from '../../../harness/campaign/planning/campaign-file.ts';
import { isTimeout, withRequestTimeout } from '../../../harness/client/request-timeout.ts';
import { defineSystem } from '../../../harness/config/define-system.ts';
import { timeoutNotes } from '../../../harness/run/verdict/timeouts.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { sampleVerdict } from '../store/sample-run.ts';

const systemWith = (requestTimeout: string) =>
  defineSystem({
    name: 'it',
    start: () => ['it'],
    connect: () => 0,
    operations: {},
    requestTimeout,
  }) as unknown as System;

test('the flag overrides the field of a system, and both are validated', () => {
  expect(withRequestTimeout(systemWith('3s'), undefined).requestTimeoutMs).toBe(3000);
  expect(withRequestTimeout(systemWith('3s'), '0.5').requestTimeoutMs).toBe(500);
  expect(() => withRequestTimeout(systemWith('3s'), '2h')).toThrow('--request-timeout: expected a timeout of at most');
  expect(() => systemWith('soon')).toThrow(/requestTimeout: expected a duration/);
});

test('the flag overrides a campaign file', () => {
  const matrix = { workloads: ['register'], nemeses: ['none'], 'request-timeout': '3s' };
  expect(expandCampaign([matrix], 1, { requestTimeout: '4s' }).flat()[0]!.workload.timeoutMs).toBe(4000);
});

test('the API passes it on', () =>
  expect(settingsOf({ system: 'raft-kv', requestTimeout: '4s' }).requestTimeout).toBe('4s'));

test("a server's own timeout is not the request timeout", () => {
  const errors = ['timeout', 'timeout: no reply within 1000 ms', 'HTTP 504: timeout', 'timeout: no quorum'];
  expect(errors.map(isTimeout)).toEqual([true, true, false, false]);
});

test('a run without faults notes its timeouts if a checker could not decide', () => {
  const [calm, faulty] = ['none', 'kill'].map((nemesis) => ({ nemesis, timeoutMs: 1500 }));
  const verdict = sampleVerdict({ verdict: 'undecided', why: 'too few replies' });
  const errors = [{ f: 'read', outcome: 'unknown', count: 6, example: 'timeout' }] as const;
  expect(timeoutNotes(verdict, errors, calm!)[0]).toContain('6 operations timed out (the request timeout is 1.5 s');
  expect(timeoutNotes(verdict, errors, faulty!)).toEqual([]);
});

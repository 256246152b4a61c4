import { afterEach, expect, test, vi } from 'vitest';
import { indicatesEmptyQueue } from '../../../../checkers/properties/queues/queue-operations.ts';
import { isTimeout } from '../../../../harness/client/request-timeout.ts';
import { severityOf } from '../../../../harness/environments/cluster/log-lines.ts';
import { hasCrashReport } from '../../../../harness/environments/cluster/node-log.ts';
import { Redactor } from '../../../../harness/run/recording/redactor.ts';
import { diskFailure, noSpace } from '../../../../harness/support/disk-errors.ts';
import { abortedOnPurpose } from '../../../../harness/workloads/aborts.ts';
import { isNotSent } from '../../../../system-under-test/contract/client-errors.ts';

afterEach(() => vi.unstubAllEnvs());

function redactorWith(environment: Readonly<Record<string, string>>): Redactor {
  for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
  return new Redactor({});
}

test.each([
  ['--requirepass', 'abc123', '***'],
  ['--user', 'admin:abc123', 'admin:***'],
  ['--user', '1000:1000', '1000:1000'],
  ['DSN', 'root:abc123@tcp(127.0.0.1)/d', 'root:***@tcp(127.0.0.1)/d'],
  ['AUTH', 'none', 'none'],
])('the setting %s %s becomes %s', (name, value, shown) => {
  expect(new Redactor({}).setting(name, value)).toBe(shown);
});

test('the value of a cookie is also hidden outside its header', () => {
  const redactor = new Redactor({});
  const headers = { cookie: 'a=1; sid=first1234567890' };
  const responseHeaders = { 'set-cookie': ['sid=second1234567890; Path=/a/rather/long/path'] };
  redactor.exchange({ node: 'n1', method: 'GET', origin: '', path: '/', headers, responseHeaders, response: '' });
  expect(redactor.text('first1234567890 second1234567890 /a/rather/long/path')).toBe('*** *** /a/rather/long/path');
});

test('a named field of an error is hidden, but the token of a lock is not', () => {
  const error = (password: string) => `HTTP 409 {"password":"${password}","token":"1799400000000000001"}`;
  const event = { index: 1, time: 0, process: 0, type: 'fail', f: 'release' } as const;
  const redactor = new Redactor({});
  expect(redactor.event({ ...event, error: error('invented-in-reply') }).error).toBe(error('***'));
  expect(redactor.text('invented-in-reply 1799400000000000001')).toBe('*** 1799400000000000001');
});

test('a result loses a secret of the environment, unless the workload has written that value', () => {
  const redactor = new Redactor({});
  redactor.learnEnvironment({ ONE: 'invented-1', TWO: 'invented-2' });
  const event = { index: 0, time: 0, process: 0, f: 'add' };
  redactor.event({ ...event, type: 'invoke', value: 'invented-1' });
  const read = redactor.event({ ...event, type: 'ok', value: ['invented-1', 'invented-2'] });
  expect(read.value).toEqual(['invented-1', '***(2)']);
});

test('a variable that repeats a name of the run is no secret', () => {
  const redactor = new Redactor({ name: 'shop-db-v2' }, { mode: 'sync-every-2nd' }, ['database1']);
  redactor.learnEnvironment({ A: 'shop-db-v2', B: 'sync-every-2nd', C: 'database1' });
  expect(redactor.text('shop-db-v2 sync-every-2nd database1')).toBe('shop-db-v2 sync-every-2nd database1');
});

test('values with secrets stay equal, or different, in the history', () => {
  const redactor = redactorWith({ FIRST: 'worker-01', SECOND: 'worker-02' });
  const shown = (type: 'invoke' | 'ok', value: string) =>
    redactor.event({ index: 0, time: 0, process: 0, type, f: 'generate', value }).value;
  const ids = ['worker-01/7', 'worker-02/7', 'worker-01/7'].map((id) => shown('ok', id));
  expect(ids).toEqual(['***(1)/7', '***(2)/7', '***(1)/7']);
  expect(shown('invoke', 'worker-02/7')).toBe('***(2)/7');
});

test('a word or a number of the environment is hidden in output, but not in a story or a value', () => {
  const redactor = redactorWith({ DB_PASSWORD: 'leader', ROLE: 'follower', FIRST_TOKEN_AT: '1799400' });
  const text = 'leader follower 1799400 leaders 17994001';
  expect(redactor.record({ logTail: text, what: text })).toEqual({
    logTail: '*** *** *** leaders 17994001',
    what: '*** follower 1799400 leaders 17994001',
  });
  expect(redactor.record({ sentence: text }, 'own').sentence).toBe(text);
  expect(redactor.setting('command', text)).toBe(text);
  expect(redactor.event({ index: 0, time: 0, process: 0, type: 'ok', f: 'read', value: text }).value).toBe(text);
});

test('a short password is found in color', () => {
  expect(redactorWith({ DB_PASSWORD: 'invented' }).text('as \x1b[1;32minvented\x1b[39m')).toBe(
    'as \x1b[1;32m***\x1b[39m',
  );
});

test('a credential is found by a name that is itself the value of a variable', () => {
  expect(redactorWith({ SCHEME: 'Bearer' }).text('sent Bearer inventedinlog')).toBe('sent *** ***');
});

test.each<[string, (text: string) => boolean]>([
  ['no session: timeout: no reply within 5 ms, after a redirect from n1', isTimeout],
  ['no-address', isNotSent],
  ['refused: n1', isNotSent],
  [abortedOnPurpose, (text) => text === abortedOnPurpose],
  ['exhausted', indicatesEmptyQueue],
  ['no more messages', indicatesEmptyQueue],
  ['no space left on device', (text) => noSpace.test(text)],
  ['input/output error', (text) => diskFailure.test(text)],
  ['level=warning error', (text) => severityOf(text) === 'other'],
  ["thread 'main' panicked at 'x'", hasCrashReport],
  ['Exception in thread "main"', hasCrashReport],
  ['Node.js v24.11.0', hasCrashReport],
])('a verdict still understands "%s" if its words are passwords', (text, isUnderstood) => {
  const redactor = redactorWith(
    Object.fromEntries(text.split(/[^\w.-]+/).map((word, at) => [`W${at}_PASSWORD`, word])),
  );
  expect(isUnderstood(redactor.text(text))).toBe(true);
});

import { expect, test } from 'vitest';
import { Redactor } from '../../../../harness/run/recording/redactor.ts';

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
  expect(read.value).toEqual(['invented-1', '***']);
});

test('a variable that repeats a name of the run is no secret', () => {
  const redactor = new Redactor({ name: 'shop-db-v2' }, { mode: 'sync-every-2nd' }, ['database1']);
  redactor.learnEnvironment({ A: 'shop-db-v2', B: 'sync-every-2nd', C: 'database1' });
  expect(redactor.text('shop-db-v2 sync-every-2nd database1')).toBe('shop-db-v2 sync-every-2nd database1');
});

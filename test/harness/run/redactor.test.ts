import { expect, test } from 'vitest';
import { Redactor } from '../../../harness/run/redactor.ts';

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

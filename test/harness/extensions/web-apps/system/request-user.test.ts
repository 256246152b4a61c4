import { expect, test } from 'vitest';
import { userOf } from '../../../../../harness/extensions/web-apps/system/request-user.ts';
import { Redaction } from '../../../../../system-under-test/define/setup/redaction.ts';
import type { RunScope } from '../../../../../system-under-test/define/setup/request-template.ts';

const basic = (login: string) => ({ headers: { Authorization: `Basic ${btoa(login)}` } });
const scope = {
  redaction: new Redaction((text) => text.replaceAll('hidden-name', '***')),
  globals: { secrets: { KEY: 'the-shared-key' } },
  responses: { setup: { login: { request: { body: { username: 'bob' } }, body: { token: 'issued-token' } } } },
} as unknown as RunScope;

test.each([
  ['as alice', basic('alice:password')],
  ['as ***', basic('hidden-name:password')],
  [undefined, basic('short_key:')],
  [undefined, basic('a_key_in_place_of_the_name:unused')],
  ['with a token issued to bob', { headers: { authorization: 'Bearer issued-token' } }],
  [undefined, { headers: { authorization: 'Bearer unknown-token' } }],
  ['with KEY', { headers: { 'x-api-key': 'the-shared-key' } }],
  ['as carol', { client: 'carol' }],
])('a request is sent %s: %j', (user, request) => {
  expect(userOf({ path: '/', ...request }, scope)).toBe(user);
});

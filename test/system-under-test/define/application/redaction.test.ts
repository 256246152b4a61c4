import { expect, test } from 'vitest';
import { Redaction } from '../../../../system-under-test/define/application/redaction.ts';

test.each([
  ['select * from users where name = $1 and hash = crypt($2)', ['alice', 'known'], '0 rows'],
  ["select * from users where name = 'alice' and hash = sha2('known')", [], '0 rows'],
  ['insert into sessions (name, token) values (?, ?)', ['alice', 'hidden-and-long-enough-to-be-one'], '1 row affected'],
  ['select * from users', [], '1 row: name=alice, password_hash=hidden'],
  ['HSET', ['user:alice', 'password', 'hidden'], '1'],
  ['GET', ['token:alice'], 'hidden'],
  ['SET', ['sess:hidden0123456789abc', '{"name":"alice","accessToken":"hidden"}'], 'OK'],
])('%s is shown without its credentials', (text, parameters, result) => {
  const redaction = new Redaction(String);
  redaction.learnFrom({ password: 'known' });
  const shown = JSON.stringify(redaction.statement({ text, parameters, result }));
  expect(shown).not.toMatch(/known|hidden/);
  expect(shown).toContain('alice');
});

import { expect, test } from 'vitest';
import { SecretValues } from '../../../../system-under-test/define/secret-values.ts';
import { Redaction } from '../../../../system-under-test/define/setup/redaction.ts';

test.each([
  ['select * from users where name = $1 and hash = crypt($2)', ['alice', 'known'], '0 rows'],
  ["select * from users where name = 'alice' and hash = sha2('known')", [], '0 rows'],
  ['insert into sessions (name, token) values (?, ?)', ['alice', 'hidden-and-long-enough-to-be-one'], '1 row affected'],
  ['select * from users', [], '1 row: name=alice, password_hash=hidden'],
  ["insert into users values ('alice', 'it''s known', 'it\\'s known')", [], '1 row affected'],
  ["insert into cards (name, pin) values ('alice', 4829)", [4829], '1 row affected'],
  ["update cards set `cvv` = 'hidden' where name = 'alice'", [], '1 row: otp=a,hidden'],
  [String.raw`update users set data = '{\"tokens\": {\"a\": [\"hidden\"]}, \"by\": \"alice\"}'`, [], '1 row affected'],
  ['HSET', ['user:alice', 'password', 'hidden'], '1'],
  ['GET', ['token:alice'], 'hidden'],
  ['SET', ['sess:hidden0123456789abc', '{"name":"alice","accessToken":"hidden"}'], 'OK'],
])('%s is shown without its credentials', (text, parameters, result) => {
  const redaction = new Redaction(String);
  redaction.learnFrom({ password: { old: 'known', new: "it's known" }, pin: 4829 });
  const shown = JSON.stringify(redaction.statement({ text, parameters, result }));
  expect(shown).not.toMatch(/known|hidden|4829/);
  expect(shown).toContain('alice');
});

test.each([
  { tokens: { access: 'hidden' }, apiKeys: ['hidden', { value: 'hidden' }] },
  { password: { current: 'a "hidden" ] hidden\\', next: 'hidden' } },
  { cvv: 4829, otp: '4829', newPin: { value: 4829 }, accessKey: 'hidden' },
  { link: '/in?next=/a?user%5Bpin%5D=4829&b=1' },
  { query: 'mutation { login(password: "hidden") }', xml: '<a><secret>hidden</secret></a>' },
])('%j is hidden, also as JSON in a string', (fields) => {
  const value = { ...fields, by: 'alice' };
  for (const given of [value, JSON.stringify(value), JSON.stringify([JSON.stringify(value)])]) {
    const shown = new Redaction(String).excerpt(given);
    expect(shown).not.toMatch(/hidden|4829/);
    expect(shown).toContain('alice');
  }
});

test('a long credential is hidden under other names and as a key, even if its own field is cut off', () => {
  const token = 'hidden0123456789';
  const shown = new Redaction(String).excerpt({ [token]: token, rest: Array(5000).fill(1), tokens: [token] });
  expect(shown).toMatch(/^\{"\*\*\*":"\*\*\*","rest":\[1,[1,]+…$/);
});

const id = '0b5e1c7a-52f1-4c3d-9a77-3f6e8d2b4c10';

test.each([
  ['select password_hash from users where id = $1', id, false],
  ['insert into users (id, password) values ($1, now()), ($1, now())', id, false],
  ['update `users` set token = null where `users`.`id` in (1, ?)', id, false],
  ['delete from refresh_tokens where user_id = $1', id, false],
  ['select * from password_resets where id = $1', id, true],
  ['select check_token($1)', id, true],
  ['insert into users (name, "apiKey") values (lower(\'a,b\'), $1)', 'k-42', true],
  ['update cards set pin = ? where id = 1', '4829', true],
])('the value of %s is shown everywhere or nowhere', (text, value, isSecret) => {
  const redaction = new Redaction(String);
  const places = [
    redaction.statement({ text, parameters: [value] }).parameters,
    redaction.statement({ text: 'insert into log values ($1)', parameters: [value] }).parameters,
    redaction.statement({ text: `select '${value}'`, parameters: [] }).text,
    redaction.statement({ text: 'select a from log', parameters: [], result: `1 row: a=${value}` }).result,
    redaction.text(`POST /things/${value}`),
    redaction.text(`GET /?a=${value}&b=1`),
    redaction.text(JSON.stringify({ a: value })),
    redaction.value({ a: value }),
  ];
  expect(places.map((place) => JSON.stringify(place).includes(value))).toEqual(places.map(() => !isSecret));
});

test('a credential is also hidden where a URL encodes it', () => {
  const redaction = new Redaction(String);
  redaction.learnFrom({ password: 'p@ss!' });
  expect(redaction.text('/in?a=p%40ss!&b=100%')).toBe('/in?a=***&b=100%');
});

test('amounts, flags and attributes stay visible', () => {
  const redaction = new Redaction(new SecretValues(['1', 'true']).redact);
  const value = {
    tokens: 1500,
    token: { id: 100001, type: 'bearer', expiresIn: 3600, active: true, uses: '1' },
    authorization: { amount: 2500 },
    author: 'alice',
    shipping: 'true',
    'x-idempotency-key': 'abc',
  };
  expect(redaction.value(value)).toEqual(value);
  const statement = {
    text: 'update accounts set tokens = 1400, token=$1 where id = 1',
    parameters: ['1', 'true', 1500],
    result: '1 row: tokens=1400, token=null',
  };
  expect(redaction.statement(statement)).toEqual(statement);
});

test('only the beginning of a large or deep value is searched', () => {
  let searched = 0;
  const redaction = new Redaction((text) => {
    searched += text.length;
    return text;
  });
  const deep = JSON.parse('['.repeat(20_000) + ']'.repeat(20_000));
  for (const value of ['word '.repeat(1e6), Array(100_000).fill({ a: 'word' }), deep])
    expect(redaction.excerpt(value)).toContain('…');
  expect(searched).toBeLessThan(30_000);
});

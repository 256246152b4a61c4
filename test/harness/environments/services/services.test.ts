import { expect, test } from 'vitest';
import { loginOf } from '../../../../harness/environments/compose/databases.ts';
import { requireQuery } from '../../../../harness/environments/services/drivers/require-query.ts';
import { exactNumber, isoTime } from '../../../../harness/environments/services/drivers/rows.ts';

test.each([
  ['10.50', 10.5],
  ['-1200', -1200],
  ['0.00000001', 1e-8],
  ['9007199254740991', 9_007_199_254_740_991],
  ['9007199254740993', '9007199254740993'],
  ['0.12345678901234567891', '0.12345678901234567891'],
  ['NaN', 'NaN'],
])('the decimal %s becomes %j', (text, value) => expect(exactNumber(text)).toBe(value));

test.each([
  ['2024-01-02 03:04:05', '2024-01-02T03:04:05.000Z'],
  ['2024-01-02 03:04:05.120000+05:30', '2024-01-01T21:34:05.120Z'],
  ['2024-01-02 03:04:05.000001-01', '2024-01-02T04:04:05.000001Z'],
  ['infinity', 'infinity'],
])('the time %s becomes %s', (text, iso) => expect(isoTime(text)).toBe(iso));

test('only a query passes, whatever comments precede it', () => {
  expect(() => requireQuery('-- a\n/* b */ (SELECT 1)', 'mysql')).not.toThrow();
  expect(() => requireQuery('-- select 1', 'mysql')).toThrow('an empty statement');
  expect(() => requireQuery('/* select */ set global x = 1', 'mysql')).toThrow("got 'set'");
  expect(() => requireQuery('/*!99999 select */ kill 1', 'mysql')).toThrow("got 'kill'");
  expect(() => requireQuery('/* /* */ select */ set a = 1', 'postgres')).toThrow("got 'set'");
  expect(() => requireQuery('/*! kill 1 */ select 1', 'mysql')).toThrow('expected a query');
});

test("a Compose service's credentials follow the official images", () => {
  const postgres = loginOf('postgres', { POSTGRES_USER: 'shop', POSTGRES_PASSWORD: 'p' }, []);
  expect(postgres).toEqual({ user: 'shop', password: 'p', database: 'shop' });
  const mysql = loginOf('mysql', { MARIADB_ROOT_PASSWORD: 'r', MYSQL_DATABASE: 'shop' }, []);
  expect(mysql).toEqual({ user: 'root', password: 'r', database: 'shop', admin: { user: 'root', password: 'r' } });
  expect(loginOf('redis', {}, ['redis-server', '--requirepass', 'p']).password).toBe('p');
});

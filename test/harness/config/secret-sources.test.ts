import { expect, test } from 'vitest';
import { secretsOfArgument, secretsOfDefined, secretsOfPrivate } from '../../../harness/config/secret-sources.ts';
import type { Secret } from '../../../system-under-test/define/secret-values.ts';

const valuesOf = (secrets: readonly Secret[]): string[] => [...new Set(secrets.map(([value]) => value))];

test.each([
  'production',
  'read-committed',
  'shop.settings',
  '1799400000000000001',
  'v3.5.17-rc.1',
  '16.4-1.pgdg120+2',
  '/tmp/faultline-Ab12Cd/n1',
  '/usr/local/bin:/usr/bin',
  './data/node1',
  'server2.mjs',
  'db1.example.com:5432',
  'rabbit@127.0.0.1:5672',
  'n1=http://127.0.0.1:2380,n2=http://127.0.0.1:2381',
  '127.0.0.1:7000,127.0.0.1:7001',
  '-Xmx512m -XX:+UseG1GC -Dlog.dir=/var/log',
  'info,raft=debug',
  'postgres://app@127.0.0.1:5432/run_0123456789ab?sslmode=disable',
  'org.apache.zookeeper.server.quorum.QuorumPeerMain',
])('%s is public in a system file, and secret in the environment', (value) => {
  expect(secretsOfDefined('X', value)).toEqual([]);
  expect(secretsOfArgument('-x', value)).toEqual([]);
  expect(valuesOf(secretsOfPrivate('X', value))).toContain(value);
});

test.each([
  ['sk_test_invented4242', ['sk_test_invented4242']],
  ['inventedK3y/with+Slashes/x==', ['inventedK3y/with+Slashes/x==']],
  ['/9inventedK3y/startsWithSlash', ['/9inventedK3y/startsWithSlash']],
  ['four invented plain words', ['four invented plain words']],
  ['redis://app:invented%21pw1@cache.invalid', ['invented!pw1']],
  ['https://hooks.invalid/services/invented12345', ['invented12345']],
  ['https://hooks.invalid/services/inventedword', ['inventedword']],
  ['host=db password=invented', ['invented']],
  ['root:invented1@tcp(127.0.0.1:3306)/db', ['invented1']],
  ['-Xmx1g -Dlicense=invented-77', ['invented-77']],
])('in a system file, the variable %s has a secret', (value, secrets) => {
  expect(valuesOf(secretsOfDefined('X', value))).toEqual(secrets);
});

test('each line of a secret is known by itself', () => {
  expect(valuesOf(secretsOfDefined('X', 'invented11\ninvented22'))).toEqual([
    'invented11\ninvented22',
    'invented11',
    'invented22',
  ]);
});

test('in a command, only words with letters and digits are secrets', () => {
  expect(
    valuesOf(secretsOfArgument('-c', 'exec server --policy noeviction-at-all -a invented-1 process.argv[2]')),
  ).toEqual(['invented-1']);
});

test('in a system file, a name marks a word as a secret', () => {
  expect(valuesOf(secretsOfDefined('DB_PASSWORD', 'invented'))).toEqual(['invented']);
  expect(valuesOf(secretsOfDefined('MAIL_KEY', 'inventedword'))).toEqual(['inventedword']);
  expect(valuesOf(secretsOfArgument('--password', 'invented'))).toEqual(['invented']);
  expect(secretsOfDefined('SORT_KEY', 'created_at')).toEqual([]);
});

test('in the environment, a short value is a secret only if it is a password', () => {
  expect(valuesOf(secretsOfPrivate('DB_PASSWORD', 'tiger'))).toEqual(['tiger']);
  expect(secretsOfPrivate('PORT', '3000')).toEqual([]);
  expect(secretsOfPrivate('REQUIRE_PASSWORD', 'true')).toEqual([]);
});

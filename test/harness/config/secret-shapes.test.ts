import { expect, test } from 'vitest';
import { secretsInArgument, secretsInVariable } from '../../../harness/config/secret-shapes.ts';

test.each([
  'debug',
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
])('%s is an ordinary value', (value) => {
  expect(secretsInVariable(value)).toEqual([]);
  expect(secretsInArgument(value)).toEqual([]);
});

test.each([
  ['sk_test_invented4242', ['sk_test_invented4242']],
  ['inventedK3y/with+Slashes/x==', ['inventedK3y/with+Slashes/x==']],
  ['/9inventedK3y/startsWithSlash', ['/9inventedK3y/startsWithSlash']],
  ['four invented plain words', ['four invented plain words']],
  ['redis://app:invented%21pw1@cache.invalid', ['invented!pw1']],
  ['https://hooks.invalid/services/invented12345', ['invented12345']],
  ['root:invented1@tcp(127.0.0.1:3306)/db', ['invented1']],
  ['-Xmx1g -Dlicense=invented-77', ['invented-77']],
])('the variable %s has a secret', (value, secrets) => {
  expect(secretsInVariable(value)).toEqual(secrets);
});

test('each line of a secret is known by itself', () => {
  expect(secretsInVariable('invented11\ninvented22')).toEqual(['invented11\ninvented22', 'invented11', 'invented22']);
});

test('in a command, only words with letters and digits are secrets', () => {
  expect(secretsInArgument('exec server --policy noeviction-at-all -a invented-1 process.argv[2]')).toEqual([
    'invented-1',
  ]);
});

import { expect, test } from 'vitest';
import { defineSystem } from '../../../harness/config/define-system.ts';
import { parseServiceUrl, passwordPrefix } from '../../../system-under-test/contract/service.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import type { RoleLaunch } from '../../../system-under-test/define/definition.ts';

const app = { dependsOn: ['db'], command: ['app'] };
const define = (roles: object, more: object = {}) =>
  defineSystem({
    name: 'shop',
    connect: () => 1,
    operations: {},
    clientsUse: 'app',
    roles: { app, ...roles },
    ...more,
  } as never) as unknown as System;
const postgres = { service: 'postgres' };

test.each([
  [{ db: { service: 'postgresql' } }, /db\.service: expected one of postgres, mysql, redis, valkey/],
  [{ db: { ...postgres, count: 2 } }, /db\.count: .*combined with 'service'/],
  [{ db: { ...postgres, command: ['postgres'] } }, /db\.command: .*combined with 'service'/],
  [{ db: { command: ['db'], config: {} } }, /db\.config: this field needs 'service'/],
  [{ db: { ...postgres, config: { Listen_Addresses: '*' } } }, /Listen_Addresses: faultline sets this itself/],
  [{ db: { service: 'mysql', config: { 'bind-address': '*' } } }, /faultline sets this itself/],
  [{ db: { ...postgres, config: { 'a b': 1 } } }, /expected the name of a setting/],
  [{ db: { ...postgres, url: 'postgres://h', config: {} } }, /db\.config: .*neither starts nor configures/],
  [{ db: { service: 'redis', url: 'redis://h' } }, /db\.url: this server cannot create a database/],
  [{ db: { ...postgres, database: 'a"; drop' } }, /db\.database: expected up to 63 letters/],
  [{ db: { ...postgres, database: 'template1' } }, /db\.database: 'template1' is reserved/],
  [{ db: { ...postgres, url: 'postgres://h', database: 'a' } }, /db\.database: .*neither starts nor configures/],
  [{ db: { service: 'redis', database: '1' } }, /db\.database: this server numbers its databases/],
  [{ db: postgres, app: { command: ['{{urls.db}}'] } }, /unknown name 'urls\.db'/],
  [{ db: postgres, app: { ...app, command: ['{{services.db.name}}'] } }, /unknown name 'services\.db\.name'/],
  [{ db: { command: ['db'] }, app: { ...app, command: ['{{services.db.host}}'] } }, /unknown name/],
  [{ app: postgres }, /clientsUse: .*'app' is a service/],
])('invalid roles %j are refused', (roles, message) => expect(() => define(roles)).toThrow(message));

test('templates and start functions get the URL of each dependency, and the parts of a service', async () => {
  const launch = {
    id: 'app1',
    peers: { app1: 'h:80' },
    addresses: {},
    dependencies: { db: ['h:5'], api: ['h:6', 'h:7'] },
    dataDirectory: '/data',
    logins: { db: { user: 'me', password: 'a@b', database: 'shop', search: '?schema=s' } },
  };
  const command = ['app', '{{urls.db}}', '{{urls.api}}', '{{services.db.port}}', '{{services.db.password}}'];
  const start = ({ urls, services: { db } }: RoleLaunch) => ['app', urls.db, urls.api, db!.port, db!.password];
  for (const form of [{ command }, { start }]) {
    const system = define({ db: postgres, api: { command: ['api'] }, app: { dependsOn: ['db', 'api'], ...form } });
    const words = (await system.processes!.command(launch as never)).arguments;
    expect(words).toEqual(['postgresql://me:a%40b@h:5/shop?schema=s', 'http://h:6', '5', 'a@b']);
  }
});

test('generated and given passwords are redacted from text and from the outcomes of operations', async () => {
  const generated = passwordPrefix + 'ab'.repeat(16);
  const ownOperations = { leak: () => generated };
  const { redact, operations } = define(
    { db: { ...postgres, url: 'postgres://me:long%20and%20distinct@h/d' }, other: postgres },
    { ownOperations },
  );
  expect(redact!(`${generated}, long and distinct, mysql://me:short@h, short`)).toBe(
    '***, ***, mysql://me:***@h, short',
  );
  const connection = async () => ({ client: async () => 1, call: async (work: () => unknown) => work() });
  expect(await operations.leak!({ f: 'leak' } as never, { connection } as never)).toEqual({ value: '***' });
});

test('the URL of an existing server cannot redirect clients, and errors omit it', () => {
  expect(parseServiceUrl('mysql', 'mariadb://me:a%40b@[::1]')).toMatchObject({
    host: '::1',
    port: 3306,
    password: 'a@b',
  });
  expect(() => parseServiceUrl('postgres', 'postgres://h/a?dbname=b')).toThrow("'dbname' would override");
  expect(() => parseServiceUrl('postgres', 'mysql://me:hunter2@h/a')).toThrow(/^(?!.*hunter2)expected postgresql:/);
});

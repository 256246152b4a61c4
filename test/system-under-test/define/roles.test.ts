import fc from 'fast-check';
import { expect, test } from 'vitest';
import { defineSystem } from '../../../harness/config/define-system.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { topologyOf } from '../../../system-under-test/define/roles.ts';

const start = () => ['server'];
const define = (fields: object) =>
  defineSystem({
    name: 'shop',
    connect: () => 1,
    operations: {},
    clientsUse: 'app',
    ...fields,
  } as never) as unknown as System;

test('every role follows its dependencies, whatever the order of declaration', () => {
  const names = ['app', 'cache', 'db', 'queue', 'search'];
  const edges = fc.array(fc.tuple(fc.nat(4), fc.nat(4)));
  fc.assert(
    fc.property(edges, fc.shuffledSubarray(names, { minLength: 5 }), (pairs, declared) => {
      const dependsOn = (name: string) =>
        pairs.filter(([a, b]) => a < b && names[a] === name).map(([, b]) => names[b]!);
      const { roles } = topologyOf(
        Object.fromEntries(declared.map((name) => [name, { dependsOn: dependsOn(name) }])),
        'app',
      );
      const order = roles.map(({ name }) => name);
      expect([...order].sort()).toEqual(names);
      for (const [at, name] of order.entries())
        expect(order.slice(0, at)).toEqual(expect.arrayContaining(dependsOn(name)));
    }),
    { seed: 1 },
  );
});

test('a mock starts first, a cycle starts together, and a role with once is not part of the cluster', () => {
  const { roles, startOrder } = topologyOf(
    {
      app: { dependsOn: ['auth', 'migrate', 'pay'] },
      auth: { dependsOn: ['app', 'db'] },
      migrate: { once: true, dependsOn: ['db'] },
      db: {},
      pay: { mock: { charge: { webhook: { to: 'app', path: '/' } } } },
    },
    'app',
  );
  expect(startOrder).toEqual([['pay'], ['db'], ['migrate'], ['app', 'auth']]);
  expect(roles.map(({ name, dependsOn }) => `${name}:${dependsOn}`).join(' ')).toBe(
    'pay:app db: app:auth,pay auth:app,db',
  );
});

test.each([
  [{ app: { start, dependsOn: ['bd'] }, db: { start } }, /roles\.app\.dependsOn: expected one of app, db, got 'bd'/],
  [{ app: { start, dependsOn: ['db'] }, db: { start, once: true, dependsOn: ['app'] } }, /db → app → db/],
  [{ app: { start, dependsOn: ['app'] } }, /cannot depend on itself/],
  [{ app: { start, once: true } }, /clientsUse: expected a role .* has a port/],
  [{ app: { start }, seed: { start, once: true, count: 2 } }, /roles\.seed\.count: .*combined with 'once'/],
  [{ app: { start }, pay: { start, mock: { a: { path: '/' } } } }, /roles\.pay\.start: .*combined with 'mock'/],
  [{ app: { start }, pay: { mock: { a: { path: '/', body: ['{{cal}}'] } } } }, /pay\.mock\.a\.body\.0: .*name 'cal'/],
  [
    { app: { start }, pay: { mock: { a: { path: '/', webhook: { to: 'ap', path: '/' } } } } },
    /pay\.mock\.a\.webhook\.to: .*\(app\), got 'ap'/,
  ],
  [{ app: { start, ports: 0 } }, /clientsUse: expected a role .* has a port/],
  [{ app: { start, count: 10 } }, /at most 9 nodes/],
  [{ app: { start }, db2: { start } }, /letters only/],
  [{ app: { start }, leader: { start } }, /another meaning/],
  [{ app: { start, depends: [] } }, /roles\.app\.depends: unknown field/],
  [{ app: { start, command: ['app'] } }, /roles\.app\.command: .*combined with 'start'/],
  [{ app: { command: ['{{prot}}'] } }, /roles\.app\.command\.0: .*unknown name 'prot'/],
  [{ app: { start }, db: {} }, /roles\.db: expected either 'command' or 'address'/],
  [{ app: { start }, db: { address: 'postgres://me:secret@db:5432' } }, /^(?!.*secret).*expected host:port/],
])('invalid roles %j are refused', (roles, message) => expect(() => define({ roles })).toThrow(message));

test('a role can start from templates, as in a system file', async () => {
  const app = { dependsOn: ['db'], command: ['app', '{{clientPort}}'], environment: { DB: '{{addresses.db[0]}}' } };
  const launch = {
    id: 'app1',
    dataDirectory: '/data',
    clientPort: 80,
    peers: { app1: 'h:80' },
    addresses: {},
    dependencies: { db: ['h:5'] },
  };
  expect(await define({ roles: { app, db: { start } } }).processes!.command(launch as never)).toEqual({
    program: 'app',
    arguments: ['80'],
    environment: { DB: 'h:5' },
  });
});

test('a probe may contain any byte, and a string is sent as UTF-8', () => {
  const sent = (send: unknown) => {
    const { request, encoding } = define({ start, clientsUse: undefined, probe: { send, expect: '' } }).linkProbe!('');
    return [...Buffer.from(request, encoding)];
  };
  expect(sent(Uint8Array.of(0xdd, 0))).toEqual([0xdd, 0]);
  expect(sent('é')).toEqual([0xc3, 0xa9]);
});

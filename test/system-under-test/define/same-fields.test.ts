import { expect, expectTypeOf, test } from 'vitest';
import type { z } from 'zod';
import { defineSystem } from '../../../harness/config/define-system.ts';
import { systemFields } from '../../../harness/config/system-fields.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import type { StartStep } from '../../../system-under-test/define/actions/definition.ts';
import type { BootstrapStep } from '../../../system-under-test/define/actions/step-fields.ts';
import type { RoleDefinition, SystemDefinition } from '../../../system-under-test/define/definition.ts';
import type { startSchema, ValidTls } from '../../../system-under-test/define/start-fields.ts';
import { definitionFields } from '../../../system-under-test/define/validate-definition.ts';
import { type SystemFile, systemFileSchema } from '../../../system-under-test/define/yaml/format.ts';
import { bound } from '../plug-in/bound.ts';

/** A field that only one language has needs an entry here, with what the other language uses in its place. */
const onlyInYaml = {
  $schema: 'types',
  answers: 'the operations, which throw didNotHappen',
  clients: 'clientProgram()',
  clock: 'nothing: clock faults need the tracer',
  readyWithin: 'readyWithinMs',
  reusesVersions: 'the operations, which choose the versions that they compare',
  secrets: 'process.env, and saveSecrets to redact them',
  serves: 'the operations',
  sign: 'the client library',
};
const onlyInTypeScript = {
  close: 'HTTP',
  connect: 'HTTP',
  direct: 'start.direct',
  directory: 'the directory of the file',
  hasLeader: 'status.leads',
  nodes: 'start.nodes',
  onlyLeaderServes: 'status.onlyLeaderServes',
  ports: 'start.ports',
  readyWithinMs: 'start.readyWithin',
  setUp: 'setup',
  sizes: 'start.sizes',
  user: 'start.user',
};

test('YAML and TypeScript have the same top-level fields', () => {
  const yaml = Object.keys(systemFileSchema(systemFields).shape);
  expect(yaml.filter((name) => !definitionFields.includes(name)).sort()).toEqual(Object.keys(onlyInYaml));
  expect(definitionFields.filter((name) => !yaml.includes(name)).sort()).toEqual(Object.keys(onlyInTypeScript));
});

type Keys<Union> = Union extends unknown ? keyof Union : never;
type Declared = SystemDefinition<unknown>;

// The type check enforces these.
expectTypeOf<Keys<NonNullable<Declared['start']>>>().toEqualTypeOf<keyof z.input<typeof startSchema>>();
expectTypeOf<Keys<NonNullable<Declared['tls']>>>().toEqualTypeOf<keyof NonNullable<ValidTls>>();
expectTypeOf<Keys<StartStep>>().toEqualTypeOf<keyof BootstrapStep>();
expectTypeOf<keyof RoleDefinition>().toEqualTypeOf<keyof NonNullable<SystemFile['roles']>[string] | 'start'>();

const described = ({ processes, generatedTls, bootstrap, afterStart, repair }: System) => ({
  ...processes,
  generatedTls,
  steps: [typeof bootstrap, typeof afterStart, typeof repair],
  command: undefined,
  npmPackage: undefined,
});
const inTypeScript = (fields: object) =>
  defineSystem({
    name: 'it',
    directory: '/',
    connect: () => 0,
    operations: {},
    ...fields,
  } as never) as unknown as System;

test('the same fields give the same system', () => {
  const fields = {
    start: {
      command: ['server', '{{peerPort}}', '{{ports.raft}}', '{{tls.key}}'],
      files: { 'a.conf': '{{node}}' },
      nodes: 3,
      ports: ['raft'],
      direct: true,
      readyWithin: '1m',
      memory: '2G',
      install: 'true',
      user: 'nobody',
    },
    tls: { generate: 'peers', names: ['a.test'] },
    bootstrap: [{ path: '/init' }],
    afterStart: [{ command: ['unseal'] }],
    repair: [{ command: ['rejoin'] }],
  };
  const yaml = bound(JSON.stringify({ name: 'it', summary: '', ...fields }));
  expect(described(inTypeScript(fields))).toEqual(described(yaml));
  expect(yaml.processes).toMatchObject({ direct: true, furtherPorts: ['raft'], readyWithinMs: 60_000, maxNodes: 3 });
});

test('a start function can have direct and named ports', () => {
  const { processes } = inTypeScript({ start: () => ['server'], direct: true, ports: ['raft'] });
  expect(processes).toMatchObject({ direct: true, fixedPorts: 'two', furtherPorts: ['raft'] });
});

const start = () => ['server'];
const withRoles = { roles: { app: { start } }, clientsUse: 'app' };

test.each([
  ['tls', { start, tls: { rejectUnauthorized: false } }],
  ['user', { start, user: { name: 'admin' } }],
  ['direct', { ...withRoles, direct: true }],
  ['afterStart', { ...withRoles, afterStart: () => true }],
  ['repair', { ...withRoles, repair: () => true }],
])('a TypeScript definition with an unusable %s is refused', (field, fields) => {
  expect(() => inTypeScript(fields)).toThrow(`defineSystem, 'it': ${field}`);
});

const external = { addresses: ['127.0.0.1:1'], cut: () => 'block' };
const unblock = () => 'unblock';

test('a TypeScript definition has the hooks of a system file', async () => {
  const system = inTypeScript({ external: { ...external, heal: unblock } });
  expect(system.external!.hooks).toEqual(['cut', 'heal']);
  expect(await system.external!.hook('heal', {})).toBe('unblock');
});

test.each([
  [{ mend: unblock }, /external\.mend: unknown field; known: .*heal/],
  [{ heal: unblock, mend: unblock }, /external\.mend: unknown field/],
  [{ heal: 'unblock' }, /external\.heal: expected a function/],
])('a hook that would never be called is refused: %#', (hooks, message) => {
  expect(() => inTypeScript({ external: { ...external, ...hooks } })).toThrow(message);
});

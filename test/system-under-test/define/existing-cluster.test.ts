import { expect, test } from 'vitest';
import { defineSystem } from '../../../harness/config/define-system.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { bound, head } from '../plug-in/bound.ts';

const inYaml = (fields: object): System =>
  bound(
    `${head}  read:\n    request: { path: /x }\n${Object.entries(fields)
      .map(([name, value]) => `${name}: ${JSON.stringify(value)}\n`)
      .join('')}`,
  );
const inTypeScript = (fields: object): System =>
  defineSystem({ name: 'it', directory: '/', connect: () => 1, operations: {}, ...fields } as never) as never;

const compose = { file: ['a.yaml', 'b.yaml'], profiles: ['test'], services: ['app'], clientsUse: 'app', port: 80 };
const ssh = { hosts: ['db1', { ssh: 'me@db2', address: '192.0.2.2' }], port: 2379, process: 'etcd' };

test.each([inYaml, inTypeScript])('%o keeps both fields, and needs no start command', (define) => {
  const system = define({ compose, ssh });
  expect([system.compose, system.ssh]).toEqual([compose, ssh].map((field) => ({ ...field, folder: '/' })));
  expect(system.processes).toBeUndefined();
});

test.each([
  [{ compose: {} }, /compose.*expected file, project or both/],
  [{ compose: { file: 'a.yaml', port: 0 } }, /compose\.port/],
  [{ compose: { file: 'a.yaml', services: [] } }, /compose\.services/],
  [{ compose: { file: 'a.yaml', service: 'app' } }, /compose.*service/],
  [{ compose: { project: '--all' } }, /compose\.project.*does not start with -/],
  [{ ssh: { ...ssh, hosts: [] } }, /ssh\.hosts/],
  [{ ssh: { ...ssh, hosts: ['-v'] } }, /ssh\.hosts\.0.*does not start with -/],
  [{ ssh: { ...ssh, port: undefined } }, /ssh\.port/],
  [{ ssh: { ...ssh, process: 'a\nb' } }, /ssh\.process.*control characters/],
  [{ ssh: { ...ssh, unit: 'etcd' } }, /ssh.*exactly one of unit, process and container/],
  [{ ssh: { ...ssh, process: undefined, unit: 'etcd', start: ['etcd'] } }, /ssh.*start needs process/],
])('%j is rejected in YAML and in TypeScript', (fields, message) => {
  expect(() => inYaml(fields)).toThrow(message);
  expect(() => inYaml(fields)).toThrow(/^it\.yaml:6:\d+: /);
  expect(() => inTypeScript(fields)).toThrow(message);
});

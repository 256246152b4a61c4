import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { loadInit } from '../../../../../harness/cli/init/init.ts';
import { systemNamed } from '../../../../../harness/config/systems.ts';
import { faultline } from '../../../../support/command-line.ts';
import { initialized, knexProject, packageJson, projectWith } from './projects.ts';

const init = await loadInit();

test('init prints its guesses and the next command, and overwrites nothing', async () => {
  const directory = projectWith(knexProject());
  const path = join(directory, 'faultline.yaml');
  const { code, stdout } = await faultline('init', directory, '--no-trial');
  expect(code).toBe(0);
  expect(stdout).toContain('No trial start: --no-trial was given.');
  expect(stdout).toMatch(/db: postgres {2}\(knexfile.js\).*Not found:.*an OpenAPI description/s);
  expect(stdout).toContain(`npx faultline run --system ${path} --nemesis kill:app`);
  expect(stdout).toContain(`npx faultline race --system ${path} --record`);
  const written = readFileSync(path, 'utf8');
  await expect(init.run({ path })).rejects.toThrow('the file already exists');
  expect(readFileSync(path, 'utf8')).toBe(written);
});

const redisProject = {
  ...packageJson({ dependencies: { ioredis: '*' } }),
  'server.js': 'serve(process.env.PORT, new Redis(process.env.REDIS_URL));',
};

test.each([
  ['redis', redisProject, ['redis', 'app'], 'REDIS_URL'],
  ['postgres', knexProject(), ['db', 'app'], 'DATABASE_URL'],
])("a service on %s gets its roles and the workload's operations", async (_, files, roles, variable) => {
  const path = join(projectWith(files), 'locks.yaml');
  const { code, stdout } = await faultline('init', path, '--workload', 'unfenced-lock', '--no-trial');
  expect(code).toBe(0);
  expect(stdout).toContain(`npx faultline campaign --system ${path}`);
  expect(stdout).not.toMatch(/OpenAPI|invariant/);
  const { topology, operations } = systemNamed(path);
  expect(topology?.roles.map(({ name }) => name)).toEqual(roles);
  expect(Object.keys(operations)).toEqual(expect.arrayContaining(['lease-acquire', 'lease-renew', 'lease-release']));
  const written = readFileSync(path, 'utf8');
  expect(written).toContain('command: [npm, start]');
  expect(written).toContain(`${variable}: '{{urls.${roles[0]}}}'`);
  expect(written).not.toMatch(/requests:|invariants:/);
});

test.each([
  ['no database', packageJson(), []],
  ['no start command', { 'compose.yaml': 'services: {a: {image: redis}}' }, []],
  ['a given command', redisProject, ['--command', './server']],
])('with %s, a workload gets the draft of a cluster', async (_, files, flags) => {
  const path = join(projectWith(files), 'sets.yaml');
  await faultline('init', path, '--workload', 'set', ...flags);
  const { topology, operations } = systemNamed(path);
  expect(topology).toBeUndefined();
  expect(Object.keys(operations)).toEqual(['set-add', 'set-read']);
});

test('init writes nothing if package.json or the named description is invalid', async () => {
  const path = projectWith({ 'package.json': '{ "name": "a", }' });
  await expect(init.run({ path })).rejects.toThrow('package.json: not JSON');
  expect(existsSync(join(path, 'faultline.yaml'))).toBe(false);
  const other = projectWith({ 'api.yaml': 'paths: {}' });
  await expect(init.run({ path: other, openapi: join(other, 'api.yaml') })).rejects.toThrow("no field 'openapi'");
  await expect(init.run({ path: join(other, 'notes.txt') })).rejects.toThrow("expected a project's directory");
});

test('another invalid file is named', async () => {
  const { warnings } = await initialized({ 'compose.yaml': 'services: [', 'openapi.json': '{\n"a" 1' });
  expect(warnings.join()).toMatch(/cannot read compose.yaml:1:\d+: not YAML.*cannot read openapi.json:2:/);
});

test.each<[string, (text: string) => Uint8Array]>([
  ['a byte-order mark and CRLF', (text) => Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`)],
  ['UTF-16', (text) => Buffer.from(`\uFEFF${text}`, 'utf16le')],
])('files with %s give the same result', async (_, saved) => {
  const files = { ...knexProject(), '.env': 'DB_HOST=a\nDB_PORT=1\n', 'compose.yml': 'services: {a: {image: redis}}' };
  const variant = Object.fromEntries(Object.entries(files).map(([path, text]) => [path, saved(text)]));
  expect(await initialized(variant)).toEqual(await initialized(files));
});

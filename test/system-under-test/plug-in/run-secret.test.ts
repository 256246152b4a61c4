import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { pluggedIn } from '../../../harness/config/built-in-systems.ts';
import { systemNamed } from '../../../harness/config/systems.ts';
import type { NodeLaunch } from '../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { bound, head } from './bound.ts';

const directory = mkdtempSync(join(tmpdir(), 'run-secret-'));
afterAll(() => rmSync(directory, { recursive: true }));

const source = `start: { command: [server], environment: { PASSWORD: '{{secrets.run}}' } }
${head}  read: { request: { path: / } }
`;

const launch: NodeLaunch = {
  id: 'n1',
  generation: 1,
  members: ['n1'],
  peers: { n1: '127.0.0.1:2' },
  host: '127.0.0.1',
  clientPort: 1,
  peerPort: 2,
  ports: {},
  addresses: {},
  dataDirectory: '/data',
  packageFolder: '/package',
  cluster: 'c',
  seed: 1,
  options: {},
  bugs: [],
  testHooks: false,
};
const passwordOf = async (system: System) => (await system.processes!.command(launch)).environment!.PASSWORD!;

test('each load of a file has its own secret, which options do not change and responses do not reveal', async () => {
  const file = join(directory, 'it.yaml');
  writeFileSync(file, source);
  const system = systemNamed(file);
  const password = await passwordOf(system);
  expect(password).toMatch(/^secret[0-9a-f]{32}$/);
  expect(await passwordOf(system.configured!({}))).toBe(password);
  expect(await passwordOf(systemNamed(file))).not.toBe(password);
  expect(system.redact!(`wrong password ${password}`)).toBe('wrong password ***');
});

test('an environment variable named run keeps its meaning', async () => {
  expect(await passwordOf(bound(`secrets: [run]\n${source}`, { run: 'mine' }))).toBe('mine');
});

const withoutPassword = ['etcd', 'antietcd', 'consul'];

test.each([...pluggedIn.keys()].filter((name) => !withoutPassword.includes(name)))(
  '%s gets the secret in its environment, not in its command line',
  async (name) => {
    const { arguments: words, environment } = await systemNamed(name).processes!.command(launch);
    expect(environment?.FAULTLINE_SECRET).toMatch(/^secret[0-9a-f]{32}$/);
    expect(words.join(' ')).not.toContain(environment!.FAULTLINE_SECRET);
  },
);

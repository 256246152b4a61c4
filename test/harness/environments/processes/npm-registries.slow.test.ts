import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { lockFileOf, manifestOf } from '../../../../harness/environments/processes/npm-locks.ts';
import { type FetchOptions, npmPackage } from '../../../../harness/environments/processes/npm-package.ts';
import { type MockRegistry, mockRegistry } from './mock-registry.ts';

const token = 'token-of-the-private-registry';
const spec = '@acme/db@2.0.0';

let scratch: string;
let cache: string;
let open: MockRegistry;
let closed: MockRegistry;

beforeEach(async () => {
  scratch = mkdtempSync(join(tmpdir(), 'faultline-npm-'));
  cache = join(scratch, 'cache');
  open = await mockRegistry('public', scratch);
  closed = await mockRegistry('private', scratch, token);
  for (const registry of [open, closed]) registry.publish('@acme/db', '2.0.0');
  for (const name of Object.keys(process.env)) if (/^npm_config_/i.test(name)) vi.stubEnv(name, undefined);
  const machine = directoryWith({ user: `registry=${open.urlOf()}\nnoproxy=127.0.0.1`, global: '' });
  vi.stubEnv('npm_config_userconfig', join(machine, 'user'));
  vi.stubEnv('npm_config_globalconfig', join(machine, 'global'));
  vi.stubEnv('npm_config_cache', join(scratch, 'npm-cache'));
  vi.stubEnv('FAULTLINE_CACHE_DIR', cache);
});

afterEach(async () => {
  vi.unstubAllEnvs();
  await Promise.all([open.close(), closed.close()]);
  rmSync(scratch, { recursive: true, force: true });
});

/** Its name is a UUID, which npm hides in its own output. */
function directoryWith(files: Record<string, string>): string {
  const folder = join(scratch, randomUUID());
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

const project = (npmrc: string): string => directoryWith({ 'package.json': '{}', '.npmrc': npmrc });
const privateScope = (): string =>
  `@acme:registry=${closed.urlOf()}\n${closed.urlOf().slice('http:'.length)}:_authToken=${token}\n`;

async function fetched(directory: string, options: FetchOptions = {}) {
  const lines: string[] = [];
  const { home, path } = await npmPackage(spec, (line) => lines.push(line), { directory, ...options });
  return { home, origin: readFileSync(join(home, path, 'origin'), 'utf8'), wasCached: lines.length === 0 };
}

test('a scope comes from the registry of the workspace root, and no token or address stays in the cache', async () => {
  const root = directoryWith({
    'package.json': '{ "workspaces": ["packages/*"] }',
    '.npmrc': `${privateScope()}package-lock=false\ninstall-strategy=linked`,
    'packages/app/package.json': '{ "name": "app" }',
    'packages/app/.npmrc': `@acme:registry=${open.urlOf()}`,
    'packages/app/test/keep': '',
  });
  expect(await fetched(join(root, 'packages/app/test'))).toMatchObject({ origin: 'private' });
  expect(open.requests).toEqual([]);
  const entries = readdirSync(cache, { recursive: true, withFileTypes: true }).filter((entry) => !entry.isDirectory());
  expect(entries.map(({ name }) => name).sort()).toEqual(['origin', 'package.json', 'package.json']);
  for (const { parentPath, name } of entries)
    expect(readFileSync(join(parentPath, name), 'utf8')).not.toMatch(new RegExp(`${token}|127\\.0\\.0\\.1`));
  expect(readdirSync(root).sort()).toEqual(['.npmrc', 'package.json', 'packages']);
});

test('a copy from one registry is not used for another, in either order', async () => {
  const plain = project('');
  const scoped = project(privateScope());
  expect(await fetched(plain)).toMatchObject({ origin: 'public', wasCached: false });
  expect(await fetched(scoped)).toMatchObject({ origin: 'private', wasCached: false });
  await Promise.all([open.close(), closed.close()]);
  expect(await fetched(plain)).toMatchObject({ origin: 'public', wasCached: true });
  expect(await fetched(scoped)).toMatchObject({ origin: 'private', wasCached: true });
});

test('registries that differ only in a UUID from an environment variable have separate copies', async () => {
  const directory = project(`@acme:registry=${open.urlOf(`\${FEED}`)}`);
  for (const feed of [randomUUID(), randomUUID()]) {
    vi.stubEnv('FEED', feed);
    expect(await fetched(directory)).toMatchObject({ wasCached: false });
    expect(open.requests.at(-1)).toContain(feed);
  }
});

test("npm's global configuration applies, from its default place", async () => {
  vi.stubEnv('npm_config_globalconfig', undefined);
  vi.stubEnv('PREFIX', directoryWith({ 'etc/npmrc': privateScope() }));
  expect(await fetched(project(''))).toMatchObject({ origin: 'private' });
});

test('a private registry that refuses is not replaced by the public one', async () => {
  await expect(fetched(project(`@acme:registry=${closed.urlOf()}`))).rejects.toThrow(/^cannot fetch @acme.*(401|auth)/);
  expect(open.requests).toEqual([]);
});

test('a lock file pins dependencies, install scripts do not run, and other content is refused', async () => {
  const dependencies = { helper: '^1.0.0' };
  const integrity = open.publish('@acme/db', '2.0.0', { dependencies, scripts: { install: 'exit 1' } });
  const packages = {
    '': JSON.parse(manifestOf(spec)),
    'node_modules/@acme/db': { version: '2.0.0', integrity, dependencies, hasInstallScript: true },
    'node_modules/helper': { version: '1.0.0', integrity: open.publish('helper', '1.0.0') },
  };
  open.publish('helper', '1.1.0');
  const locksDirectory = directoryWith({ keep: '' });
  writeFileSync(lockFileOf(spec, locksDirectory), JSON.stringify({ lockfileVersion: 3, packages }));
  const helperIn = ({ home }: { home: string }): string =>
    JSON.parse(readFileSync(join(home, 'node_modules/helper/package.json'), 'utf8')).version;
  expect(helperIn(await fetched(project('')))).toBe('1.1.0');
  expect(helperIn(await fetched(project('package-lock=false'), { locksDirectory }))).toBe('1.0.0');
  await expect(fetched(project(privateScope()), { locksDirectory })).rejects.toThrow('unexpected content');
});

test('an unreachable registry is named, and nothing stays in the cache', async () => {
  await open.close();
  const failure = fetched(project('fetch-retries=0'));
  await expect(failure).rejects.toThrow(/^cannot fetch .*127\.0\.0\.1.*ECONNREFUSED.*check the network/);
  expect(readdirSync(join(cache, 'npm'))).toEqual([]);
});

test('a fetch from a silent registry can be interrupted', async () => {
  const silent = createServer().listen(0, '127.0.0.1');
  await once(silent, 'listening');
  const directory = project(`registry=http://127.0.0.1:${(silent.address() as AddressInfo).port}/\nfetch-timeout=0`);
  const interrupt = new AbortController();
  const failure = fetched(directory, { signal: interrupt.signal });
  const [socket] = await once(silent, 'connection');
  interrupt.abort();
  await expect(failure).rejects.toThrow(`interrupted while fetching ${spec} from npm`);
  expect(readdirSync(join(cache, 'npm'))).toEqual([]);
  socket.destroy();
  silent.close();
});

test("the cache is the user's by default, and one that cannot be written names the variable that moves it", async () => {
  vi.stubEnv('FAULTLINE_CACHE_DIR', undefined);
  vi.stubEnv('XDG_CACHE_HOME', cache);
  await fetched(project(''));
  expect(existsSync(join(cache, 'faultline/npm'))).toBe(true);
  vi.stubEnv('XDG_CACHE_HOME', join(directoryWith({ file: '' }), 'file'));
  await expect(fetched(project(''))).rejects.toThrow(/cannot write to the cache .*Set FAULTLINE_CACHE_DIR/);
});

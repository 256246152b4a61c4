import fs, { promises as files } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterAll, expect, test } from 'vitest';
import { useConfig } from '../../../../../../harness/api/use-config.ts';
import { defineSystem } from '../../../../../../harness/config/define-system.ts';
import { registerSystem } from '../../../../../../harness/config/in-use.ts';
import { formatDivergence } from '../../../../../../harness/extensions/simulation/seeds/divergence.ts';
import { simulateSeed } from '../../../../../../harness/extensions/simulation/seeds/one-run.ts';
import { installPatches } from '../../../../../../harness/extensions/simulation/simulator/runtime/patches.ts';
import { defaults } from '../../../../../../harness/run/plan.ts';

const { readFile: keptReadFile } = files;
installPatches();
const directory = fs.mkdtempSync(join(tmpdir(), 'faultline-clients-'));
afterAll(() => fs.rmSync(directory, { recursive: true }));

async function twice(system: string, workload = 'set') {
  const load = { environment: 'simulated', nodes: 1, rate: 20, timeLimit: '2s', seed: 1 };
  const request = { ...defaults, ...load, system, workload, bugs: [], options: {} };
  return (await simulateSeed({ request, repeat: 'always' })).report;
}

/** `code` must define `onConnect`, and may add to `workloads`. */
async function configure(name: string, code: string): Promise<void> {
  const source = `import fs from 'node:fs';
    import { builtInWorkload, defineSystem } from 'faultline';
    import base from ${JSON.stringify(join(import.meta.dirname, 'clients/definition.mjs'))};
    const workloads = [];
    ${code}
    const connect = async (address) => (await onConnect(), base.connect(address));
    export default { workloads, systems: [defineSystem({ ...base, name: 'sets', connect })] };`;
  fs.writeFileSync(join(directory, name), source);
  await useConfig(join(directory, name));
}

const sleep = (ms: string): string => `new Promise((resolve) => setTimeout(resolve, ${ms}))`;

test('modules, globals, files and listeners of clients do not outlive a seed', async () => {
  await configure(
    'state.mjs',
    `let count = 0;
    const log = ${JSON.stringify(join(directory, 'log'))};
    async function onConnect() {
      globalThis.connections = (globalThis.connections ?? 0) + 1;
      process.on('of-client', () => undefined);
      await fs.promises.appendFile(log, '.');
      await ${sleep('++count + globalThis.connections + fs.statSync(log).size')};
    }`,
  );
  const { verdict, why, divergence } = await twice('sets');
  expect([verdict, divergence], why).toEqual(['pass', undefined]);
  expect(fs.existsSync(join(directory, 'log'))).toBe(false);
  expect(process.listenerCount('of-client')).toBe(0);
});

test('a TypeScript config keeps its dialect, and shares variables with its workload', async () => {
  fs.writeFileSync(join(directory, 'one.cjs'), 'exports.__esModule = true; exports.default = () => 1;');
  await configure(
    'dialect.ts',
    `import one from './one';
    let count: number = 0;
    const set = builtInWorkload('set');
    workloads.push({ ...set, name: 'own', final: (...args) => count > 0 ? set.final(...args) : undefined });
    async function onConnect() {
      require('node:assert').equal(__dirname, import.meta.dirname);
      await ${sleep('count += one()')};
    }`,
  );
  const { verdict, why, divergence } = await twice('sets', 'own');
  expect([verdict, divergence], why).toEqual(['pass', undefined]);
});

test.each([
  ['builds.ts', "require('node:child_process').execSync('exit 0');", /builds\.ts does not load .*child process/],
  ['writes.ts', "fs.writeFileSync(__dirname + '/settings', '{}');", /writes\.ts does not load .*writes files/],
])('%s is loaded only once, which is named as the cause of differing runs', async (name, code, cause) => {
  await configure(name, `${code} let count = 0; const onConnect = () => ${sleep('++count')};`);
  const { verdict, why, divergence } = await twice('sets');
  expect(verdict, why).toBe('pass');
  expect(formatDivergence(divergence!).at(-1)).toMatch(cause);
});

async function useFiles(): Promise<unknown> {
  const folder = await files.mkdtemp(join(directory, 'inline-'));
  const first = join(folder, 'first');
  const second = join(folder, 'second');
  await promisify(fs.writeFile)(first, 'a');
  await files.appendFile(first, 'b');
  await files.copyFile(first, second);
  const handle = await files.open(second, 'a');
  await handle.write('c');
  await handle.close();
  const results = await Promise.all([
    keptReadFile(first, 'utf8'),
    promisify(fs.readFile)(first, 'utf8'),
    text(fs.createReadStream(second)),
    files.readdir(folder),
    ...[first, second, `${first}.missing`].map((path) =>
      files.stat(path).then(
        ({ size }) => size,
        ({ code }) => code,
      ),
    ),
  ]);
  await files.rm(folder, { recursive: true });
  return results;
}

test('an inline system uses files asynchronously, and is named as the cause of differing runs', async () => {
  const results: unknown[] = [];
  const system = defineSystem({
    name: 'inline',
    start: ({ port }) => ['node', join(import.meta.dirname, 'clients/server.cjs'), port],
    connect: async () => results.push(await useFiles()),
    operations: { 'set-add': () => undefined, 'set-read': (count) => [count] },
  });
  const { divergence } = await twice(registerSystem(system));
  expect(results[0]).toEqual(['ab', 'ab', 'abc', ['first', 'second'], 2, 3, 'ENOENT']);
  expect(formatDivergence(divergence!).at(-1)).toContain('the system was passed as an object');
});

import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { loadConfig } from '../../../harness/config/load.ts';
import type { UsageError } from '../../../harness/support/errors.ts';
import { launcher, temporaryStore } from '../../support/command-line.ts';

const place = temporaryStore();
afterAll(() => place.remove());

let projects = 0;
/** Creates a directory with these files. */
function project(files: Readonly<Record<string, string>>): string {
  const folder = join(place.path, `project-${++projects}`);
  mkdirSync(folder);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

const faultline = (cwd: string, ...args: string[]): Promise<readonly [code: number, output: string]> =>
  new Promise((resolve) => {
    execFile(process.execPath, [launcher, ...args], { cwd }, (error, stdout, stderr) =>
      resolve([Number(error?.code ?? 0), stdout + stderr]),
    );
  });

const system = (name: string): string =>
  `defineSystem({ name: '${name}', summary: 'of a test', start: () => ['true'], connect: () => 1, operations: {} })`;
const config = (systems: string): string =>
  `import { defineConfig, defineSystem } from 'faultline';\nexport default defineConfig({ systems: ${systems} });\n`;

const faults = (...names: string[]): string => `import { defineFault } from 'faultline';
const mine = (name: string) => defineFault({ name, summary: '', inject: () => 0, heal: () => 0, holds: () => true });
export default { faults: [${names.map((name) => `mine(${name})`)}] };
`;

test('a config in TypeScript is found, and its imports resolve as in its project', async () => {
  const folder = project({
    'names.ts': 'export enum Names { mine = "my-store" }\n',
    'faultline.config.ts': `import { Names } from './names';\n${config(`[${system('other')}, ${system('x').replace("'x'", 'Names.mine')}]`)}`,
  });
  const [code, output] = await faultline(folder, 'list', 'systems');
  expect([code, output]).toEqual([0, expect.stringMatching(/^my-store +of a test$/m)]);
  const [, unknown] = await faultline(folder, 'run', '--system', 'my-stroe', '--workload', 'register');
  expect(unknown).toContain("unknown system 'my-stroe': did you mean 'my-store'?");
});

test('--config selects another config', async () => {
  const folder = project({
    'faultline.config.mjs': config(`[${system('here')}]`),
    'there.js': config(`[${system('there')}]`),
  });
  expect((await faultline(folder, 'list', 'systems'))[1]).toContain('\nhere ');
  expect((await faultline(folder, 'list', 'systems', '--config', 'there.js'))[1]).toContain('\nthere ');
});

test.each([
  [config('[{}]'), 'systems[0] must be the result of defineSystem({ … })'],
  [config(`[${system('a')}, ${system('a')}]`), "two systems are named 'a'"],
  [config(`[${system('etcd')}]`), "'etcd' is a built-in system: choose another name"],
  [
    config(`[${system('My Store')}]`),
    "line 2: defineSystem, 'My Store': 'name' must contain only lower-case letters, digits and hyphens",
  ],
  [
    config(`[${system('a').replace('summary', 'nodes: 0, summary')}]`),
    "'nodes' must be a whole number, as in nodes: 1 for a standalone server",
  ],
  [faults("'kill'"), "'kill' is a built-in fault: choose another name"],
  [faults("'mine'", "'mine'"), "two faults are named 'mine'"],
  ['export default { faults: [{}] };\n', 'faults[0] must be the result of defineFault({ … })'],
  ['export default { sistems: [] };\n', "unknown field 'sistems': did you mean 'systems'?"],
  ['export default [];\n', 'its default export must be a config'],
  ["import 'not-there';\n", "Cannot find module 'not-there'"],
  ['const a = ;\n', 'line 1: '],
])('a config error is reported in one line: %s', async (text, why) => {
  const path = join(project({ 'faultline.config.ts': text }), 'faultline.config.ts');
  const { message } = await loadConfig(path, () => import('../../../harness/api/index.ts')).then(
    () => new Error('no mistake'),
    (error: unknown) => error as UsageError,
  );
  expect(message).toContain(why);
  expect(message).toMatch(/^config file \S+faultline\.config\.ts: .*$/);
});

import { mkdtempSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { node20 } from '../../support/oldest-node.ts';
import { pack, userPath } from './tarball.ts';

const nobody = 65534;
const user = process.getuid?.() === 0 ? { uid: nobody, gid: nobody } : undefined;
let home: string;
let tarball: string;
let registry: string;

beforeAll(async () => {
  home = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-managers-')));
  pack(home);
  tarball = join(home, readdirSync(home)[0]!);
  registry = (await execa`npm config get registry`).stdout;
  await execa`npm install --prefix ${join(home, 'tools')} --ignore-scripts --prefer-offline pnpm@10.18.0 @yarnpkg/cli-dist@4.19.0`;
  writeFileSync(
    join(home, 'config.ts'),
    "import { defineConfig } from 'faultline';\nexport default defineConfig({});\n",
  );
  if (user) await execa`chown -R ${nobody} ${home}`;
}, 600_000);
afterAll(() => rmSync(home, { recursive: true, force: true }));

test.each([
  ['npm', ['exec', '--no', '--']],
  ['pnpm', ['exec']],
  ['yarn', []],
])('after an installation with %s, a user other than root catches a bug with a campaign', async (manager, prefix) => {
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => /_proxy$|CA_CERTS$/i.test(name))),
    HOME: home,
    PATH: [join(home, 'tools/node_modules/.bin'), dirname(node20 ?? process.execPath), userPath].join(delimiter),
    npm_config_registry: registry,
    YARN_NPM_REGISTRY_SERVER: registry,
    YARN_UNSAFE_HTTP_WHITELIST: new URL(registry).hostname,
    YARN_ENABLE_TELEMETRY: '0',
  };
  const cwd = join(home, manager);
  await execa({ ...user })`mkdir ${cwd}`;
  const run = execa({ ...user, cwd, env, extendEnv: false, all: true });
  await run({ input: '{}' })`tee package.json`;
  await run`cp ../config.ts faultline.config.ts`;
  await run`${manager} add -D faultline@file:${tarball}`;
  // The config is loaded by the runs too.
  const load =
    '--system raft-kv --workload register,fenced-lock --nemesis partition --nodes 3 --rate 100 --time-limit 4s';
  const args = `faultline campaign ${load} --bug stale-follower-read --seed 1`.split(' ');
  const { all, exitCode } = await run({ reject: false })`${manager} ${prefix} ${args}`;
  expect(exitCode, all).toBe(1);
  expect(all).toMatch(/stale read/i);
  expect(all).not.toMatch(/\] error|crashed|never became ready/);
});

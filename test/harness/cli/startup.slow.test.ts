import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { currentBundle } from '../../../harness/support/clone-bundle.ts';
import { bundledMain, temporaryStore } from '../../support/command-line.ts';

const bundle = bundledMain === undefined ? (await currentBundle())! : dirname(bundledMain);

const logLoads = `
  process.getBuiltinModule('node:module').registerHooks({
    load(url, context, next) {
      console.error(url);
      return next(url, context);
    },
  });`;

const call = (f: string, value: number | null) =>
  ['invoke', 'ok'].map((type) => `${JSON.stringify({ process: 0, type, f, value })}\n`).join('');

test('a check of four lines loads few files, little code and no slow built-in module', async () => {
  const directory = temporaryStore();
  onTestFinished(directory.remove);
  writeFileSync(join(directory.path, 'stale.jsonl'), call('write', 1) + call('read', null));
  writeFileSync(join(directory.path, 'log-loads.mjs'), logLoads);
  const command = [
    '--import',
    './log-loads.mjs',
    join(bundle, 'main.js'),
    'check',
    'stale.jsonl',
    '--model',
    'register',
  ];
  const { exitCode, stderr } = await execa(process.execPath, command, { cwd: directory.path, reject: false });
  expect(exitCode).toBe(1);
  const loaded = stderr.split('\n');
  const files = loaded.filter((url) => url.startsWith('file:')).map((url) => fileURLToPath(url));
  expect(files).toContain(join(bundle, 'main.js'));
  expect(files.length, files.join('\n')).toBeLessThanOrEqual(15);
  expect(files.reduce((bytes, file) => bytes + readFileSync(file).length, 0)).toBeLessThan(1_100_000);
  expect(loaded.filter((url) => /^node:(crypto|zlib|child_process|https?)$/.test(url))).toEqual([]);
});

test.each([
  'harness-environments-processes-supervisor.js',
  'harness-cli-client-process.js',
  'harness-environments-docker-inside-main.js',
  'system-under-test-reference-raft-kv-main.js',
])('%s starts without the checkers and the CLI', (program) => {
  const files = new Set([program]);
  for (const file of files) {
    const code = readFileSync(join(bundle, file), 'utf8');
    for (const [, imported] of code.matchAll(/^import .*"\.\/(.+)";$/gm)) files.add(imported!);
  }
  expect(files.size).toBeGreaterThan(1);
  expect([...files].filter((file) => /^(checkers-core|cli|yargs)-/.test(file))).toEqual([]);
});

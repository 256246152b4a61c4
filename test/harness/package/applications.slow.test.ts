/** Installs each application example as its README says, and runs the README's commands with a shorter time limit. */
import { spawnSync } from 'node:child_process';
import { cpSync, globSync, readFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { exitCodes } from '../../../harness/support/exit-codes.ts';
import { blocksOf, promisedExitCode } from '../../docs/commands.ts';
import { temporaryStore } from '../../support/command-line.ts';
import { retryInconclusive } from '../../support/retry.ts';
import { needs } from '../../system-under-test/plug-in/need-program.ts';
import { pack, userPath } from './tarball.ts';

const directory = temporaryStore();
let tarball: string;

beforeAll(async () => {
  pack(directory.path);
  tarball = globSync(join(directory.path, '*.tgz'))[0]!;
  await execa('tar', ['-xzf', tarball], { cwd: directory.path });
  // A role's user must be able to read its scripts.
  await execa('chmod', ['a+rx', directory.path]);
}, 600_000);
afterAll(directory.remove);

const env = { PATH: [dirname(process.execPath), userPath].join(delimiter) };

async function followReadme(example: string): Promise<void> {
  const cwd = join(directory.path, example);
  cpSync(join(directory.path, 'package/examples', example), cwd, { recursive: true });
  await execa('npm', ['install', '--ignore-scripts', '--no-audit', '--prefer-offline', tarball], { cwd, env });
  const lines = blocksOf(readFileSync(join(cwd, 'README.md'), 'utf8')).flatMap(({ text }) => text.trim().split('\n'));
  expect(new Set(lines.map(promisedExitCode))).toEqual(new Set([exitCodes.pass, exitCodes.violation]));
  for (const line of lines) {
    const run = (command: string) => execa('sh', ['-c', command], { cwd, env, all: true, reject: false });
    const promised = promisedExitCode(line);
    const short = line.includes(' simulate ')
      ? `${line.replace(/#.*/, '')} --no-shrink`
      : line.replace(/--time-limit \S+/, '--time-limit 10s');
    const result = await retryInconclusive((isRetry) => run(isRetry ? line : short), {
      expected: promised,
      attempts: 3,
    });
    expect(result.exitCode, `${line}\n${result.all}`).toBe(promised);
  }
}

test.concurrent('shop', { timeout: 600_000 }, async (context) => {
  needs('pg_ctlcluster')(context);
  await followReadme('shop');
});

test.concurrent('bullmq', { timeout: 600_000 }, async (context) => {
  needs('redis-server')(context);
  await followReadme('bullmq');
});

test.concurrent.each(['frameworks', 'packages'])('%s', { timeout: 600_000 }, followReadme);

// Three MongoDB servers need the machine to themselves.
test('mongodb', { timeout: 600_000 }, async (context) => {
  if (spawnSync('mongod', ['--version']).status !== 0) {
    console.warn('skipped: there is no mongod on the PATH (conda-forge package mongodb)');
    context.skip();
  }
  await followReadme('mongodb');
});

/** Runs the commands in the READMEs of the examples that have dependencies, from the tarball. */
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, globSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { delimiter, dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { exitCodes } from '../../../harness/support/exit-codes.ts';
import { blocksOf, pages, promisedExitCode, root } from '../../docs/commands.ts';
import { temporaryStore } from '../../support/command-line.ts';
import { retryInconclusive } from '../../support/retry.ts';
import { selectedTests } from '../../support/share.ts';
import { needs } from '../../system-under-test/plug-in/need-program.ts';
import { pack, userPath } from './tarball.ts';

const read = (...path: string[]) => readFileSync(join(root, 'examples', ...path), 'utf8');
const dependenciesOf = (example: string): Record<string, string> =>
  JSON.parse(read(example, 'package.json')).dependencies;
const commandsOf = (page: string) => blocksOf(page).flatMap(({ text }) => text.trim().split('\n'));

const npmExamples = globSync('*/package.json', { cwd: join(root, 'examples') }).map(dirname);
/** No test runs `storage`, whose native packages are large. */
const installed = npmExamples.filter((example) => example !== 'storage');
/** One installation serves all examples. */
const dependencies: Record<string, string> = Object.assign({}, ...installed.map(dependenciesOf));

test.each(npmExamples)('%s declares the packages that it imports, in the versions that are tested', (example) => {
  const imported = globSync('**/*.{js,ts}', { cwd: join(root, 'examples', example), exclude: ['node_modules'] })
    .flatMap((file) => [...read(example, file).matchAll(/(?:from |import\(|require\()'((?:@[\w-]+\/)?\w[^'/]*)/g)])
    .map(([, name]) => name!)
    .filter((name) => !isBuiltin(name) && name !== 'faultline');
  expect(Object.keys(dependenciesOf(example))).toEqual(expect.arrayContaining(imported));
  if (installed.includes(example)) expect(dependencies).toMatchObject(dependenciesOf(example));
});

test('the tutorial, which has its own test, runs the commands of tickets', () => {
  const chapter = pages
    .get('docs/tutorial/6-test-an-app-and-its-database.md')!
    .replaceAll('tickets/tickets', 'tickets');
  const runs = commandsOf(chapter).filter((line) => line.startsWith('npx faultline'));
  expect(runs).toEqual(commandsOf(read('tickets', 'README.md')));
});

describe('the commands of a README exit as they promise', { timeout: 600_000 }, () => {
  const verdictsTest = 'has a pass and a violation';
  const project = temporaryStore();
  const env = { PATH: [dirname(process.execPath), userPath].join(delimiter) };

  // biome-ignore lint/correctness/noEmptyPattern: Vitest requires a pattern for the fixtures
  beforeAll(async ({}, suite) => {
    const commands = selectedTests(suite).filter(({ name }) => name !== verdictsTest);
    const used = npmExamples.filter((example) => commands.some((command) => command.suite?.name === example));
    const needed = Object.assign({}, ...used.map(dependenciesOf));
    pack(project.path);
    const [tarball] = globSync(join(project.path, '*.tgz'));
    writeFileSync(join(project.path, 'package.json'), JSON.stringify({ dependencies: needed }));
    const install = ['install', '--ignore-scripts', '--no-audit', '--prefer-offline', tarball!];
    await execa('npm', install, { cwd: project.path, env });
  }, 600_000);
  afterAll(project.remove);

  function followReadme(example: string): void {
    const cwd = join(project.path, example);
    const lines = commandsOf(read(example, 'README.md'));
    const run = (command: string) => execa('sh', ['-c', command], { cwd, env, all: true, reject: false });

    test(verdictsTest, () => {
      expect(new Set(lines.map(promisedExitCode))).toEqual(new Set([exitCodes.pass, exitCodes.violation]));
    });

    for (const line of lines)
      test(line, { concurrent: false }, async () => {
        if (!existsSync(cwd)) {
          cpSync(join(project.path, 'node_modules/faultline/examples', example), cwd, { recursive: true });
          symlinkSync('../node_modules', join(cwd, 'node_modules'));
        }
        const promised = promisedExitCode(line);
        const short = line.includes(' simulate ')
          ? `${line.replace(/#.*/, '')} --no-shrink`
          : line.replace(/--time-limit \S+/, '--time-limit 10s');
        const result = await retryInconclusive((isRetry) => run(isRetry ? line : short), {
          expected: promised,
          attempts: 3,
        });
        expect(result.exitCode, result.all).toBe(promised);
      });
  }

  describe.concurrent.for([
    ['dbos', 'pg_ctlcluster'],
    ['outbox', 'pg_ctlcluster'],
    ['shop', 'pg_ctlcluster'],
    ['bullmq', 'redis-server'],
    ['invoices', 'pg_ctlcluster', 'redis-server'],
    ['django', 'mariadbd', 'django-admin', 'gunicorn'],
    ['frameworks'],
    ['packages'],
  ] as const)('%s', ([example, ...programs]) => {
    for (const program of programs) beforeEach(needs(program));
    followReadme(example);
  });

  // Three MongoDB servers need the machine to themselves.
  describe('mongodb', () => {
    beforeEach((context) => {
      if (spawnSync('mongod', ['--version']).status === 0) return;
      console.warn('skipped: there is no mongod on the PATH (conda-forge package mongodb)');
      context.skip();
    });
    followReadme('mongodb');
  });
});

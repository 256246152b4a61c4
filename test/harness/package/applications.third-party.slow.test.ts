/** Runs the commands in the READMEs of the examples that have dependencies, from the tarball. */
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, globSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { delimiter, dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { exitCodes } from '../../../harness/support/exit-codes.ts';
import { blocksOf, pages, promisedExitCode, root, validation } from '../../docs/commands.ts';
import { temporaryStore } from '../../support/command-line.ts';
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
  const chapter = pages.get('docs/tutorial/apps-and-databases.md')!.replaceAll('tickets/tickets', 'tickets');
  const runs = commandsOf(chapter).filter((line) => line.startsWith('npx faultline'));
  expect(runs).toEqual(commandsOf(read('tickets', 'README.md')));
});

/**
 * Every planted bug is executed once, and so is a correct application on PostgreSQL, on Redis and in simulation.
 * These commands repeat one of those, and are only validated.
 */
const repeats = [
  /simulate --system (orders|shop) /,
  /run --system (outbox.yaml|payouts) .*bug=(no-idempotency-key|not-idempotent)/,
  /--system (orders|shop|invoices.yaml|wallets.yaml|mongodb|yjs) .*# pass/,
  /run --system payouts .*kill:redis/,
  /race .*--nemesis kill/,
];

/** If an option is given twice, the last value counts. Under their faults, MongoDB and BullMQ need the whole time limit. */
function shortening(line: string): string {
  if (line.includes(' simulate '))
    return promisedExitCode(line) === exitCodes.pass ? '--seeds 1' : '--no-shrink --jobs 1';
  if (line.includes(' mongodb ')) return '--rate 50';
  return line.includes(' run ') && !line.includes(' payouts ') ? '--time-limit 10s' : '';
}

describe('the commands of a README exit as they promise', { timeout: 600_000 }, () => {
  const project = temporaryStore();
  const env = { PATH: [dirname(process.execPath), join(project.path, 'node_modules/.bin'), userPath].join(delimiter) };

  beforeAll(async () => {
    pack(project.path);
    const [tarball] = globSync(join(project.path, '*.tgz'));
    writeFileSync(join(project.path, 'package.json'), JSON.stringify({ dependencies }));
    const install = ['install', '--ignore-scripts', '--no-audit', '--prefer-offline', tarball!];
    await execa('npm', install, { cwd: project.path, env });
  }, 600_000);
  afterAll(project.remove);

  function followReadme(example: string): void {
    const cwd = join(project.path, example);
    const lines = commandsOf(read(example, 'README.md'));
    const run = (command: string) => execa('sh', ['-c', command], { cwd, env, all: true, reject: false });

    test('has a pass and a violation', () => {
      expect(new Set(lines.map(promisedExitCode))).toEqual(new Set([exitCodes.pass, exitCodes.violation]));
    });

    for (const line of lines) {
      const isRepeat = repeats.some((pattern) => pattern.test(line));
      test(isRepeat ? `only validated: ${line}` : line, async () => {
        if (!existsSync(cwd)) {
          cpSync(join(project.path, 'node_modules/faultline/examples', example), cwd, { recursive: true });
          symlinkSync('../node_modules', join(cwd, 'node_modules'));
        }
        // npx takes half a second, and the tutorial's test uses it.
        const command = line.replace(/^npx |#.*/g, '');
        if (isRepeat) {
          const [options, message] = validation[/faultline (\w+)/.exec(line)![1]!]!;
          expect((await run(`${command} ${options}`)).all).toContain(message);
          return;
        }
        const { exitCode, all } = await run(`${command} ${shortening(line)}`);
        expect(exitCode, all).toBe(promisedExitCode(line));
      });
    }
  }

  describe.for([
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

  describe('mongodb', () => {
    beforeEach((context) => {
      if (spawnSync('mongod', ['--version']).status === 0) return;
      console.warn('skipped: there is no mongod on the PATH (conda-forge package mongodb)');
      context.skip();
    });
    followReadme('mongodb');
  });
});

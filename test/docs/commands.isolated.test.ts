import { cpSync, existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { commands } from '../../harness/cli/commands.ts';
import { exitCodes } from '../../harness/support/exit-codes.ts';
import { systems } from '../../system-under-test/catalogue.ts';
import { temporaryStore } from '../support/command-line.ts';
import { nightlyIf } from '../support/nightly.ts';
import { type Command, commandsOfManual, root, validation } from './commands.ts';
import { createInputs, Hosts, shell, typed, writePrograms } from './sandbox.ts';

/** Options that make a command quick and deterministic. If an option is given twice, the last value counts. */
function shortening({ line, exitCode }: Command): string {
  // At a lower rate, too few of RedLock's attempts succeed.
  const isPlainPass = exitCode === exitCodes.pass && !/--rate |--system redlock /.test(line);
  const options: Readonly<Record<string, string>> = {
    campaign: '--environment simulated --seed 1 --shard 1/1000',
    replay: `--environment simulated --times 1${line.includes('--shrink') ? ' --jobs 1' : ''}`,
    run: `--environment simulated${line.includes('--seed ') ? '' : ' --seed 1'}${isPlainPass ? ' --rate 150' : ''}`,
    serve: '--port 0',
    simulate: `--jobs 1 --no-shrink ${exitCode === exitCodes.pass ? '--seeds 1' : '--stop-after 1'}`,
  };
  return options[commandIn(line)] ?? '';
}

/** The steps of these recipes depend on each other; test/harness/report/ci runs them together. */
const isShardRecipe = (line: string): boolean => /^npx --no faultline (?:merge|.* --shard) /.test(line);

/** Without npx, the manual only mentions a command. */
const isMention = ({ line }: Command): boolean => line.startsWith('faultline ');

const all = commandsOfManual();
const ofFaultline = all
  .filter(({ line }) => /\bfaultline \S/.test(line) && !isShardRecipe(line))
  .filter((command) => !isMention(command));
const ofOthers = all.filter(({ line }) => !/\bfaultline\b|^npx --no$/.test(line));
const commandIn = (line: string): string => /\bfaultline (\S+)/.exec(line)![1]!;
/**
 * Third-party systems may not be installed and fail only by chance, fleets need a server, and scorecards, soaks and
 * crash searches are slow. Most example applications need their packages. All have their own tests, and so does every
 * planted bug.
 */
function isOnlyValidated({ page, line }: Command): boolean {
  const [, system] = /\brun .*--system (\S+)/.exec(line) ?? [];
  return (
    /scorecard|system check|faultline crash|simulate --system outbox| --(?:at|for|queue)\b/.test(line) ||
    commandIn(line) === 'race' ||
    (page.startsWith('docs/systems/') && line.includes(' --bug ')) ||
    (page.endsWith('third-party-bugs.md') && /campaign .*\/examples\//.test(line)) ||
    (system !== undefined && systems[system]?.simulation === undefined)
  );
}

/** The reference systems have tests of their own, so CI only validates the runs on their pages. */
const runsOnlyAtNight = ({ page, line }: Command): boolean =>
  page.startsWith('docs/systems/') && ['run', 'simulate'].includes(commandIn(line));

const folder = temporaryStore();
const programs = join(folder.path, 'bin');
/** `latest` has the verdict that the command promises. */
const storeFor = (exitCode: number): string => join(folder.path, `sample-${exitCode}`);
const hosts = new Hosts();

async function ended(command: Command, more = ''): Promise<{ code: number | null; output: string }> {
  const directory = mkdtempSync(join(folder.path, 'reader-'));
  const needsViolation = command.exitCode === exitCodes.violation || /--format issue| keep /.test(command.line);
  createInputs(directory, command, storeFor(needsViolation ? 1 : 0));
  if (/faultline (?:test|keep .*--accept)/.test(command.line)) {
    cpSync(join(folder.path, 'faultline-findings'), join(directory, 'faultline-findings'), { recursive: true });
    if (!needsViolation)
      writeFileSync(join(directory, 'faultline-accepted.yaml'), 'accept: [{ kept: stale-read, reason: known }]');
  }
  const interrupt = /\b(?:serve|system check)\b|--follow/.test(command.line) ? { interruptAfterMs: 3000 } : {};
  return hosts.run(typed(command.line), { directory, programs, more, ...interrupt });
}

beforeAll(async () => {
  writePrograms(programs);
  const run = 'npx faultline run --system raft-kv --workload register --nemesis partition --time-limit 6s --rate 100';
  for (const [code, bug] of ['', '--bug stale-follower-read'].entries()) {
    const more = `${bug} --environment simulated --seed 1 --store ${storeFor(code)}`;
    expect(await shell(run, { directory: folder.path, programs, more })).toMatchObject({ code });
  }
  cpSync(storeFor(1), join(folder.path, 'store'), { recursive: true });
  const keep = 'npx faultline keep latest --name stale-read';
  expect(await shell(keep, { directory: folder.path, programs, more: '' })).toMatchObject({ code: 0 });
});
afterAll(() => {
  hosts.end();
  folder.remove();
});

test('the manual has commands', () => expect(ofFaultline.length).toBeGreaterThan(40));

describe('a command of the manual exits with the code that it promises', () => {
  for (const command of ofFaultline.filter((one) => !isOnlyValidated(one)))
    test.concurrent(`${command.page}: ${command.line}`, nightlyIf(runsOnlyAtNight(command)), async () => {
      const { code, output } = await ended(command, shortening(command));
      expect(code, output).toBe(command.exitCode);
    });
});

async function expectValid(command: Command): Promise<void> {
  const [more, message] = validation[commandIn(command.line)]!;
  const { output } = await ended(command, more);
  expect(output, output).toContain(message);
}

describe('a command that needs servers, or takes long, is valid', () => {
  const validated = ofFaultline.filter((command) => isOnlyValidated(command) || runsOnlyAtNight(command));
  test.concurrent.each(validated)('$page: $line', expectValid);

  test.concurrent.each([
    'simulate --system nosuch --workload register --seeds 1..5',
    'simulate --system raft-kv --workload nosuch --seeds 1..5',
    'simulate --system raft-kv --workload register --bug nosuch --seeds 1..5',
    'run --system nosuch --workload register',
    'run --system etcd --workload nosuch',
    'race --system nosuch',
    'scorecard --system nosuch',
  ])('but not %s', async (words) => {
    const command = { page: 'README.md', line: `npx faultline ${words}`, exitCode: exitCodes.pass };
    await expect(expectValid(command)).rejects.toThrow(/unknown \w+ 'nosuch'/);
  });
});

test.each(all.filter(isMention))('$page mentions a command that exists: $line', ({ line }) => {
  expect(commands.map(({ usage }) => usage.split(' ')[0]).concat('--help')).toContain(commandIn(typed(line)));
});

describe('a command of npm exists', () => {
  const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  test.concurrent.each(ofOthers)('$page: $line', async ({ line }) => {
    const [program, name, what, path] = line.split(' ');
    if (program === 'npx') expect(existsSync(join(root, name === 'vitest' ? path! : what!))).toBe(true);
    else if (name === 'run' || name === 'test') expect(Object.keys(scripts)).toContain(what ?? name);
    else expect(await shell(`npm ${name} --help`, { directory: root, programs, more: '' })).toMatchObject({ code: 0 });
  });
});

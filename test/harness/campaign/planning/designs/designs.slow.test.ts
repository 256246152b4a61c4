/** Bugs that need large values, a graceful stop or a trial, which are not simulated. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { faultline, start, temporaryStore } from '../../../../support/command-line.ts';
import { nightly, nightlyFor } from '../../../../support/nightly.ts';
import { writeProject } from '../../../../support/project.ts';

const store = temporaryStore();
afterAll(store.remove);

const system = join(import.meta.dirname, 'store.yaml');
const common = ['--system', system, '--seed', '1', '--store', store.path];

async function run(flags: string) {
  const { stdout, stderr } = await faultline('run', ...common, '--json', ...flags.split(' '));
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout);
}

describe('graceful-restart', () => {
  const flags = '--nodes 1 --workload keyspace --nemesis graceful-restart --rate 50 --time-limit 4s';

  test('passes a correct shutdown, and catches one that loses data, also in a replay', async () => {
    expect(await run(flags)).toMatchObject({ verdict: 'pass' });
    const { verdict, diagnosis } = await run(`${flags} --option behavior=forgets-at-shutdown`);
    expect(verdict).toBe('violation');
    expect(JSON.stringify(diagnosis.story)).toContain('stopped with SIGTERM');
    const replay = await faultline('replay', 'latest', '--store', store.path);
    expect(replay).toMatchObject({ code: 1, stdout: expect.stringContaining('graceful-restart') });
  });

  test('names an exit that reports a failure', nightly, async () => {
    const { verdict, notes } = await run(`${flags} --option behavior=fails-at-shutdown`);
    expect(verdict).toBe('pass');
    expect(notes).toContainEqual(expect.stringContaining('n1 terminated with exit code 3 after SIGTERM'));
  });

  test('does not excuse a segmentation fault', async () => {
    const { verdict, why } = await run(`${flags} --option behavior=segfaults-at-shutdown`);
    expect([verdict, why]).toEqual(['violation', expect.stringContaining('SIGSEGV')]);
  });

  test('nor that of a server behind a shell', nightly, async () => {
    const { verdict, why } = await run(`${flags} --option behavior=segfaults-at-shutdown --option start=command`);
    expect([verdict, why]).toEqual(['violation', expect.stringContaining('SIGSEGV')]);
  });

  test('reaches a server behind a shell, and gives it its time', nightly, async () => {
    const behindShell = (behavior: string) => run(`${flags} --option behavior=${behavior} --option start=command`);
    expect(await behindShell('saves-at-shutdown')).toMatchObject({ verdict: 'pass' });
    expect(await behindShell('forgets-at-shutdown')).toMatchObject({ verdict: 'violation' });
  });

  test('shows the kill of a server that ignores the signal', nightly, async () => {
    const { diagnosis } = await run(`${flags} --option behavior=never-shuts-down`);
    expect(JSON.stringify(diagnosis.story)).toMatch(/n1 is stopped with SIGTERM.*n1 is killed/);
  });
});

describe('the search sends values as large as the server accepts', () => {
  const search = (behavior: string, ...flags: string[]) =>
    faultline(
      ...['campaign', ...common, '--option', `behavior=${behavior}`, ...flags],
      ...'--nodes 1 --workload keyspace --time-limit 6s --for 1ms --jobs 1'.split(' '),
    );

  nightlyFor('small-values').each([
    ['small-values', 'values of up to 1 KiB (a string of 4096 bytes was not accepted by write)'],
    ['only-integers', 'only integer values'],
  ])('%s passes', async (behavior, measured) => {
    const { code, stdout, stderr } = await search(behavior);
    expect(stderr).toContain(measured);
    expect(code, stdout).toBe(0);
  });

  nightlyFor('crashes-on-strings', 'crashes-on-large-values').each([
    'truncates',
    'crashes-on-strings',
    'crashes-on-large-values',
  ])('a server that %s fails its trial, and the replay of it', async (behavior) => {
    const { code, stdout } = await search(behavior, '--json');
    const trial = JSON.parse(stdout.split('\n')[0]!);
    expect([code, trial], stdout).toMatchObject([1, { verdict: 'violation', seed: 0 }]);
    expect(await faultline('replay', trial.dir, '--store', store.path)).toMatchObject({ code: 1 });
  });

  test('unless the user has chosen the size', nightly, async () => {
    const { code, stdout } = await search('crashes-on-strings', '--option', 'value-bytes=0');
    expect(code, stdout).toBe(0);
  });

  test('and notices one that is damaged', nightly, async () => {
    const { code, stdout } = await search('truncates-at-start');
    expect(code, stdout).toBe(1);
    expect(stdout).toContain('values that were never written');
  });
});

test('a suspect is not tolerated, and can be accepted by name', nightly, async () => {
  const cwd = writeProject({});
  const inProject = (line: string) => start(line.split(' '), { cwd }).ended;
  const entry = '{ workloads: register, nemeses: kill, nodes: 1, rate: 50, time-limit: 3s }';
  writeFileSync(join(cwd, 'campaign.yaml'), `- ${entry}\n`);
  const campaign = `campaign campaign.yaml --system ${system} --seed 1 --option behavior=read-only-after-restart`;

  const suspect = await inProject(`${campaign} --tolerate-undecided 90% --junit junit.xml`);
  expect(suspect.code, suspect.stdout + suspect.stderr).toBe(2);
  expect(suspect.stdout).toMatch(/suspect.*n1 is killed.*faultline keep/s);
  expect(readFileSync(join(cwd, 'junit.xml'), 'utf8')).toContain('message="suspect');

  expect(await inProject('keep latest --accept read-only-by-design')).toMatchObject({ code: 0 });
  const accepted = await inProject(campaign);
  expect(accepted.stdout).not.toContain('faultline keep');
  expect(accepted.stdout).toContain('accepted no-recovery-kill in 1 run');
  // No write has succeeded after a kill, so the coverage is still missing.
  expect([accepted.code, accepted.stdout]).toEqual([2, expect.stringContaining('thin (cut-short)')]);
});

test.each([
  ['turns-read-only', 'undecided', [{ kind: 'no-recovery' }]],
  ['read-only-for-a-while', 'pass', undefined],
])('a load that ends while writes fail is resumed: %s', async (behavior, verdict, doubts) => {
  const flags = '--nodes 1 --workload register --nemesis none --rate 60 --time-limit 3s';
  const result = await run(`${flags} --option behavior=${behavior}`);
  expect([result.verdict, result.doubts]).toMatchObject([verdict, doubts]);
});

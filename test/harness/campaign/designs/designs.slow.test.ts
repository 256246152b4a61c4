/** Bugs that need large values or a graceful stop, which are not simulated. */
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { faultline, temporaryStore } from '../../../support/command-line.ts';

const store = temporaryStore();
afterAll(store.remove);

const common = ['--system', join(import.meta.dirname, 'store.yaml'), '--seed', '1', '--store', store.path];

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
    expect(await faultline('replay', 'latest', '--store', store.path)).toMatchObject({ code: 1 });
  });

  test('names an exit that reports a failure', async () => {
    const { verdict, notes } = await run(`${flags} --option behavior=fails-at-shutdown`);
    expect(verdict).toBe('pass');
    expect(notes).toContainEqual(expect.stringContaining('n1 terminated with exit code 3 after SIGTERM'));
  });

  test('does not pass if the signal only ends a wrapper', async () => {
    const { verdict, why } = await run(`${flags} --option behavior=forgets-at-shutdown --option start=command`);
    expect(verdict).toBe('undecided');
    expect(why).toContain('only ended a wrapper');
  });
});

describe('the search sends values as large as the server accepts', () => {
  const search = (behavior: string) =>
    faultline(
      ...['campaign', ...common, '--option', `behavior=${behavior}`],
      ...'--nodes 1 --workload keyspace --time-limit 6s --for 1ms --jobs 1'.split(' '),
    );

  test.each([
    ['small-values', 'values of up to 1 KiB (a string of 4096 bytes was not accepted by write)'],
    ['crashes-on-strings', 'only integer values'],
  ])('%s passes', async (behavior, measured) => {
    const { code, stdout, stderr } = await search(behavior);
    expect(stderr).toContain(measured);
    expect(code, stdout).toBe(0);
  });

  test('and notices one that is damaged', async () => {
    const { code, stdout } = await search('truncates-at-start');
    expect(code, stdout).toBe(1);
    expect(stdout).toContain('values that were never written');
  });
});

import { afterAll, expect, test } from 'vitest';
import { faultline, temporaryStore } from '../../../support/command-line.ts';
import { nightly } from '../../../support/nightly.ts';

const store = temporaryStore();
afterAll(store.remove);

const run = (line: string) =>
  faultline(...line.split(' '), '--environment', 'simulated', '--seed', '1', '--store', store.path);

test('a pass says what it reached, and what it did not', async () => {
  const { code, stdout } = await run('campaign --for 1ms --jobs 1 --nodes 1 --details');
  expect(code, stdout).toBe(0);
  expect(stdout).toMatch(/^held +reads see the latest write +[\d,]+ operations, \d+ faults?$/m);
  expect(stdout).toMatch(/^reached +concurrent operations on one key: \d+/m);
  expect(stdout).toMatch(/^left out +register with pause, [^(]*\(search longer/m);
  expect(stdout).not.toMatch(/^left out +leader changes/m);
});

test('a campaign of pauses counts no partition', async () => {
  const { stdout } = await run('campaign --workload register --nemesis pause --nodes 3 --rate 20 --time-limit 10s');
  expect(stdout).toMatch(/^faults +0 partitions, .* [1-9]\d* pauses?$/m);
});

test('a long search ends at its first violation, with the command that shrinks it', async () => {
  const { code, stdout } = await run('campaign --for 1h --jobs 2 --stop-on-violation --bug ack-before-fsync');
  expect(code, stdout).toBe(1);
  expect(stdout).toContain('--shrink');
  expect(stdout).not.toMatch(/not executed|undecided/);
});

test('the search finds a bug that needs another workload and another option', nightly, async () => {
  const { stdout } = await run('scorecard --blind --json --bug token-resets');
  expect(
    stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line)),
  ).toMatchObject([
    { bug: 'token-resets', caughtBy: 'clients' },
    { bug: 'none', caughtBy: 'nothing' },
  ]);
});

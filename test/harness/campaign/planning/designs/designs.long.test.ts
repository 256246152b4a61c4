/** Bugs that need a power loss or a shard that is down, in simulation. */
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { summaryOfRun, temporaryStore } from '../../../../support/command-line.ts';

const store = temporaryStore();
afterAll(store.remove);

const common = ['--system', join(import.meta.dirname, 'store.yaml'), '--seed', '1', '--store', store.path];
const run = (flags: string) => summaryOfRun(...common, '--environment', 'simulated', ...flags.split(' '));

test('the first walk with power catches a store that never syncs', async () => {
  const flags = '--nodes 1 --workload register --nemesis random-walk,pause,power --rate 100 --time-limit 4s';
  expect(await run(`${flags} --option behavior=never-syncs`)).toMatchObject({ verdict: 'violation' });
});

test('keys that stay unavailable beyond the bound do not pass, and are named', async () => {
  const flags = '--nodes 3 --workload register --nemesis kill:n1=5s --rate 60 --time-limit 7s --progress-within 2s';
  const { verdict, why } = await run(flags);
  expect(verdict).toBe('undecided');
  expect(why).toMatch(/^\d+ of \d+ (read|write|cas) operations on "r\w+".* failed in/);
});

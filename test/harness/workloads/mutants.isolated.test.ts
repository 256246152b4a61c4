import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { simulatedRun } from '../../../harness/extensions/simulation/seeds/one-run.ts';
import { nightlyFor } from '../../support/nightly.ts';
import { installMutants, mutantRequest, mutantsOf, servers } from './mutants.ts';

const directory = mkdtempSync(join(tmpdir(), 'faultline-mutants-'));
afterAll(() => rmSync(directory, { recursive: true }));
const system = installMutants(directory);

/** The mutants that no client can distinguish from a correct server, and why. */
const harmless: Record<string, string> = {
  'register drop-delete-exists': 'a delete may acknowledge a missing key',
  'register split-delete': 'the delete takes effect at its end, whatever the key holds then',
  'register twice-compareAndDelete': 'values are unique, so the condition never holds a second time',
  'set never-absent': 'the other branch also creates the set',
  'counter never-absent': 'the other branch also creates the counter',
  'lock never-free': 'a free lock also counts as expired',
  'lock drop-renew-live': 'a lease may last longer while no other client asks for the lock',
  'lock drop-release-live': 'a lease may last longer while no other client asks for the lock',
  'lock twice-renew': 'the lease lasts a little longer',
  'lock twice-release': 'tokens are unique, so the second release finds no lease',
};

/** For most mutants, a part of the default time is enough. */
async function verdictOf(server: string, mutant: string, more = {}) {
  const isRare = server === 'lock' || /^twice-(cas|delete)$/.test(mutant);
  const request = { ...mutantRequest(system, server, mutant), ...(!isRare && { timeLimit: '3s' }), ...more };
  return (await simulatedRun(request, { verdictOnly: true })).verdict;
}

describe.each(servers)('%s', (server) => {
  test('passes, with all of its situations', async () => {
    const { verdict, why, coverage } = await verdictOf(server, 'none', { timeLimit: '8s' });
    expect(verdict, why).toBe('pass');
    // The few crashes of a short run rarely hit a renewal in flight.
    const situations = coverage.filter(({ kind, name }) => kind === 'situation' && !name.endsWith('unknown renewal'));
    expect(situations).not.toEqual([]);
    expect(situations.filter(({ count }) => count === 0)).toEqual([]);
  });

  test('with one client, passes with a note', async () => {
    const { verdict, why, notes } = await verdictOf(server, 'none', { concurrency: '1', nemesis: 'none' });
    expect(verdict, why).toBe('pass');
    expect(notes?.join()).toMatch(/not tested: there were no .*--concurrency 2/);
  });

  const mutants = mutantsOf(server).filter((mutant) => mutant !== 'never-expired');
  const harmful = mutants.filter((mutant) => !(`${server} ${mutant}` in harmless));
  const firstOfEachRule = [...Map.groupBy(harmful, (mutant) => mutant.split('-')[0]).values()].map(([first]) => first);

  nightlyFor(...mutants.filter((mutant) => !firstOfEachRule.includes(mutant))).each(mutants)('%s', async (mutant) => {
    const { verdict, why } = await verdictOf(server, mutant);
    expect(verdict, why).toBe(`${server} ${mutant}` in harmless ? 'pass' : 'violation');
    expect(why).not.toContain('crashed');
  });
});

nightlyFor('undecided').each([
  ['undecided', {}],
  ['violation', { progressWithin: '5s' }],
])('a lock that never expires: %s with %o', async (verdict, more) => {
  expect(await verdictOf('lock', 'never-expired', { timeLimit: '5s', ...more })).toMatchObject({
    verdict,
    why: expect.stringMatching(/^lock \w+ was still refused at .* the lease of its holder p\d ended at/),
  });
});

test.each([5, 50_000])('a swap that is not atomic is found at %i operations per second', async (rate) => {
  expect((await verdictOf('register', 'split-swap', { rate, timeLimit: `${rate > 5 ? 1 : 20}s` })).verdict).toBe(
    'violation',
  );
});

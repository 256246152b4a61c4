/** The main use of faultline: the reference store in containers, under partitions and clock skew. */

import { afterAll, beforeEach, expect, test } from 'vitest';
import { summaryOfRun, temporaryStore } from '../../../support/command-line.ts';
import { nightlyFor } from '../../../support/nightly.ts';
import { engineFor } from '../engine/need-engine.ts';

const store = temporaryStore();
afterAll(store.remove);
beforeEach(async (context) => void (await engineFor(context)));

const settings = '--system raft-kv --environment docker --nodes 3 --rate 100 --seed 1';
const run = (flags: string) => summaryOfRun(...`${settings} ${flags}`.split(' '), '--store', store.path);

nightlyFor('lock').each(['register', 'lock'])(
  '%s passes under partitions and clock skew, and both are proven',
  async (workload) => {
    const { verdict, why, faults } = await run(`--workload ${workload} --nemesis partition,clock --time-limit 15s`);
    expect(verdict, why).toBe('pass');
    const proven = faults.filter((fault) => fault.proven > 0).map(({ name }) => name);
    expect(proven.sort()).toEqual(['clock', 'partition']);
  },
);

test('a lease on the wall clock is caught, which needs both faults', async () => {
  const faults = '--nemesis clock:rewind,partition:leader-alone --time-limit 2m --stop-on-violation';
  const { verdict, why } = await run(`--bug lease-wall-clock ${faults}`);
  expect(verdict, why).toBe('violation');
  expect(why).toMatch(/^not linearizable/);
});

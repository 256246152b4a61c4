import { expect, test } from 'vitest';
import { workloadsFor } from '../../../../harness/workloads/catalogue.ts';
import { systems } from '../../../../system-under-test/catalogue.ts';
import { cutsOf, grown } from '../../../checkers/follow/growing.ts';
import { Random } from '../../../checkers/linearizability/random.ts';
import { simulate } from '../../environments/simulation.ts';

/** Workloads that detect within a few seconds that nodes serve reads from local state. */
const localReadWorkloads = ['register', 'sessions', 'set', 'counter'];

test.each(workloadsFor(systems['raft-kv']!))(
  '$name, simulated and checked while the history grows',
  async ({ name, checkers }) => {
    const request = { workload: name, nemesis: 'partition', rate: 60, timeLimit: '5s' };
    const { history } = await simulate(request);
    const random = new Random(1);
    expect(grown(checkers(), history, cutsOf(history, random, 12)).verdict.kind).not.toBe('violation');
    if (!localReadWorkloads.includes(name)) return;
    const stale = await simulate({ ...request, bugs: ['stale-follower-read'] });
    expect(grown(checkers(), stale.history, cutsOf(stale.history, random, 12)).verdict.kind).toBe('violation');
  },
);

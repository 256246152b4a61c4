import { expect, test } from 'vitest';
import { requestForBug } from '../../../../harness/cli/bug-request.ts';
import { reportOf } from '../../../../harness/extensions/simulation/seeds/one-run.ts';
import { crashChecker } from '../../../../harness/run/verdict/witnesses.ts';
import { systems } from '../../../../system-under-test/catalogue.ts';

// Each of these bugs loses committed entries, which the assertions of a correct build would stop at once. The tests
// in test/harness/extensions/simulation/scorecard require history evidence for all other bugs that clients can observe.
test.for([
  ['raft-kv', 'vote-ignores-log'],
  ['paxos-kv', 'ignore-accepted-value'],
  ['vr-kv', 'timeout-failover-without-quorum'],
] as const)('%s: a history checker catches %s, and no assertion stops a node', async ([system, name]) => {
  const bug = systems[system]!.bugs.find((one) => one.name === name)!;
  const { catches } = await reportOf({ ...requestForBug(system, bug, 'simulated'), seed: 1, timeLimit: '5s' });
  expect(catches.map(({ evidence }) => evidence)).toContain('history');
  expect(catches.map(({ checker }) => checker)).not.toContain(crashChecker);
});

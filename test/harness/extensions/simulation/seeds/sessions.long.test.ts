import { expect, test } from 'vitest';
import { requestForBug } from '../../../../../harness/cli/bug-request.ts';
import { simulatedRun } from '../../../../../harness/extensions/simulation/seeds/one-run.ts';
import { workloadNamed } from '../../../../../harness/workloads/catalogue.ts';
import { systems } from '../../../../../system-under-test/catalogue.ts';

const guarantees = workloadNamed('sessions')
  .checkers()
  .map(({ name }) => name);

/** The session guarantees violated in two runs that catch the bug. */
async function brokenBy(name: string): Promise<string[]> {
  const bug = systems['raft-kv']!.bugs.find((known) => known.name === name)!;
  const broken = new Set<string>();
  for (const seed of [1, 2]) {
    const request = { ...requestForBug('raft-kv', bug, 'simulated'), workload: 'sessions', seed };
    const { findings } = (await simulatedRun(request)).verdict;
    for (const { checker, verdict } of findings) if (verdict === 'violation') broken.add(checker);
  }
  return guarantees.filter((guarantee) => broken.has(guarantee));
}

test("a lagging node returns stale states but never omits a write's predecessors", async () => {
  expect(await brokenBy('stale-follower-read')).toEqual(['read-your-writes', 'monotonic-reads']);
  expect(await brokenBy('leader-local-read')).toEqual(['read-your-writes', 'monotonic-reads']);
});

test('losing committed entries violates every guarantee, but invents no element', async () => {
  expect(await brokenBy('vote-ignores-log')).toEqual(guarantees.filter((name) => name !== 'added-elements'));
});

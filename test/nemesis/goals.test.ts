import { expect, test } from 'vitest';
import { walkCoverage } from '../../harness/run/verdict/walk-coverage.ts';
import { runFaults } from '../../nemesis/nemesis.ts';
import { parseNemesis } from '../../nemesis/parse-nemesis.ts';
import { stream } from '../../nemesis/random.ts';
import { schedule } from '../../nemesis/schedule.ts';
import { FakeCluster } from './fake-cluster.ts';
import { VirtualTime } from './virtual-time.ts';

/** The cluster replaces a leader that a follower has not heard from for `failoverMs`. */
async function run(nemesis: string, failoverMs: number, promisesFailover = true) {
  const time = new VirtualTime();
  const cluster = new FakeCluster(time, 3);
  const over = new AbortController();
  let elections = 0;
  async function elect() {
    for (let heardMs = 0; !over.signal.aborted; await time.sleep(200, over.signal)) {
      const from = cluster.leaderIs!;
      const links = cluster.nodes.filter((to) => to !== from).map((to) => ({ from, to }));
      if ((await cluster.partitioning.probe(links)).some(({ state }) => state === 'through')) heardMs = time.nowMs();
      if (time.nowMs() - heardMs < failoverMs) continue;
      cluster.leaderIs = links[0]!.to;
      heardMs = time.nowMs();
      elections++;
    }
  }
  const parsed = parseNemesis(nemesis, { leaseMs: 1000, promisesFailover });
  const faults = parsed.kind === 'faults' ? parsed.faults : [];
  const events: object[] = [];
  const work = runFaults({
    cluster,
    faults,
    schedule: schedule(faults, 20_000, 1),
    time,
    random: stream(1, 'nemesis'),
    note: (f, value) => events.push({ process: 'nemesis', type: 'info', time: time.nowMs() * 1e6, f, value }),
    hadLeader: true,
    maxExtensionMs: 80_000,
    signal: new AbortController().signal,
  });
  const [report] = await time.run(Promise.all([work.finally(() => over.abort()), elect()]));
  return { report, elections, unmet: walkCoverage(events as never, elections).map(({ what }) => what) };
}

test.each(['stale-leader', 'skewed-leader'])('%s counts only with a successor, if one is promised', async (fault) => {
  for (const failoverMs of [500, 7000, 60_000]) {
    const { report, elections } = await run(fault, failoverMs);
    expect(report.faultProven).toBe(true);
    expect(report.faults[0]!.proven).toBeLessThanOrEqual(elections);
  }
  const { report } = await run(fault, Infinity);
  expect(report.faultProven).toBe(false);
  expect(report.faults[0]!.evidence[0]!.inject.what).toBe('no successor was elected');
  expect((await run(fault, Infinity, false)).report.faultProven).toBe(true);
});

test('a walk waits for a slow failover, and then for its first step', async () => {
  const { report, unmet } = await run('random-walk,partition', 12_000);
  expect(report.faults[0]!.evidence[0]!.inject.measured.unitMs).toBeGreaterThan(10_000);
  expect(unmet).toEqual([]);
});

test('a walk needs a step, and an election if one is promised', async () => {
  expect((await run('random-walk,partition', Infinity)).unmet).toEqual([expect.stringContaining('never saw a new')]);
  expect((await run('random-walk,partition', Infinity, false)).unmet).toEqual([]);
  expect((await run('random-walk,link', 500)).unmet).toEqual([expect.stringContaining('completed no step')]);
});

import { expect, test } from 'vitest';
import type { Miss } from '../../nemesis/cluster.ts';
import type { Fault } from '../../nemesis/fault.ts';
import { runFaults } from '../../nemesis/nemesis.ts';
import { parseNemesis } from '../../nemesis/parse-nemesis.ts';
import { stream } from '../../nemesis/random.ts';
import { schedule } from '../../nemesis/schedule.ts';
import { FakeCluster } from './fake-cluster.ts';
import { VirtualTime } from './virtual-time.ts';

const miss = (kind: Miss['kind']): Miss => ({ kind, what: 'it missed', remedy: 'aim better' });

/** Runs a fault on a cluster whose instruments all work. `missAt` gets the time of the run and of the injection. */
async function reportOf(name: string, missAt: (runMs: number, injectionMs: number) => Miss | undefined) {
  const time = new VirtualTime();
  const observe = async () => {
    const startMs = time.nowMs();
    return async () => missAt(time.nowMs(), time.nowMs() - startMs);
  };
  const hits = {
    links: observe,
    stop: observe,
    power: observe,
    fullDisk: observe,
    slowDisk: observe,
    upgrade: observe,
  };
  const { faults } = parseNemesis(name) as { faults: readonly Fault[] };
  const work = runFaults({
    cluster: Object.assign(new FakeCluster(time), { hits }),
    faults,
    schedule: schedule(faults, 30_000, 1),
    time,
    random: stream(1, 'nemesis'),
    note: () => undefined,
    signal: new AbortController().signal,
  });
  return (await time.run(work)).faults[0]!;
}

test.each([
  'partition',
  'link',
  'kill',
  'pause',
  'power',
  'disk:full',
  'slow-disk',
  'upgrade',
  'stale-leader',
  'skewed-leader',
  'partitioned-participant',
])('%s is proven only if it hits the system', async (name) => {
  expect((await reportOf(name, () => undefined)).faultProven).toBe(true);
  for (const kind of ['bypassed', 'unconfirmed', 'inapplicable'] as const)
    expect(await reportOf(name, () => miss(kind))).toMatchObject({ proven: 0, faultProven: false });
});

test('a late bypass refutes the earlier injections, but a link that falls idle does not', async () => {
  const late = (kind: Miss['kind']) => reportOf('partition', (runMs) => (runMs > 22_000 ? miss(kind) : undefined));
  expect(await late('bypassed')).toMatchObject({ proven: 0, faultProven: false });
  expect(await late('unconfirmed')).toMatchObject({ faultProven: true });
});

test('traffic that starts during the fault confirms it', async () => {
  const { proven, injections } = await reportOf('partition=3s', (_, ms) =>
    ms < 1500 ? miss('unconfirmed') : undefined,
  );
  expect(proven).toBe(injections);
  expect(proven).toBeGreaterThan(0);
});

test('an observation that fails confirms nothing', async () => {
  const { proven, evidence } = await reportOf('kill', () => {
    throw new Error('no access');
  });
  expect(proven).toBe(0);
  expect(evidence[0]!.inject.what).toContain('no access');
});

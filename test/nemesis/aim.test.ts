import { describe, expect, test } from 'vitest';
import type { Cluster, DiskUse, Miss } from '../../nemesis/cluster.ts';
import { nodesOfTarget } from '../../nemesis/faults/disk-users.ts';
import { type FaultReport, runFaults } from '../../nemesis/nemesis.ts';
import { parseNemesis } from '../../nemesis/parse-nemesis.ts';
import { stream } from '../../nemesis/random.ts';
import { schedule } from '../../nemesis/schedule.ts';
import { defined } from '../../system-under-test/contract/defined.ts';
import { FakeCluster } from './fake-cluster.ts';
import { VirtualTime } from './virtual-time.ts';

type Parts = (time: VirtualTime) => Partial<Cluster>;

/** The report of the last fault in `name`, on n1 to n5. */
async function reportOf(name: string, parts: Parts, { seed = 1, hadLeader = false } = {}): Promise<FaultReport> {
  const time = new VirtualTime();
  const nemesis = parseNemesis(name, { leaseMs: 1000, pluggedIn: true, roles: ['leader'], nodes: ['n2'] });
  if (nemesis.kind === 'unknown') throw new Error(nemesis.why);
  const work = runFaults({
    cluster: Object.assign(new FakeCluster(time), parts(time)),
    faults: nemesis.faults,
    schedule: schedule(nemesis.faults, 30_000, seed),
    time,
    hadLeader,
    random: stream(seed, 'nemesis'),
    note: () => undefined,
    signal: new AbortController().signal,
  });
  return defined((await time.run(work)).faults.at(-1), 'a fault was named');
}

const targetsOf = ({ evidence }: FaultReport) => evidence.map(({ target }) => nodesOfTarget(target));

describe('a fault for the leader', () => {
  const electedAt =
    (atMs: number): Parts =>
    (time) => ({
      leader: async () => (time.nowMs() < atMs ? undefined : 'n3'),
      roles: { names: ['leader'], nodesIn: async () => (time.nowMs() < atMs ? [] : ['n3']) },
    });
  const kinds = ['kill', 'pause', 'power', 'slow-disk', 'stuck-disk', 'slow-cpu', 'upgrade', 'data-loss', 'partition'];

  test.each([...kinds.map((kind) => `${kind}:leader`), 'partition:leader-alone', 'partition:leader-minority'])(
    '%s is proven only if a leader is known',
    async (name) => {
      expect((await reportOf(name, electedAt(0))).faultProven).toBe(true);
      const { proven, evidence } = await reportOf(name, electedAt(Infinity));
      expect(proven).toBe(0);
      expect(evidence[0]?.inject.miss?.remedy).toContain("add 'leads'");
    },
  );

  test('waits for an election that is under way at its first turn', async () => {
    const report = await reportOf('kill:leader', electedAt(12_000), { hadLeader: true });
    expect(report.faultProven).toBe(true);
    expect(new Set(targetsOf(report).flat())).toEqual(new Set(['n3']));
  });

  test('needs no leader on one node', async () => {
    const report = await reportOf('kill:leader', (time) => ({ ...electedAt(Infinity)(time), nodes: ['n1'] }));
    expect(report.faultProven).toBe(true);
  });

  test.each(['kill', 'partition'])('a plain %s, which may draw the leader, needs none', async (name) => {
    const { proven, injections } = await reportOf(name, electedAt(Infinity));
    expect(proven).toBe(injections);
  });
});

describe('a disk fault', () => {
  const idle: Miss = { kind: 'inapplicable', what: 'no data', remedy: 'write some' };
  /** With `isLate`, the uses are seen only after the first injection has begun. */
  const withUses =
    (uses: Readonly<Record<string, DiskUse>>, isLate = false): Parts =>
    () => {
      let isSeen = !isLate;
      const observe = async (nodes: readonly string[]) => {
        isSeen = true;
        return async () => (nodes.some((node) => node in uses) ? undefined : idle);
      };
      const diskUse = async (node: string) => (isSeen ? uses[node] : undefined);
      return { hits: { diskUse, power: observe, fullDisk: observe, slowDisk: observe, stuckDisk: observe } };
    };

  test.each(['power', 'disk:full', 'disk:error', 'slow-disk', 'stuck-disk'])(
    '%s always hits the node that writes, and is unproven without one',
    async (name) => {
      const report = await reportOf(name, withUses({ n4: 'syncs' }));
      expect(report.faultProven).toBe(true);
      for (const nodes of targetsOf(report)) expect(nodes).toContain('n4');
      expect((await reportOf(name, withUses({}))).proven).toBe(0);
    },
  );

  test.each([
    ['slow-disk:one', ['n4']],
    ['power:one', ['n4', 'n5']],
    ['power:all', ['n1', 'n2', 'n3', 'n4', 'n5']],
    ['power:leader', ['n1']],
    ['power:n2', ['n2']],
  ])('if n4 syncs and n5 only writes, %s hits %j', async (name, expected) => {
    const report = await reportOf(name, withUses({ n4: 'syncs', n5: 'writes' }));
    expect(new Set(targetsOf(report).flat())).toEqual(new Set(expected));
  });

  test('is repeated before a walk only if a writer has appeared since it missed', async () => {
    const nemesis = 'random-walk,pause,slow-disk';
    const { evidence } = await reportOf(nemesis, withUses({ n1: 'syncs' }, true));
    expect(evidence.map(({ inject }) => inject.proven)).toEqual([false, true]);
    expect(await reportOf(nemesis, withUses({}))).toMatchObject({ injections: 1, proven: 0 });
  });
});

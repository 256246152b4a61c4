import { expect, test } from 'vitest';
import type { Cluster } from '../../nemesis/cluster.ts';
import { runFaults } from '../../nemesis/nemesis.ts';
import { parseNemesis } from '../../nemesis/parse-nemesis.ts';
import { stream } from '../../nemesis/random.ts';
import { schedule } from '../../nemesis/schedule.ts';
import { FakeCluster } from './fake-cluster.ts';
import { VirtualTime } from './virtual-time.ts';

const settings = { leaseMs: 1000, roles: ['leader', 'metadata'] };
const limitMs = 20_000;

/** Runs one fault on n1 to n5 while the role moves every second: from n2 and n3 to n3 and n4, and so on. */
async function targetsOf(name: string, nodesIn: (nowMs: number) => readonly string[]) {
  const nemesis = parseNemesis(name, settings);
  if (nemesis.kind === 'unknown') throw new Error(nemesis.why);
  const { faults } = nemesis;
  const time = new VirtualTime();
  const fake = new FakeCluster(time);
  const asked: (readonly string[])[] = [];
  const roles: Cluster['roles'] = {
    names: settings.roles,
    async nodesIn(role) {
      expect(role).toBe('metadata');
      asked.push(nodesIn(time.nowMs()).toSorted());
      return asked.at(-1)!;
    },
  };
  const cluster: Cluster = Object.assign(fake, { roles });
  const work = runFaults({
    cluster,
    faults,
    schedule: schedule(faults, limitMs, 1),
    time,
    random: stream(1, 'nemesis'),
    note: () => undefined,
    signal: new AbortController().signal,
  });
  await time.run(work);
  const [report] = (await work).faults;
  return { report: report!, asked, targets: report!.evidence.map(({ target }) => target) };
}

const moving = (nowMs: number): readonly string[] =>
  [0, 1].map((next) => `n${((Math.floor(nowMs / 1000) + next) % 5) + 1}`);

test.each(['kill', 'pause', 'slow-disk', 'slow-cpu'])(
  '%s targets all nodes that currently have the role',
  async (fault) => {
    const { report, asked, targets } = await targetsOf(`${fault}:metadata`, moving);
    expect(new Set(asked.map(String)).size).toBeGreaterThan(2);
    expect(report.faultProven).toBe(true);
    expect(targets).toMatchObject(asked.map((nodes) => ({ targetSet: 'metadata', nodes })));
  },
);

test('a partition separates the nodes that have the role from the others', async () => {
  const { report, asked, targets } = await targetsOf('partition:metadata', moving);
  expect(report.faultProven).toBe(true);
  for (const [at, nodes] of asked.entries()) {
    const { cut } = targets[at] as { cut: readonly (readonly [string, string])[] };
    expect(cut).toHaveLength(12);
    expect(cut.every(([from, to]) => nodes.includes(from) !== nodes.includes(to))).toBe(true);
  }
});

test('no node is targeted while the role is empty', async () => {
  const { report } = await targetsOf('kill:metadata', () => []);
  expect(report).toMatchObject({ injections: 0, faultProven: false });
  expect(report.skipped).toBeGreaterThan(0);
});

test('a variant takes precedence over a role of the same name', () => {
  const [fault] = (parseNemesis('kill:leader', settings) as { faults: readonly { role?: string }[] }).faults;
  expect(fault!.role).toBeUndefined();
});

test.each([
  [
    'kill:metdata',
    'kill has no variant "metdata"; its variants: one, minority, majority, leader, all; roles of this system: leader, metadata',
  ],
  ['clock:metadata', 'clock has no variant "metadata"; its variants: jump, drift, strobe, rewind'],
  ['kill:metadata:leader', 'kill has no variant "metadata:leader"'],
])('%s is rejected with the valid choices', (name, why) => {
  expect(parseNemesis(name, settings)).toMatchObject({ kind: 'unknown', why: expect.stringContaining(why) });
});

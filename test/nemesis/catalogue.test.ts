import { expect, test } from 'vitest';
import { type Action, definitionOf } from '../../nemesis/actions/action.ts';
import { record } from '../../nemesis/actions/recording.ts';
import { faultKinds } from '../../nemesis/faults/catalogue.ts';
import type { FaultKind } from '../../nemesis/faults/kind.ts';
import { runFaults } from '../../nemesis/nemesis.ts';
import { defaultFaultSettings } from '../../nemesis/parse-nemesis.ts';
import { stream } from '../../nemesis/random.ts';
import { schedule } from '../../nemesis/schedule.ts';
import { FakeCluster } from './fake-cluster.ts';
import { VirtualTime } from './virtual-time.ts';

/** Injects the fault alone, and returns its targets and what it really did to the cluster. */
async function observe(kind: FaultKind, variant: string | undefined) {
  const time = new VirtualTime();
  const connections = {
    routes: () => [{ from: 'n1', to: 'n2' }],
    disrupt: async () => undefined,
    restore: async () => undefined,
    events: async () => [{ from: 'n1', to: 'n2', agoMs: 0 }],
  };
  const roles = { names: ['leader'], nodesIn: async () => ['n1'] };
  const fake = Object.assign(new FakeCluster(time), { connections, roles });
  const { cluster, actions } = record(fake, () => time.nowMs());
  const faults = [kind.make(variant, defaultFaultSettings)];
  if (faults[0]!.possible(cluster) !== true) return undefined;
  const options = { cluster, faults, time, note: () => undefined, signal: new AbortController().signal };
  const report = await time.run(
    runFaults({ ...options, schedule: schedule(faults, 10_000, 1), random: stream(1, 'nemesis') }),
  );
  // The final heal adds every member again.
  const performed = actions().filter(({ kind }) => kind !== 'add');
  return { targets: report.faults[0]!.evidence.map(({ target }) => target), performed };
}

const subjectsOf = (action: Partial<Action>): string[] => {
  if ('links' in action) return action.links!.map((link) => `${action.kind} ${link.join('>')}`);
  return [`${action.kind} ${'node' in action ? action.node : 'client' in action ? action.client : ''}`];
};

test('every fault has its own name', () => {
  const names = faultKinds.map(({ make }) => make(undefined, defaultFaultSettings).name);
  expect(names).toEqual([...new Set(faultKinds.map(({ name }) => name))]);
});

const simpleKinds = faultKinds.filter(({ actions }) => actions.length > 0);

test.each(simpleKinds.map((kind) => [kind.name, kind] as const))('%s does what it declares', async (_, kind) => {
  const observed = await Promise.all([undefined, ...kind.variants].map((variant) => observe(kind, variant)));
  const runs = observed.filter((run) => run !== undefined);
  expect(runs.length, 'the fake cluster must support the fault').toBeGreaterThan(0);
  for (const { targets, performed } of runs) {
    const kinds = [...new Set(performed.map((action) => action.kind))];
    expect(kinds).not.toEqual([]);
    expect([...kind.actions, ...(kind.steps ?? [])]).toEqual(expect.arrayContaining(kinds));
    const derived = targets.flatMap((target) => kind.actionsOf?.(target) ?? []);
    expect(derived.length > 0).toBe(kind.actionsOf !== undefined);
    expect(performed.flatMap(subjectsOf)).toEqual(expect.arrayContaining(derived.flatMap(subjectsOf)));
    expect(kinds.some((one) => definitionOf(one).stopsNode)).toBe(kind.stopsNodes === true);
  }
});

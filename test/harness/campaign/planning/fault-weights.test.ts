import { expect, test } from 'vitest';
import { faultWeight } from '../../../../harness/campaign/planning/fault-weights.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import type { Role } from '../../../../system-under-test/contract/topology.ts';
import { redlock } from '../../../../system-under-test/reference/redlock/system.ts';

const role = (name: string, more: Partial<Role> = {}): Role => ({
  name,
  nodes: [`${name}1`],
  dependsOn: [],
  listens: true,
  hasPeerPort: false,
  hasPeers: false,
  ...more,
});

const onDatabase = (servers: Partial<Role>): System => ({
  ...redlock,
  topology: {
    clientsUse: 'a',
    roles: [role('b', { service: { kind: 'redis', config: async () => ({}) } }), role('a', servers)],
  },
});

const weightsOf = (system: System, workload: string, faults: readonly string[]): number[] =>
  faults.map((fault) => faultWeight(system, workload, fault));

test('stateless servers get slow links and pauses more often than disk faults', () => {
  const faults = ['link', 'pause', 'kill', 'power', 'slow-disk'];
  expect(weightsOf(onDatabase({}), 'register', faults)).toEqual([Infinity, Infinity, 1, 0.2, 0.2]);
  expect(weightsOf(onDatabase({ hasPeers: true }), 'register', faults)).toEqual([1, 1, 1, 1, 1]);
});

test('locks always get slow links, and paused clients if a resource checks their tokens', () => {
  expect(weightsOf(redlock, 'unfenced-lock', ['link', 'client-pause'])).toEqual([Infinity, 0.2]);
  expect(weightsOf(redlock, 'fenced-lock', ['link', 'client-pause'])).toEqual([Infinity, Infinity]);
});

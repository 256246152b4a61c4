import { expect, test } from 'vitest';
import { supportedWorkloads } from '../../../harness/workloads/catalogue.ts';
import { systems } from '../../../system-under-test/catalogue.ts';
import type { System } from '../../../system-under-test/contract/system.ts';

const namesFor = (system: System) => supportedWorkloads(system).map(({ name }) => name);
const raftKv = systems['raft-kv']!;

test('a system gets every workload whose operations it has, unless that is only on request', () => {
  expect(namesFor(raftKv)).toEqual(expect.arrayContaining(['watch', 'deletes', 'keyspace', 'listing']));
  expect(namesFor(systems['work-queue']!)).toEqual(['queue']);
});

test('an own delete or scan, which may mean something else, selects no workload', () => {
  const own = namesFor({ ...raftKv, ownOperationNames: ['delete', 'scan-prefix'] });
  expect(namesFor(raftKv).filter((name) => !own.includes(name))).toEqual(['deletes', 'listing']);
});

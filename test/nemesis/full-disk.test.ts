import { expect, test, vi } from 'vitest';
import { disk } from '../../nemesis/faults/disk.ts';
import { FakeCluster } from './fake-cluster.ts';
import { VirtualTime } from './virtual-time.ts';

async function healTracedDisk(exitsLate: boolean, staysUnready = false) {
  const time = new VirtualTime();
  const fake = new FakeCluster(time, 1, {});
  const kill = vi.spyOn(fake.processes, 'kill');
  const free = vi.fn(async () => {
    if (exitsLate) void time.sleep(100).then(() => fake.processes.kill('n1'));
  });
  const cluster = Object.assign(fake, { space: { fill: vi.fn(), free, failedCalls: async () => ['write of log'] } });
  const stage = { cluster, time, signal: new AbortController().signal, needsRestart: async () => staysUnready };
  const heal = await time.run(disk('full').heal(stage, { defect: 'full', targetSet: 'one', nodes: ['n1'], share: 0 }));
  return { proven: heal.proven, freed: free.mock.calls.length, exits: kill.mock.calls.length, harm: fake.harm };
}

test('a traced node that survives a full disk keeps running', async () => {
  expect(await healTracedDisk(false)).toEqual({ proven: true, freed: 1, exits: 0, harm: [] });
});

test('one that exits just after the fault is restarted', async () => {
  expect(await healTracedDisk(true)).toEqual({ proven: true, freed: 1, exits: 1, harm: [] });
});

test('one that keeps running, but stays unready, is restarted', async () => {
  expect(await healTracedDisk(false, true)).toEqual({ proven: true, freed: 1, exits: 1, harm: [] });
});

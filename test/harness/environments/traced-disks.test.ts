import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { mayHoldData } from '../../../harness/environments/engine/inside/outside-data.ts';
import { TracedDisks } from '../../../harness/environments/tracer/traced-disks.ts';
import { scratchDirectory } from './tracer/traced.ts';

function oneNode() {
  const runDirectory = scratchDirectory();
  const process = { killAnd: (act: () => unknown) => act() };
  const disks = new TracedDisks({
    nodes: ['n1'],
    seed: 1,
    tracesReads: false,
    ownPaths: [runDirectory],
    mayHoldData,
    directoryOf: () => runDirectory,
    processOf: () => process as never,
  });
  return { disks, disk: disks.of('n1')! };
}

test.each([
  ['{"a":1}\n{"a":2}\n', 'bypassed'],
  ['12:00:01 listening\n12:00:02 GET /\n', undefined],
])('in a container, an unsynced .log file with %j outside the directory gives the miss %s', async (text, kind) => {
  const { disks, disk } = oneNode();
  const path = join(scratchDirectory(), 'app.log');
  writeFileSync(path, text);
  disk.outside.set(path, false);
  disk.changes = 1;
  const check = await disks.hits.power!(['n1']);
  expect((await check())?.kind).toBe(kind);
});

test('a change that a power loss cannot discard refutes that fault, but not a kill at a crash point', async () => {
  const { disks, disk } = oneNode();
  disk.changes = 1;
  disk.cache.unmodeled.add('writes to db');
  const check = await disks.hits.power!(['n1']);
  expect(await check()).toBeUndefined();
  await disks.capabilities.power!.cut('n1');
  expect(await check()).toMatchObject({ kind: 'bypassed', what: 'a power loss of n1 cannot discard writes to db' });
});

test('power losses are total until the node has lost something, which a note names', async () => {
  const { disks, disk } = oneNode();
  const draws: number[] = [];
  vi.spyOn(disk.cache, 'losePower').mockImplementation((random) =>
    draws.push(random()) === 2 ? [{ what: 'unlink journal', bytes: 0 }] : [],
  );
  for (let cut = 0; cut < 3; cut++) await disks.capabilities.power!.cut('n1');
  expect(draws.map((draw) => draw === 0)).toEqual([true, true, false]);
  expect(disks.notes).toEqual([expect.stringContaining('n1 lost unsynced changes, such as: unlink journal')]);
});

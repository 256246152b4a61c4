import fc from 'fast-check';
import { expect, test } from 'vitest';
import { UnrelatedProcesses } from '../../../harness/support/unrelated-processes.ts';

const maxPid = 12;

test("a node's process is always inspected, however pids are reused", () => {
  const round = fc.record({ exits: fc.array(fc.nat(maxPid)), forks: fc.array(fc.boolean(), { maxLength: 3 }) });
  let skipped = 0;
  const property = fc.property(fc.array(round, { minLength: 30 }), (rounds) => {
    const unrelated = new UnrelatedProcesses();
    const isOfNode = new Map<number, boolean>();
    let lastPid = 1;
    for (const [second, { exits, forks }] of rounds.entries()) {
      for (const pid of exits) isOfNode.delete(pid);
      for (const fork of forks) {
        lastPid = (lastPid % maxPid) + 1;
        if (!isOfNode.has(lastPid)) isOfNode.set(lastPid, fork);
      }
      const pids = [...isOfNode.keys()];
      const inspected = unrelated.toInspect(pids, lastPid, 1000 * second);
      expect(inspected).toEqual(expect.arrayContaining(pids.filter((pid) => isOfNode.get(pid))));
      for (const pid of inspected) if (!isOfNode.get(pid)) unrelated.add(pid, 0);
      skipped += pids.length - inspected.length;
    }
  });
  fc.assert(property);
  expect(skipped).toBeGreaterThan(0);
});

test.each([
  ['it was seen twice', {}, []],
  ['both sightings were within a moment', { secondMs: 10 }, [7]],
  ['the kernel hides its last pid', { lastPid: 0 }, [7]],
  ['the last scan was long ago', { nowMs: 60_000 }, [7]],
  ["its session is a node's", { sessionOfNode: 5 }, [7]],
])('an unrelated process, if %s', (_, given, expected) => {
  const usual = { secondMs: 1000, lastPid: 9, nowMs: 2000, sessionOfNode: 6 };
  const { secondMs, lastPid, nowMs, sessionOfNode } = { ...usual, ...given };
  const unrelated = new UnrelatedProcesses();
  for (const ms of [0, secondMs]) for (const pid of unrelated.toInspect([7], lastPid, ms)) unrelated.add(pid, 5);
  unrelated.forgetSession(sessionOfNode);
  expect(unrelated.toInspect([7], lastPid, nowMs)).toEqual(expected);
});

import { expect, test } from 'vitest';
import { untilEachServes } from '../../../../harness/run/drivers/service-waits.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';

/** Resolves to the nodes that had served again when the wait ended. `delaysMs` says when each does so. */
async function servedAtEnd(delaysMs: Record<string, number>) {
  const time = new VirtualTime();
  const lastServedNs = new Map(Object.keys(delaysMs).map((node) => [node, time.nowNs() - 1]));
  const served: string[] = [];
  for (const [node, delayMs] of Object.entries(delaysMs))
    time.after(delayMs, () => {
      lastServedNs.set(node, time.nowNs());
      served.push(node);
    });
  const wait = untilEachServes(lastServedNs, 5000, time, new AbortController().signal);
  return time.run(wait.then(() => [...served]));
}

test('the next fault waits until the slowest node has served again', async () => {
  expect(await servedAtEnd({ n1: 10, n2: 3000 })).toEqual(['n1', 'n2']);
});

test('it does not wait for a node that has stopped serving', async () => {
  expect(await servedAtEnd({ n1: 10, n2: 60_000 })).toEqual(['n1']);
});

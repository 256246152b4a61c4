import { expect, test } from 'vitest';
import { LoadThrottle } from '../../../harness/run/load-throttle.ts';
import { randomFrom } from '../../../harness/support/random.ts';
import { each, stagger } from '../../../harness/workloads/generator/combinators.ts';

/** The operations per second of a load at rate 100, after samples with these delays of the timers. */
function rateAfter(delaysMs: number[]) {
  const throttle = new LoadThrottle(100, () => undefined);
  for (const delayMs of delaysMs) throttle.onSample({ fromNs: 0, toNs: 1e9, ticks: 1, delayMs });
  const context = { nowNs: 0, free: [0], workers: 1, processOf: () => 0, random: randomFrom(1, 'load') };
  const reads = each(() => ({ f: 'read' }));
  let generator = throttle.limit(stagger(100, reads));
  let operations = 0;
  while (context.nowNs < 100e9) {
    const next = generator.next(context);
    if (next.kind === 'done') break;
    if (next.kind === 'wait') context.nowNs = next.untilNs!;
    else operations++;
    generator = next.rest;
  }
  return { rate: operations / 100, notes: throttle.notes };
}

test.each([
  ['stays on a quiet machine', [1, 10, 1], 100, []],
  ['halves with each overloaded sample', [50, 50], 25, [expect.stringContaining('for 1 s, down to 25 of 100')]],
  ['has a floor', Array(9).fill(50), 15, [expect.stringContaining('down to 15')]],
  ['recovers', [50, 1, 1, 1, 1, 1], 100, [expect.stringContaining('for 4 s, down to 50')]],
])('the rate %s', (_, delaysMs, rate, notes) => {
  expect(rateAfter(delaysMs)).toEqual({ rate: expect.closeTo(rate, -1), notes });
});

/**
 * Sends a minute of load at rate 75 to a server that executes 40 requests a second, also those whose clients have given up
 * after 1 s. It starts with a backlog of 5 s. Returns how many of the last 100 requests succeeded.
 */
function loadOnBacklog({ isAwaited }: { isAwaited: boolean }) {
  const notes: string[] = [];
  const throttle = new LoadThrottle(75, (note) => notes.push(note));
  const wait = isAwaited ? throttle.awaitService() : undefined;
  const context = { nowNs: 0, free: [0], workers: 1, processOf: () => 0, random: randomFrom(1, 'load') };
  const writes = each(() => ({ f: 'write' }));
  let generator = throttle.limit(stagger(75, writes));
  let busyUntilNs = 5e9;
  const outcomes: string[] = [];
  while (context.nowNs < 60e9) {
    const next = generator.next(context);
    if (next.kind === 'done') break;
    generator = next.rest;
    if (next.kind === 'wait') {
      context.nowNs = next.untilNs!;
      continue;
    }
    busyUntilNs = Math.max(busyUntilNs, context.nowNs) + 1e9 / 40;
    const type = busyUntilNs - context.nowNs < 1e9 ? 'ok' : 'info';
    if (type === 'ok') wait?.[Symbol.dispose]();
    outcomes.push(type);
    generator = generator.update({ operation: next.operation, worker: 0, process: 0, type });
  }
  return { successes: outcomes.slice(-100).filter((type) => type === 'ok').length, requests: outcomes.length, notes };
}

test('a wait for service lets a server work off its backlog, and the load then resumes at half its rate', () => {
  const { successes, requests, notes } = loadOnBacklog({ isAwaited: true });
  expect(successes).toBe(100);
  expect(requests).toBeGreaterThan(1500);
  expect(notes).toEqual([expect.stringContaining('the rate was lowered')]);
});

test('timeouts outside such a wait leave the rate alone', () => {
  const { successes, requests, notes } = loadOnBacklog({ isAwaited: false });
  expect({ successes, notes }).toEqual({ successes: 0, notes: [] });
  expect(requests).toBeGreaterThan(4000);
});

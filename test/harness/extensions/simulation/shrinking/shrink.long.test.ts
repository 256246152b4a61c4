import { setImmediate } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { requestForBug } from '../../../../../harness/cli/bug-request.ts';
import { simulatedRun } from '../../../../../harness/extensions/simulation/seeds/one-run.ts';
import { shrinkFailure } from '../../../../../harness/extensions/simulation/seeds/shrink-failure.ts';
import { shrink, shrinkQuickly } from '../../../../../harness/extensions/simulation/shrinking/shrink.ts';
import { stages } from '../../../../../harness/extensions/simulation/shrinking/stages.ts';
import { keysOf } from '../../../../../harness/run/clients/used-keys.ts';
import { plan } from '../../../../../harness/run/plan.ts';
import type { Schedule } from '../../../../../harness/store/schedule/schedule.ts';
import { workloads, workloadsFor } from '../../../../../harness/workloads/catalogue.ts';
import { systems } from '../../../../../system-under-test/catalogue.ts';
import { nightlyFor } from '../../../../support/nightly.ts';
import { simulate } from '../../../environments/simulation.ts';

const limits = { stages, maxRuns: 3000, parallelRuns: 1, signal: new AbortController().signal };

describe('the search for the smallest schedule that fails', async () => {
  const { schedule } = await simulate({ nemesis: 'all', timeLimit: '12s', seed: 3 });
  const whole = schedule!;
  const cut = whole.actions.find(({ kind }) => kind === 'cut')!;
  const write = whole.operations.findLast(({ f }) => f === 'write')!;
  /** A system that fails whenever this link is cut and this value written, in that order. */
  const fails = async ({ actions, operations }: Schedule): Promise<boolean> => {
    const cuts = actions.filter((action) => 'links' in action && action.kind === cut.kind);
    const late = operations.find(({ key, value, f }) => f === write.f && key === write.key && value === write.value);
    return cuts.some(({ atMs }) => late !== undefined && atMs < late.atMs);
  };

  test('keeps exactly the events that the failure needs', async () => {
    const { schedule, runs } = await shrink({ ...limits, starts: [whole], fails });
    expect(schedule).toMatchObject({
      request: { nodes: 2, concurrency: '1' },
      actions: [{ kind: 'cut', links: [expect.anything()], atMs: 0 }],
      operations: [{ f: write.f, key: write.key, value: write.value }],
    });
    expect(runs).toBeLessThan(500);
  });

  test('returns the smallest so far at the run limit', async () => {
    const { schedule, ...search } = await shrink({ ...limits, starts: [whole], fails, maxRuns: 20 });
    expect(search).toEqual({ runs: 20, stoppedEarly: 'run-limit' });
    expect(schedule!.operations.length).toBeLessThan(whole.operations.length / 2);
    expect(await fails(schedule!)).toBe(true);
  });

  test('is complete if the limit is exactly the number of runs that it needs', async () => {
    const complete = await shrink({ ...limits, starts: [whole], fails });
    expect(complete).not.toHaveProperty('stoppedEarly');
    expect(await shrink({ ...limits, starts: [whole], fails, maxRuns: complete.runs })).toEqual(complete);
  });

  test('the quick search ends at a short result, and starts again after a long one', async () => {
    const options = { ...limits, starts: [whole] };
    const quick = await shrinkQuickly({ ...options, fails });
    const thorough = await shrink({ ...options, fails });
    expect(quick.schedule!.operations).toHaveLength(1);
    expect(quick.runs).toBeLessThan(thorough.runs / 2);
    const needsReadOrTen = async ({ operations }: Schedule) =>
      operations.length >= 10 || operations.some(({ f }) => f === 'read');
    const again = await shrinkQuickly({ ...options, fails: needsReadOrTen });
    expect(again.schedule!.operations).toMatchObject([{ f: 'read' }]);
    const limited = await shrinkQuickly({ ...options, fails: needsReadOrTen, maxRuns: again.runs - 1 });
    expect(limited).toMatchObject({ runs: again.runs - 1, stoppedEarly: 'run-limit' });
  });

  test('reports an interrupt', async () => {
    const interrupt = new AbortController();
    const options = { ...limits, starts: [whole], fails, signal: interrupt.signal, onSmaller: () => interrupt.abort() };
    expect(await shrink(options)).toMatchObject({ runs: 1, stoppedEarly: 'interrupted' });
  });

  test.each([20, 3000])('has the same result in parallel, with a limit of %i runs', async (maxRuns) => {
    const needed = new Set<string>();
    const options = { ...limits, starts: [whole], maxRuns };
    const serial = await shrink({
      ...options,
      fails: (one) => fails(one).finally(() => needed.add(JSON.stringify(one))),
    });
    let started = 0;
    async function failsLater(candidate: Schedule): Promise<boolean> {
      for (let turns = (started++ * 5) % 7; turns > 0; turns--) await setImmediate();
      if (!needed.has(JSON.stringify(candidate))) throw new Error('the result of this run must not be used');
      return fails(candidate);
    }
    expect(await shrink({ ...options, fails: failsLater, parallelRuns: 4 })).toEqual(serial);
    expect(started).toBeGreaterThan(serial.runs);
  });

  test('finds nothing if the original does not fail', async () => {
    expect(await shrink({ ...limits, starts: [whole], fails: async () => false })).toEqual({
      schedule: undefined,
      runs: 1,
    });
  });
});

describe('a correct system stays correct, under any reduction', () => {
  const names = workloadsFor(systems['raft-kv']!).map(({ name }) => name);
  test.each(names)('%s', async (workload) => {
    const { schedule } = await simulate({ workload, nemesis: 'all', timeLimit: '6s', rate: 50, seed: 4 });
    const whole = {
      ...schedule!,
      request: { ...schedule!.request, concurrency: `${plan(schedule!.request).concurrency}` },
    };
    for (const { size, without } of stages[0]!.passes) {
      const all = size(whole);
      const less = without(whole, Math.floor(all / 3), Math.ceil(all / 3));
      if (less === undefined) continue;
      const { verdict } = await simulatedRun(less.request, { schedule: less });
      expect(verdict.findings.filter(({ verdict }) => verdict === 'violation')).toEqual([]);
    }
  });
});

test('operations of the progress test use separate keys', () => {
  const context = { nowNs: 0, free: [0, 1], workers: 2, processOf: () => 0, random: () => 0.5 };
  // Ids and ledger transactions have no key, and all clients share a node's balance. Watchers outlast the load,
  // so its keys stay, and its values differ.
  const keyless = ['unique-ids', 'ledger', 'snapshot', 'watch', 'requests'];
  for (const { name, load, finalIsLoad } of workloads.filter(({ name }) => !keyless.includes(name))) {
    const keys = [load(undefined, ['n1', 'n2']), load('m', ['n1', 'n2'])].map((generator) => {
      const next = generator.next(context);
      return next.kind === 'operation' ? keysOf(next.operation) : [];
    });
    expect(keys[0], name).not.toEqual([]);
    if (!finalIsLoad) expect(keys[1], name).not.toEqual(keys[0]);
  }
});

describe('a planted bug shrinks to a story of a few lines', () => {
  const bugs = [
    ['leader-local-read', '5s'],
    ['ack-before-fsync', '5s'],
    ['no-dedup-on-retry', '5s'],
    ['lease-without-fencing', '20s'],
    ['lease-wall-clock', '15s'],
  ] as const;
  nightlyFor('no-dedup-on-retry', 'lease-without-fencing', 'lease-wall-clock').each(bugs)(
    '%s, from a run of %s',
    async (name, timeLimit) => {
      const bug = systems['raft-kv']!.bugs.find((bug) => bug.name === name)!;
      const request = { ...requestForBug('raft-kv', bug, 'simulated'), timeLimit, seed: 1 };
      const failure = (await shrinkFailure(request, limits))!;
      expect(failure.from.operations).toBeGreaterThan(1000);
      expect(failure.to.actions).toBeLessThanOrEqual(4);
      expect(failure.to.operations).toBeLessThanOrEqual(10);
      const { schedule } = failure;
      const histories = new Set<string>();
      for (let time = 0; time < 3; time++) {
        const { verdict, history } = await simulatedRun(schedule.request, { schedule });
        expect(verdict.verdict).toBe('violation');
        histories.add(history);
      }
      expect(histories.size).toBe(1);
      const correct = { ...schedule, request: { ...schedule.request, bugs: [] } };
      const { verdict } = await simulatedRun(correct.request, { schedule: correct });
      expect(verdict.verdict).not.toBe('violation');
    },
  );
});

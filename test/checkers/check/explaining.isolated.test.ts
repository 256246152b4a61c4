import { describe, expect, test, vi } from 'vitest';
import { check } from '../../../checkers/check.ts';
import { Decider } from '../../../checkers/linearizability/explain/decider.ts';
import { Limits } from '../../../checkers/linearizability/limits.ts';
import { conclude, startCheck } from '../../../checkers/linearizability/linearizability.ts';
import type { LinearizabilityOptions } from '../../../checkers/linearizability/options.ts';
import { atOnce, decideAll } from '../../../checkers/linearizability/turns.ts';
import type { AnyModel } from '../../../checkers/models/model.ts';
import { models } from '../../../checkers/models/models.ts';
import { generatedHistory, type Workload } from '../../bench/checkers/generator.ts';
import { record } from '../linearizability/recording.ts';
import maxRegister from '../user-model/max-register.ts';

/** The search decides this quickly, but the explanation uses its whole budget because the history hardly shrinks. */
const exchanges: Workload = {
  name: 'cas over 5 values',
  object: 'cell',
  model: 'cas-register',
  values: 5,
  mix: { read: 0.5, write: 0.25, cas: 0.25 },
  operations: 20_000,
  processes: 5,
  lieAt: 0.95,
  lies: 100,
};

const model = models.get(exchanges.model)!;
const history = generatedHistory(exchanges, 1);

/** Decides the history and returns the generator that explains it. */
function explaining(options: LinearizabilityOptions) {
  const begun = startCheck(model, history, options);
  if ('why' in begun) throw new Error(begun.why);
  expect(atOnce(decideAll(begun.attempts, begun.shared))).toBeUndefined();
  return conclude(begun);
}

const briefViolation = {
  verdict: { kind: 'violation', why: expect.stringMatching(/^not linearizable: /) },
  perKey: [{ kind: 'violation', explanation: { shrunk: undefined, paragraph: expect.stringMatching(/./) } }],
};

describe('the explanation', () => {
  test('searches for at most one slice per step', () => {
    const spend = vi.spyOn(Limits.prototype, 'spend');
    const work = explaining({ stepLimit: 100_000 });
    const slices: number[] = [];
    for (let done: boolean | undefined = false; done !== true; ) {
      spend.mockClear();
      done = work.next().done;
      slices.push(spend.mock.calls.length);
    }
    spend.mockRestore();
    expect(Math.max(...slices)).toBe(1);
    expect(slices.reduce((sum, count) => sum + count)).toBeGreaterThan(100);
  });

  test.each([0, 1, 10, 100, 200])('ends with a brief result one step after it is cancelled at step %d', (done) => {
    let cancelled = false;
    const work = explaining({ cancelled: () => cancelled });
    for (let step = 0; step < done; step++) expect(work.next()).toEqual({ done: false, value: undefined });
    cancelled = true;
    let last = work.next();
    if (last.done !== true) last = work.next();
    expect(last).toMatchObject({ done: true, value: briefViolation });
  });

  test('is skipped if there is not enough memory', () => {
    let used = 0;
    const work = explaining({ memoryLimitBytes: 2 ** 30, memoryUsed: () => used });
    used = 1.1 * 2 ** 30;
    expect(atOnce(work)).toMatchObject(briefViolation);
  });

  test('triggers garbage collection when most of the memory is in use', () => {
    let used = 0;
    let collected = 0;
    const memoryUsed = (collectFirst?: boolean) => {
      if (collectFirst === true) collected++;
      return used;
    };
    const work = explaining({ memoryLimitBytes: 2 ** 30, memoryUsed });
    used = 0.8 * 2 ** 30;
    const before = collected;
    for (let step = 0; step < 20; step++) work.next();
    expect(collected).toBeGreaterThan(before);
  });

  test.each([
    ['time', { timeLimitMs: 60_000 }],
    ['memory', { memoryLimitBytes: 2 ** 30 }],
  ])('ends with a brief result within a few steps once there is no %s left', (_, limit) => {
    let at = 0;
    let used = 0;
    const work = explaining({ ...limit, now: () => at, memoryUsed: () => used });
    for (let step = 0; step < 100; step++) expect(work.next().done).toBe(false);
    at = 60_000;
    used = 2 ** 31;
    let steps = 1;
    let last = work.next();
    for (; last.done !== true; last = work.next()) steps++;
    expect(last.value).toMatchObject(briefViolation);
    expect(steps).toBeLessThan(5);
  });

  test('keeps the violation if it hangs', async () => {
    const model = maxRegister as unknown as AnyModel;
    const why = () => {
      for (;;);
    };
    const endless: AnyModel = {
      ...model,
      step(state, input, seen) {
        const step = model.step(state, input, seen);
        return step.legal ? step : { legal: false, why };
      },
    };
    const raised = { f: 'raise', input: 3, outcome: 'ok', invokedAt: 0, returnedAt: 1 } as const;
    const read = { f: 'read', output: 1, outcome: 'ok', invokedAt: 2, returnedAt: 3 } as const;
    const { verdict } = await check(endless, record([raised, read]), { timeLimitMs: 300 });
    expect(verdict).toMatchObject({ kind: 'violation', operations: [0, 2] });
  });

  test('yields to the event loop, and stops when the signal is aborted', async () => {
    const controller = new AbortController();
    const { refutation } = Decider.prototype;
    const judging = vi.spyOn(Decider.prototype, 'refutation').mockImplementation(function (this: Decider, question) {
      setImmediate(() => controller.abort());
      return refutation.call(this, question);
    });
    const result = await check(model, history, { signal: controller.signal, workers: 0 });
    judging.mockRestore();
    expect(controller.signal.aborted).toBe(true);
    expect(result).toMatchObject(briefViolation);
  });
});

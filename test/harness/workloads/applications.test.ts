import { expect, test } from 'vitest';
import { readHistory } from '../../../checkers/history/format.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import type { ClientResult } from '../../../harness/client/client.ts';
import { drive } from '../../../harness/run/clients/workers.ts';
import { Recorder } from '../../../harness/run/recording/recorder.ts';
import { randomFrom } from '../../../harness/support/random.ts';
import { nsPerSecond } from '../../../harness/support/time.ts';
import { builtInWorkload } from '../../../harness/workloads/built-in-workload.ts';
import { workloadNamed } from '../../../harness/workloads/catalogue.ts';
import { fitToSystem } from '../../../harness/workloads/fit-to-system.ts';
import { list, stagger, until } from '../../../harness/workloads/generator/combinators.ts';
import type { ClientOperation, Generator } from '../../../harness/workloads/generator/generator.ts';
import type { Workload } from '../../../harness/workloads/workload.ts';
import { parseWorkload } from '../../../harness/workloads/workload-file.ts';
import type { JobGuarantees } from '../../../system-under-test/contract/jobs.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { unlimited } from '../../checkers/properties/check-helpers.ts';
import { VirtualTime } from '../../support/virtual-time.ts';

type Respond = (operation: ClientOperation, nowMs: number) => { value?: Value; result?: Value } | 'timeout';

/** Runs three virtual seconds of load and the final phase. Like `faultline check`, it checks only the history. */
async function perform(workload: Workload, respond: Respond) {
  const time = new VirtualTime();
  const lines: string[] = [];
  const keys = new Set<Value>();
  const recorder = new Recorder(time, { append: (line) => lines.push(line) }, ({ key }) => keys.add(key!));
  const processes = [0, 1, 2, 3];
  const run = (generator: Generator) =>
    time.run(
      drive({
        generator,
        time,
        processes,
        workers: processes.length,
        random: randomFrom(1, 'load'),
        signal: new AbortController().signal,
        async perform(_, process, operation) {
          recorder.invoke(process, operation);
          await new Promise<void>((resolve) => time.after(5, resolve));
          const seen = respond(operation, time.nowNs() / 1e6);
          const result: ClientResult =
            seen === 'timeout' ? { type: 'info', error: seen, node: 'n1' } : { type: 'ok', node: 'n1', ...seen };
          recorder.complete(process, operation, result);
          return result;
        },
      }),
    );
  await run(until(3 * nsPerSecond, stagger(500, workload.load())));
  recorder.phase = 'final';
  await run(workload.final(['n1'], [...keys]));
  const read = readHistory(lines.join('\n'), { format: 'jsonl' });
  if (read.kind !== 'history') throw new Error(JSON.stringify(read.problems));
  const { history } = read;
  return { history, verdict: workloadNamed(workload.name).checkers()[0]!.check(history, unlimited).verdict };
}

const jobQueueWith = (jobs: JobGuarantees, workload = workloadNamed('job-queue')): Workload =>
  fitToSystem(
    { operations: { 'job-submit': 0, 'job-status': 0 }, guarantees: { jobs } } as unknown as System,
    workload,
  );

test.each<[jobs: unknown, message: string]>([
  ['exactly-once', 'jobs: expected an object'],
  [{ effect: 'exactly-once' }, "jobs: expected one of effects, mayRerun, mayOverlap, within, got 'effect'"],
  [{ within: 10 }, 'jobs.within: expected a duration in ms, s, m or h, as in 500ms, 10s or 2m, got 10'],
  [{ effects: 'once' }, 'jobs.effects: expected one of at-least-once, at-most-once, exactly-once, got "once"'],
  [{ mayRerun: 'false' }, 'jobs.mayRerun: expected one of true, false, got "false"'],
])('rejects the job guarantees %j', (jobs, message) => {
  expect(() => jobQueueWith(jobs as JobGuarantees)).toThrow(message);
});

/** Every job finishes at once with one effect, except j3. */
const queueWith =
  (status: (nowMs: number) => Value): Respond =>
  ({ f, key }, nowMs) =>
    f === 'job-submit' ? {} : { value: key === 'j3' ? status(nowMs) : { finished: true, effects: 1 } };

test.each([
  ['at-least-once', 2, 'pass'],
  ['at-least-once', 0, 'violation'],
  ['at-most-once', 2, 'violation'],
  ['at-most-once', 0, 'pass'],
  ['exactly-once', 2, 'violation'],
  ['exactly-once', 0, 'violation'],
] as const)(
  'job-queue: %s and a job that finishes during the final reads with %i effects: %s',
  async (declared, effects, kind) => {
    const queue = queueWith((nowMs) =>
      nowMs < 15_000 ? { finished: false, effects: 0 } : { finished: true, effects },
    );
    expect((await perform(jobQueueWith({ effects: declared }), queue)).verdict.kind).toBe(kind);
  },
);

test('job-queue: a job that does not finish is named, and the run is undecided', async () => {
  const stuck = queueWith(() => ({ finished: false, effects: 0 }));
  const { verdict } = await perform(jobQueueWith({}), stuck);
  expect(verdict).toMatchObject({
    kind: 'undecided',
    why: expect.stringMatching(/^job j3 was accepted, but had not .* jobs\.within$/),
  });
});

const finishingAt = (atMs: number): Respond =>
  queueWith((nowMs) => (nowMs < atMs ? { finished: false, effects: 0 } : { finished: true, effects: 1 }));

test.each([
  ['5s', 7000, 'pass'],
  ['5s', 9000, 'violation'],
  ['500ms', 4500, 'violation'],
  ['1m', 50_000, 'pass'],
  ['1m', Number.POSITIVE_INFINITY, 'violation'],
])(
  'job-queue: a deadline of %s after a load of 3 s, and a job that finishes at %d ms: %s',
  async (within, atMs, kind) => {
    expect((await perform(jobQueueWith({ within }), finishingAt(atMs))).verdict.kind).toBe(kind);
  },
);

test.each([
  [Number.POSITIVE_INFINITY, 'does not prove a missed deadline'],
  [9000, 'no read shows whether it did so by its deadline'],
])('job-queue: reads that fail from before the deadline until %d ms prove nothing', async (untilMs, why) => {
  const queue = finishingAt(8500);
  const { verdict } = await perform(jobQueueWith({ within: '5s' }), (operation, nowMs) =>
    nowMs > 7000 && nowMs < untilMs ? 'timeout' : queue(operation, nowMs),
  );
  expect(verdict).toMatchObject({ kind: 'undecided', why: expect.stringContaining(why) });
});

test('job-queue: a copy of the workload waits for the deadline too, unless it has its own final operations', async () => {
  const copy = (fields: object): Workload =>
    jobQueueWith({ within: '30s' }, parseWorkload({ ...builtInWorkload('job-queue'), ...fields }, 'it'));
  const stuck = finishingAt(Number.POSITIVE_INFINITY);
  expect((await perform(copy({}), stuck)).verdict.kind).toBe('violation');
  expect((await perform(copy({ final: () => list([]) }), stuck)).verdict.kind).toBe('undecided');
});

test('job-queue: a guarantee about executions cannot pass without them', async () => {
  const silent = queueWith(() => ({ finished: true, effects: 1 }));
  const { verdict } = await perform(jobQueueWith({ mayOverlap: false }), silent);
  expect(verdict).toMatchObject({ kind: 'undecided', why: expect.stringContaining('has no "executions"') });
});

test('idempotency: keys are repeated concurrently, after a timeout, while in progress and after a reply', async () => {
  const seen = new Map<Value, number>();
  const { history, verdict } = await perform(workloadNamed('idempotency'), ({ f, key }) => {
    if (f === 'idempotent-effects') return { value: seen.has(key!) ? [key!] : [] };
    const count = seen.get(key!) ?? 0;
    seen.set(key!, count + 1);
    return count === 0 ? 'timeout' : { result: count === 1 ? { inProgress: true } : { reply: key! } };
  });
  expect(verdict.kind).toBe('pass');
  expect([...seen.values()].slice(0, 20)).toEqual(Array(20).fill(4));
  const starts = Array.from({ length: history.length }, (_, op) => `${history.key[op]} ${history.invokedNs[op]}`);
  expect(new Set(starts).size).toBeLessThan(starts.length);
});

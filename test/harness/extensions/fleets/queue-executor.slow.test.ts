import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { offeredCode } from '../../../../harness/extensions/fleets/admission.ts';
import { type Connection, connect } from '../../../../harness/extensions/fleets/connection.ts';
import { beat } from '../../../../harness/extensions/fleets/heartbeats.ts';
import { installCommand } from '../../../../harness/extensions/fleets/packages.ts';
import { type Perform, Performer } from '../../../../harness/extensions/fleets/performer.ts';
import { type Outcome, processName } from '../../../../harness/extensions/fleets/protocol.ts';
import { openQueue } from '../../../../harness/extensions/fleets/queue-executor.ts';
import { Slots } from '../../../../harness/extensions/fleets/slots.ts';
import { QueueWorker } from '../../../../harness/extensions/fleets/worker.ts';
import type { SeedReport, SeedResult } from '../../../../harness/extensions/simulation/seeds/one-run.ts';
import type { SeedUnit } from '../../../../harness/extensions/simulation/seeds/seed-kind.ts';
import { NoResult, type WorkUnit } from '../../../../harness/run/jobs/job.ts';
import type { RunUnit } from '../../../../harness/run/jobs/run-unit.ts';
import { defaults } from '../../../../harness/run/plan.ts';
import type { RunSummary } from '../../../../harness/store/run-summary.ts';
import { EnvironmentError, UsageError } from '../../../../harness/support/errors.ts';
import { temporaryStore } from '../../../support/command-line.ts';
import { QueueServer, serverProgram, until } from '../../../support/queue-server.ts';

const seedUnit = (seed: number): SeedUnit => ({
  kind: 'seed',
  request: { ...defaults, workload: 'register', environment: 'simulated', seed, bugs: [], options: {} },
});
const runUnit: RunUnit = { kind: 'run', request: seedUnit(1).request, place: 0 };
const passed = ({ request: { seed } }: WorkUnit): Outcome => ({
  kind: 'value',
  of: 'seed',
  result: { report: { seed, verdict: 'pass', hash: 'h' } as SeedReport },
});
const never: Perform = (_unit, _limit, stop) =>
  new Promise((_, reject) => stop.addEventListener('abort', () => reject(stop.reason)));

describe.skipIf(serverProgram === undefined)('a queue', () => {
  const store = temporaryStore();
  const lines: string[] = [];
  const notify = (line: string): void => void lines.push(line);
  let server: QueueServer;
  let url: string;
  let own: Connection;

  beforeAll(async () => {
    server = await QueueServer.start('--requirepass', 's3cret', '--maxmemory-policy', 'allkeys-lru');
    url = server.url.replace('//', '//:s3cret@');
    own = await connect(url, () => undefined);
  });
  beforeEach(async () => {
    lines.length = 0;
    await own.redis.flushall();
  });
  afterAll(async () => {
    own.redis.disconnect();
    await server[Symbol.asyncDispose]();
    store.remove();
  });

  const jobKeys = () => own.redis.keys('faultline:*:test.??????????????????????');

  async function submitter(jobTimeoutMs?: number) {
    const interrupt = new AbortController();
    const { signal } = interrupt;
    const executor = await openQueue<WorkUnit, unknown>({
      url,
      submission: 'test',
      store: store.path,
      jobTimeoutMs,
      signal,
      notify,
    });
    const close = async () => executor[Symbol.asyncDispose]();
    onTestFinished(close);
    const simulate = (seed: number) => executor.run(seedUnit(seed), signal) as Promise<SeedResult>;
    return { executor, interrupt, signal, close, simulate };
  }

  async function worker(perform: Perform, lockMs = 60_000): Promise<() => Promise<void>> {
    const connection = await connect(url, notify);
    const abort = new AbortController();
    const serving = new QueueWorker(connection, { slots: 1, lockMs, perform, signal: abort.signal, notify }).serve();
    const stop = (): Promise<void> => {
      abort.abort('stopped by SIGTERM');
      return serving.finally(() => connection.redis.disconnect());
    };
    onTestFinished(stop);
    return stop;
  }

  test('retries a failed attempt, gives up after three, and keeps the class of an error', async () => {
    const attempts: number[] = [];
    await worker(async (unit) => {
      const { seed } = unit.request;
      attempts.push(seed);
      if (seed === 2 || attempts.length === 1) throw new Error('disk full');
      return seed === 1 ? passed(unit) : { kind: 'error', error: seed === 3 ? 'usage' : 'environment', message: 'no' };
    });
    const { executor, simulate, close } = await submitter();
    expect((await simulate(1)).report.seed).toBe(1);
    await expect(simulate(2)).rejects.toThrow(NoResult);
    await expect(simulate(3)).rejects.toThrow(UsageError);
    await expect(simulate(4)).rejects.toThrow(EnvironmentError);
    expect(attempts).toEqual([1, 1, 2, 2, 2, 3, 4]);
    const failure = (seed: number, isFinal: boolean) => ({
      unit: `seed ${seed}`,
      worker: processName(),
      why: 'disk full',
      isFinal,
    });
    expect(executor.machineFailures).toEqual([
      failure(1, false),
      failure(2, false),
      failure(2, false),
      failure(2, true),
    ]);
    await close();
    expect(await jobKeys()).toEqual([]);
  });

  test('adds the jobs again after the server lost them', async () => {
    const { simulate } = await submitter();
    const results = Promise.all([1, 2, 3].map(simulate));
    await until(() => lines.some((line) => line.startsWith('waiting for workers')));
    await server.restart({ losesData: true });
    await worker(async (unit) => passed(unit));
    expect((await results).map(({ report }) => report.seed)).toEqual([1, 2, 3]);
  });

  test.for([
    ['SIGINT', 0],
    ['SIGTERM', 2],
  ] as const)('%s leaves %d of 2 waiting jobs', async ([name, left]) => {
    const { simulate, interrupt, close } = await submitter();
    const results = Promise.allSettled([1, 2].map(simulate));
    await until(async () => (await jobKeys()).length === 2);
    interrupt.abort(`stopped by ${name}`);
    expect(await results).toMatchObject([{ status: 'rejected' }, { status: 'rejected' }]);
    await close();
    expect(await jobKeys()).toHaveLength(left);
  });

  test('withdraw removes the waiting jobs', async () => {
    const { executor, simulate } = await submitter();
    const result = simulate(1);
    await until(async () => (await jobKeys()).length === 1);
    void executor.withdraw();
    await expect(result).rejects.toThrow(NoResult);
    await until(async () => (await jobKeys()).length === 0);
  });

  test('a stopped worker hands its job back, which is no failure', async () => {
    const perform = vi.fn(never);
    const stop = await worker(perform);
    const { executor, simulate } = await submitter();
    const result = simulate(1);
    await until(() => perform.mock.calls.length > 0);
    await stop();
    await worker(async (unit) => passed(unit));
    await result;
    expect(executor.machineFailures).toEqual([]);
  });

  test('keeps the violation of an attempt that lost its lock', async () => {
    const summary = { verdict: 'violation', why: 'stale read' } as RunSummary;
    await worker(async () => {
      await own.redis.del(`${(await jobKeys())[0]}:lock`);
      const result = { startedAt: new Date(0).toISOString(), wallMs: 1, result: { kind: 'summary', summary } } as const;
      return { kind: 'run', run: { result } };
    });
    const { executor, signal } = await submitter();
    expect(await executor.run(runUnit, signal)).toMatchObject({ result: { summary } });
  });

  test('ends a seed and a run at the time limit', async () => {
    await using performer = new Performer(1, notify);
    const { signal } = new AbortController();
    const request = { ...runUnit.request, timeLimit: '1h' };
    await expect(performer.perform({ kind: 'seed', request }, 1, signal)).rejects.toMatch('time limit of 0.001 s');
    const run = performer.perform({ ...runUnit, request }, 100, signal).catch((why) => ({ why }));
    expect(await run).toMatchObject({ why: expect.stringContaining('time limit of 0.1 s') });
  });

  test('worker and submitter report different versions once, with both of them', async () => {
    const ours = offeredCode()[0]!;
    const other = 'faultline 0.0.1';
    const refusals = () => lines.filter((line) => line.includes('refus'));
    const { executor, simulate } = await submitter();
    simulate(1).catch(() => undefined);
    await until(async () => {
      await beat(own.redis, 'workers', 'w', { name: 'old:1', codes: [other], slots: 8, busy: 0, finished: 0 });
      return refusals().length > 0;
    });
    const refusal = `the jobs need ${ours}, but the worker has ${other}`;
    expect(executor).toMatchObject({ slots: 1, workers: [{ name: 'old:1', refusal }] });
    await worker(never);
    await until(async () => {
      await beat(own.redis, 'submitters', 's', { name: 'old:2', codes: [other] });
      return refusals().length > 1;
    });
    expect(refusals()).toEqual([
      `worker old:1 refuses the work: ${refusal}`,
      `refusing the work of old:2: the jobs need ${other}, but the worker has ${offeredCode().at(-1)}`,
    ]);
  });

  test('hides the password from messages and child processes, and warns of eviction', async () => {
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv('FAULTLINE_QUEUE', url);
    vi.stubEnv('REDIS_URL', url);
    await submitter();
    expect([process.env.FAULTLINE_QUEUE, process.env.REDIS_URL]).toEqual([server.url, server.url]);
    expect(lines).toEqual([
      `warning: ${server.url} may drop jobs: expected maxmemory-policy noeviction, found allkeys-lru`,
    ]);
  });

  test.for([
    ['a wrong password', () => url.replace('s3cret', 's3cret2'), EnvironmentError, 'WRONGPASS'],
    ['no password', () => server.url, EnvironmentError, 'NOAUTH'],
    ['another scheme', () => url.replace('redis:', 'http:'), UsageError, 'expected redis://'],
    ['an unescaped password', () => url.replace('s3cret', 's3cret/'), UsageError, 'percent-encode'],
  ] as const)('fails at the start for %s', async ([, urlOf, kind, part]) => {
    const error = await connect(urlOf(), notify).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(kind);
    expect(error.message).toContain(part);
    expect(error.message).not.toContain('s3cret');
  });
});

test('a worker holds spare seeds, but only the runs that fit into memory', () => {
  const slots = new Slots(3, () => 2);
  expect([1, 2, 3].map(() => slots.acquire(runUnit) !== undefined)).toEqual([true, true, false]);
  expect(slots.room).toBe(0);
  slots.release(runUnit);
  slots.release(runUnit);
  for (const seed of [1, 2, 3, 4]) void slots.acquire(seedUnit(seed));
  expect(slots).toMatchObject({ busy: 3, room: 2 });
});

test('the install command names the tested versions', () => {
  const { devDependencies } = JSON.parse(readFileSync('package.json', 'utf8'));
  expect(installCommand).toContain(`bullmq@${devDependencies.bullmq} ioredis@${devDependencies.ioredis}`);
});

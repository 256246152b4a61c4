/** One attempt finds a violation, and every other attempt passes. */
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { dispatchJobs } from '../../../../harness/campaign/execution/dispatch.ts';
import { type FinishedRun, outcomeOf } from '../../../../harness/campaign/execution/finished-run.ts';
import { sendAll } from '../../../../harness/extensions/fleets/commands.ts';
import { connect } from '../../../../harness/extensions/fleets/connection.ts';
import { packRun } from '../../../../harness/extensions/fleets/evidence.ts';
import type { Perform } from '../../../../harness/extensions/fleets/performer.ts';
import { type Outcome, violationsKeyOf } from '../../../../harness/extensions/fleets/protocol.ts';
import { openQueue, type QueueOptions } from '../../../../harness/extensions/fleets/queue-executor.ts';
import { QueueWorker } from '../../../../harness/extensions/fleets/worker.ts';
import type { SeedReport } from '../../../../harness/extensions/simulation/seeds/one-run.ts';
import type { SeedExecutor } from '../../../../harness/extensions/simulation/seeds/seed-kind.ts';
import { simulateSeeds } from '../../../../harness/extensions/simulation/seeds/seeds.ts';
import { keyOf } from '../../../../harness/run/jobs/job.ts';
import type { RunUnit } from '../../../../harness/run/jobs/run-unit.ts';
import { defaults, plan } from '../../../../harness/run/plan.ts';
import { runAndStore } from '../../../../harness/run/stored-run.ts';
import { summarise } from '../../../../harness/store/run-summary.ts';
import { EnvironmentError } from '../../../../harness/support/errors.ts';
import { temporaryStore } from '../../../support/command-line.ts';
import { freePort, QueueServer, serverProgram, until } from '../../../support/queue-server.ts';

const request = {
  ...defaults,
  workload: 'register',
  environment: 'simulated',
  nodes: 3,
  rate: 30,
  timeLimit: '2s',
  seed: 1,
  bugs: [],
  options: {},
};
const unit: RunUnit = { kind: 'run', request: plan(request).request, place: 0 };
const scratch = temporaryStore();
const runs = {} as Record<'pass' | 'violation', Outcome>;

beforeAll(async () => {
  const { signal } = new AbortController();
  const summary = summarise(await runAndStore({ plan: plan(request), store: scratch.path, signal, quiet: true }));
  for (const verdict of ['pass', 'violation'] as const) {
    const result = { kind: 'summary', summary: { ...summary, verdict } } as const;
    const run = await packRun({ startedAt: new Date(0).toISOString(), wallMs: 1, result }, scratch.path);
    // The two attempts are different runs.
    runs[verdict] = { kind: 'run', run: verdict === 'pass' ? { result: run.result } : run };
  }
});
afterAll(scratch.remove);

async function startFleet() {
  const server = await QueueServer.start();
  const store = temporaryStore();
  const lines: string[] = [];
  const notify = (line: string): void => void lines.push(line);
  const { redis } = await connect(server.url, () => undefined);
  const stops: (() => PromiseLike<void>)[] = [];
  const found = Promise.withResolvers<void>();
  let attempts = 0;
  const perform: Perform = async ({ kind, request: { seed } }) => {
    const verdict = attempts++ === 0 ? await found.promise.then(() => 'violation' as const) : 'pass';
    return kind === 'run'
      ? runs[verdict]
      : { kind: 'value', of: 'seed', result: { report: { seed, verdict, hash: 'h' } as SeedReport } };
  };
  const kept = (): string | undefined => /the evidence is in (.*)/.exec(lines.join('\n'))?.[1];
  const said = (text: string) => until(() => lines.some((line) => line.includes(text)));
  return {
    server,
    redis,
    lines,
    said,
    kept,
    store: store.path,
    find: found.resolve,
    started: () => until(() => attempts > 0),
    /** As if the worker had been paused for longer than its lock lasts. */
    async loseLock(): Promise<void> {
      await until(async () => {
        for (const key of await redis.keys('faultline:*:lock')) if (attempts === 1) await redis.del(key);
        return attempts > 1;
      }, 100);
    },
    async worker(): Promise<() => Promise<void>> {
      const connection = await connect(server.url, notify);
      const abort = new AbortController();
      const options = { slots: 2, lockMs: 1000, perform, signal: abort.signal, notify };
      const serving = new QueueWorker(connection, options).serve().finally(() => connection.redis.disconnect());
      const stop = (): Promise<void> => {
        abort.abort('stopped by SIGTERM');
        return serving;
      };
      stops.push(stop);
      return stop;
    },
    async submitter(more: Partial<QueueOptions> = {}) {
      const interrupt = new AbortController();
      const { signal } = interrupt;
      const options = { url: server.url, submission: 'test', store: store.path, jobTimeoutMs: undefined };
      const executor = await openQueue({ ...options, signal, notify, ...more });
      stops.push(() => executor[Symbol.asyncDispose]());
      const verdicts: string[] = [];
      const onEnd = (run: FinishedRun): void => void verdicts.push(outcomeOf(run).verdict);
      const campaign = () => dispatchJobs([plan(request)], { executor, signal, onStart: () => undefined, onEnd });
      return { executor, interrupt, signal, verdicts, campaign };
    },
    async [Symbol.asyncDispose](): Promise<void> {
      found.resolve();
      await Promise.all(stops.map((stop) => stop()));
      redis.disconnect();
      await server[Symbol.asyncDispose]();
      store.remove();
      if (kept() !== undefined) rmSync(dirname(dirname(kept()!)), { recursive: true, force: true });
    },
  };
}

const hasHistory = (run: string | undefined): boolean => existsSync(join(run!, 'history.jsonl'));
const violation = { result: { summary: { verdict: 'violation' } } };

describe.skipIf(serverProgram === undefined)('a violation', () => {
  test('replaces the pass of the last run, and the worker deletes its copy only then', async () => {
    await using fleet = await startFleet();
    await fleet.worker();
    const { campaign, verdicts } = await fleet.submitter();
    const ended = campaign();
    await fleet.loseLock();
    await fleet.said('whose attempts may still find a violation');
    fleet.find();
    const [run, ...others] = await ended;
    expect([run, others, verdicts]).toMatchObject([violation, [], ['pass', 'violation']]);
    expect(hasHistory(outcomeOf(run!).directory!)).toBe(true);
    expect(hasHistory(fleet.kept())).toBe(false);
  });

  test('replaces the pass of a seed', async () => {
    await using fleet = await startFleet();
    await fleet.worker();
    const { executor, signal } = await fleet.submitter();
    const onReport = (): void => fleet.find();
    const reports = simulateSeeds({
      executor: executor as unknown as SeedExecutor,
      signal,
      requestOf: () => request,
      from: 1,
      to: 1,
      stopAfter: 1,
      onReport,
    });
    await fleet.loseLock();
    expect(await reports).toMatchObject([{ verdict: 'violation' }]);
  });

  test('passes through a full server, and both sides report where its evidence is', async () => {
    await using fleet = await startFleet();
    await fleet.worker();
    const ended = (await fleet.submitter()).campaign();
    await fleet.started();
    await fleet.redis.config('SET', 'maxmemory', 1);
    fleet.find();
    expect(await ended).toMatchObject([violation]);
    expect(hasHistory(fleet.kept())).toBe(true);
    expect(fleet.lines).toContainEqual(expect.stringContaining(`it is in ${fleet.kept()} on that machine`));
    expect(fleet.lines).toContainEqual(expect.stringContaining('was delivered without its evidence'));
  });

  test('counts although the store cannot take its evidence', async () => {
    await using fleet = await startFleet();
    writeFileSync(join(fleet.store, 'raft-kv-register-none'), '');
    fleet.find();
    await fleet.worker();
    expect(await (await fleet.submitter()).campaign()).toMatchObject([violation]);
    expect(hasHistory(fleet.kept())).toBe(true);
  });

  test('is sent again after the server lost it while the submitter was away', async () => {
    await using fleet = await startFleet();
    await fleet.worker();
    const first = await fleet.submitter();
    void first.executor.run(unit, first.signal);
    await fleet.started();
    first.interrupt.abort('stopped by SIGTERM');
    await first.executor[Symbol.asyncDispose]();
    fleet.find();
    await until(async () => (await fleet.redis.hlen(violationsKeyOf('test'))) === 1);
    await fleet.redis.flushall();
    expect(await (await fleet.submitter()).campaign()).toMatchObject([violation]);
  });

  test('that arrived late is reported again after --resume, until the command ends', async () => {
    await using fleet = await startFleet();
    await fleet.worker();
    const first = await fleet.submitter();
    // Another executor may add fields, which change the job's id.
    const ended = first.executor.run({ ...unit, campaign: 'c' } as RunUnit, first.signal).then(() => fleet.find());
    await Promise.all([fleet.loseLock(), ended, fleet.said('after it had lost its job')]);
    first.interrupt.abort('stopped by SIGINT');
    await first.executor[Symbol.asyncDispose]();
    const { executor } = await fleet.submitter();
    expect([...(await executor.withdraw()).violations]).toMatchObject([[keyOf(unit), violation]]);
    await executor[Symbol.asyncDispose]();
    expect(readdirSync(fleet.store)).not.toContain('.resume');
  });

  test('that cannot be delivered stays on the worker, and the submitter does not pass', async () => {
    await using fleet = await startFleet();
    const stop = await fleet.worker();
    const { executor, signal } = await fleet.submitter({ outageLimitMs: 3000 });
    await Promise.all([executor.run(unit, signal), fleet.loseLock()]);
    // Without replicas, this refuses every write.
    await fleet.redis.config('SET', 'min-replicas-to-write', 1);
    fleet.find();
    const [{ doubt }] = await Promise.all([executor.withdraw(), stop()]);
    expect(doubt).toContain(`cannot use ${fleet.server.url}`);
    expect(fleet.lines).toContainEqual(expect.stringMatching(/was not confirmed: .*; the evidence is in /));
    expect(hasHistory(fleet.kept())).toBe(true);
  });

  test('that is malformed prevents a pass', async () => {
    await using fleet = await startFleet();
    await fleet.redis.hset(violationsKeyOf('test'), 'id', '{');
    expect((await (await fleet.submitter()).executor.withdraw()).doubt).toContain('is malformed');
  });
});

describe.skipIf(serverProgram === undefined)('a server', () => {
  test('that stays full fails the command, and every command of a pipeline reports its refusal', async () => {
    await using fleet = await startFleet();
    await fleet.redis.config('SET', 'maxmemory', 1);
    const { campaign, executor } = await fleet.submitter({ outageLimitMs: 1000 });
    expect(await campaign()).toMatchObject([{ result: { kind: 'error', why: expect.stringContaining('is full') } }]);
    expect(executor.machineFailures[0]).toMatchObject({ unit: '1 job', isFinal: true });
    await expect(
      sendAll(fleet.redis, [
        ['get', 'a'],
        ['set', 'a', 1],
      ]),
    ).rejects.toThrow('OOM');
  });

  test('in cluster mode is refused', async () => {
    await using server = await QueueServer.start(
      '--cluster-enabled',
      'yes',
      '--cluster-port',
      String(await freePort()),
    );
    const error = await connect(server.url, () => undefined).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(EnvironmentError);
    expect(error.message).toContain('cluster mode');
  });
});

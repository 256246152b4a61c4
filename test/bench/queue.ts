/**
 * `node test/bench/queue.ts [seeds | overhead] [small] [--seeds N] [--system NAME] [--jobs N]`.
 * `seeds` compares workers with local
 * threads, also under disruptions. `overhead` sends jobs that do nothing, to find how many cores one queue can feed.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { parseArgs } from 'node:util';
import { connect } from '../../harness/extensions/fleets/connection.ts';
import type { Perform } from '../../harness/extensions/fleets/performer.ts';
import { openQueue } from '../../harness/extensions/fleets/queue-executor.ts';
import { QueueWorker } from '../../harness/extensions/fleets/worker.ts';
import { reportOf } from '../../harness/extensions/simulation/seeds/one-run.ts';
import { swarmRequest } from '../../harness/extensions/simulation/seeds/swarm.ts';
import { type RunningCommand, start, temporaryStore } from '../support/command-line.ts';
import { checkpointed, QueueServer, serverProgram, startWorker, until } from '../support/queue-server.ts';
import { median, print } from './print.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    system: { type: 'string', default: 'raft-kv' },
    seeds: { type: 'string' },
    jobs: { type: 'string' },
    'idle-worker': { type: 'string' },
  },
});
const isSmall = positionals.includes('small');
const parts = positionals.filter((word) => word !== 'small');
const requestOf = (seed: number) => swarmRequest({ system: 'raft-kv' }, seed);
const round = (value: number, digits = 2): number => Number(value.toFixed(digits));

if (values['idle-worker'] !== undefined) await idleWorker(values['idle-worker']);
else if (serverProgram === undefined) console.log('skipped: neither redis-server nor valkey-server is installed');
else {
  if (!parts.includes('overhead')) await compareSeeds(Number(values.seeds ?? (isSmall ? 20 : 2000)));
  if (!parts.includes('seeds')) await measureOverhead(Number(values.jobs ?? (isSmall ? 10_000 : 1_000_000)));
}

async function compareSeeds(seeds: number): Promise<void> {
  await using server = await QueueServer.start();
  const store = temporaryStore();
  const args = ['simulate', '--system', values.system, '--swarm', '--seeds', `1..${seeds}`, '--json', '--no-shrink'];
  const submit = (...more: string[]) => start([...args, '--stop-after', `${seeds}`, '--store', store.path, ...more]);
  const queue = ['--queue', server.url];
  const rows: Record<string, string | number>[] = [];
  let local: { digest: string; seconds: number } | undefined;

  async function measure(setup: string, count: number, run: (workers: RunningCommand[]) => Promise<RunningCommand>) {
    const workers = await Promise.all(Array.from({ length: count }, () => startWorker(server.url)));
    try {
      const startMs = performance.now();
      const { stdout, stderr } = await (await run(workers)).ended;
      const seconds = (performance.now() - startMs) / 1000;
      if (stdout === '') throw new Error(stderr);
      const { digest, seeds: counted, machineFailures = [] } = JSON.parse(stdout);
      local ??= { digest, seconds };
      rows.push({
        setup,
        seeds: counted,
        digest: digest.slice(0, 16),
        same: digest === local.digest ? 'yes' : 'NO',
        seconds: round(seconds, 1),
        'throughput ratio': round(local.seconds / seconds),
        'machine failures': machineFailures.length,
      });
      console.error(JSON.stringify(rows.at(-1)));
    } finally {
      for (const { child } of workers) for (const name of ['SIGCONT', 'SIGTERM'] as const) child.kill(name);
      await Promise.all(workers.map(({ ended }) => ended));
    }
  }

  await measure('--jobs 2', 0, async () => submit('--jobs', '2'));
  for (const count of [1, 2, 4]) await measure(`workers: ${count}`, count, async () => submit(...queue));
  await measure('workers: 4, disrupted', 4, async (workers) => {
    const first = submit(...queue);
    const reach = (share: number) =>
      until(() => checkpointed(store.path).length >= share * seeds || first.child.exitCode !== null, 250);
    await reach(0.1);
    workers[0]!.child.kill('SIGKILL');
    await reach(0.2);
    workers[1]!.child.kill('SIGSTOP');
    await reach(0.4);
    await server.restart();
    await reach(0.6);
    first.child.kill('SIGKILL');
    await first.ended;
    return submit(...queue, '--resume');
  });
  store.remove();
  print(
    `${seeds} seeds of ${values.system} swarm; disruptions: kill -9 and SIGSTOP of a worker, restarts of server and submitter`,
    rows,
  );
}

/** Answers every job with the report of one real seed. */
async function idleWorker(url: string): Promise<void> {
  const reports = [];
  for (let seed = 1; seed <= (isSmall ? 5 : 40); seed++) reports.push(await reportOf(requestOf(seed)));
  const report = reports.at(-1)!;
  const perform: Perform = async ({ request: { seed } }) => ({
    kind: 'value',
    of: 'seed',
    result: { report: { ...report, seed } },
  });
  const connection = await connect(url, console.error);
  const abort = new AbortController();
  process.once('disconnect', () => abort.abort());
  process.send!({
    seedMs: 1000 * median(reports.map(({ wallSeconds }) => wallSeconds)),
    bytes: JSON.stringify(report).length,
  });
  const options = { slots: 32, lockMs: 20_000, perform, signal: abort.signal, notify: () => undefined };
  await new QueueWorker(connection, options).serve();
  connection.redis.disconnect();
}

async function measureOverhead(jobs: number): Promise<void> {
  await using server = await QueueServer.start();
  const worker = fork(import.meta.filename, ['--idle-worker', server.url, ...positionals]);
  const [{ seedMs, bytes }] = await once(worker, 'message');
  const { redis } = await connect(server.url, console.error);
  const serverInfo = async (...names: string[]): Promise<number> => {
    const info = await redis.info();
    return names.reduce((sum, name) => sum + Number(new RegExp(`^${name}:(.*)`, 'm').exec(info)![1]), 0);
  };
  const serverSeconds = () => serverInfo('used_cpu_sys', 'used_cpu_user');
  const { signal } = new AbortController();
  const options = { url: server.url, submission: 'bench', store: '', jobTimeoutMs: undefined, signal };
  const executor = await openQueue({ ...options, notify: console.error });
  const before = { ms: performance.now(), cpu: process.cpuUsage(), server: await serverSeconds() };
  let sent = 0;
  let finished = 0;
  await new Promise<void>((resolve, reject) => {
    const advance = (): void => {
      if (finished === jobs) resolve();
      while (sent < jobs && sent - finished < executor.capacity)
        executor.run({ kind: 'seed', request: requestOf(++sent) }, signal).then(() => {
          finished++;
          advance();
        }, reject);
    };
    advance();
  });
  await executor[Symbol.asyncDispose]();
  const seconds = (performance.now() - before.ms) / 1000;
  const { user, system } = process.cpuUsage(before.cpu);
  const submitterMs = (user + system) / 1000 / jobs;
  const serverMs = (1000 * ((await serverSeconds()) - before.server)) / jobs;
  print(`${jobs} jobs that only return a result of ${bytes} bytes; append-only file; one worker with 32 slots`, [
    {
      'jobs/s': Math.round(jobs / seconds),
      'server CPU ms/job': round(serverMs, 3),
      'submitter CPU ms/job': round(submitterMs, 3),
      'peak server MiB': Math.round((await serverInfo('used_memory_peak')) / 2 ** 20),
    },
  ]);
  const slowestMs = Math.max(serverMs, submitterMs);
  print(`Cores that one queue can feed with seeds of ${Math.round(seedMs)} ms (the median of raft-kv swarm here)`, [
    { basis: 'measured: jobs/s × seconds per seed', cores: Math.round((jobs / seconds) * (seedMs / 1000)) },
    {
      basis: `a core each for server and submitter: ms per seed / ${round(slowestMs, 3)} ms`,
      cores: Math.round(seedMs / slowestMs),
    },
  ]);
  worker.disconnect();
  await once(worker, 'exit');
  redis.disconnect();
}

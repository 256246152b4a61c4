/** faultline tests its own fleet: seeded faults of workers and the server, during a campaign with one violation. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { readCampaigns } from '../../../../harness/campaign/record/record.ts';
import { connect } from '../../../../harness/extensions/fleets/connection.ts';
import { packRun } from '../../../../harness/extensions/fleets/evidence.ts';
import { defaults, plan } from '../../../../harness/run/plan.ts';
import { runAndStore } from '../../../../harness/run/stored-run.ts';
import { summarise } from '../../../../harness/store/run-summary.ts';
import { type RunningCommand, start, temporaryStore } from '../../../support/command-line.ts';
import { nightlyOr } from '../../../support/nightly.ts';
import { QueueServer, serverProgram, until } from '../../../support/queue-server.ts';

const kinds = ['pause', 'kill', 'restart', 'full', 'restart without data'] as const;
const fault = fc.record({
  kind: fc.constantFrom(...kinds),
  afterMs: fc.integer({ min: 0, max: 800 }),
  // Longer than a lock. All pauses together are shorter than a heartbeat, after which a worker counts as dead.
  lengthMs: fc.integer({ min: 2000, max: 3000 }),
  worker: fc.nat(1),
});
const numRuns = Number(process.env.FAULTLINE_SWEEP ?? nightlyOr(2, 1));
const schedules = fc
  .sample(fc.noBias(fc.array(fault, { minLength: 3, maxLength: 4 })), { seed: 1, numRuns })
  .map((faults, index) => ({ faults, index, frequency: index % 3 === 1 ? 'certain' : 'rare' }));

const campaign = {
  workloads: 'register',
  nemeses: 'partition',
  environment: 'simulated',
  bugs: ['stale-follower-read'],
  seed: 1,
  repeat: 3,
  rate: 100,
  'time-limit': '5s',
};

const recorded = temporaryStore();

async function record(name: string, seed: number, bugs: string[]): Promise<string> {
  const { workloads: workload, nemeses: nemesis, environment, rate, 'time-limit': timeLimit } = campaign;
  const request = { ...defaults, workload, nemesis, environment, rate, timeLimit, seed, bugs, options: {} };
  const { signal } = new AbortController();
  const summary = summarise(await runAndStore({ plan: plan(request), store: recorded.path, signal, quiet: true }));
  const done = { startedAt: new Date().toISOString(), wallMs: 1, result: { kind: 'summary', summary } } as const;
  writeFileSync(join(recorded.path, `${name}.json`), JSON.stringify(await packRun(done, recorded.path)));
  return summary.verdict;
}

beforeAll(async () => {
  expect(await record('violation', 1, campaign.bugs)).toBe('violation');
  for (const seed of [1, 2, 3]) expect(await record(`pass-${seed}`, seed, [])).toBe('pass');
});
afterAll(recorded.remove);

async function execute({ faults, frequency }: (typeof schedules)[number], directory: string) {
  await using server = await QueueServer.start();
  const { redis } = await connect(server.url, () => undefined);
  const at = (name: string): string => join(directory, name);
  const claim = (): number => (existsSync(at('claim')) ? Number(readFileSync(at('claim'), 'utf8')) : 0);
  const started: RunningCommand[] = [];
  const startWorker = async (): Promise<RunningCommand> => {
    const worker = start([server.url, recorded.path, directory, frequency], {
      script: join(import.meta.dirname, 'unlucky-worker.ts'),
    });
    started.push(worker);
    await worker.said('is ready');
    return worker;
  };
  try {
    const workers = await Promise.all([startWorker(), startWorker()]);
    writeFileSync(at('runs.yaml'), JSON.stringify(campaign));
    const output = ['--json', '--store', at('store'), '--junit', at('junit.xml')];
    const submitter = start(['campaign', at('runs.yaml'), '--queue', server.url, ...output]);
    started.push(submitter);
    const isRunning = (): boolean => submitter.child.exitCode === null;
    await until(async () => !isRunning() || (await redis.keys('faultline:*:lock')).length > 0);
    const healed: Promise<unknown>[] = [];
    const injected: string[] = [];
    for (const { kind, afterMs, lengthMs, worker } of faults) {
      await sleep(afterMs);
      if (!isRunning()) break;
      const { child } = workers[worker]!;
      if (kind === 'pause') {
        child.kill('SIGSTOP');
        healed.push(sleep(lengthMs).then(() => child.kill('SIGCONT')));
      } else if (kind === 'full') {
        await redis.config('SET', 'maxmemory', 1);
        healed.push(sleep(lengthMs).then(() => redis.config('SET', 'maxmemory', 0)));
      } else if (kind === 'kill') {
        // Killing the only attempt that has the bug would leave no violation to find.
        await until(() => frequency !== 'rare' || claim() !== 0 || !isRunning());
        const victim = child.pid === claim() ? 1 - worker : worker;
        workers[victim]!.child.kill('SIGKILL');
        workers[victim] = await startWorker();
      } else await server.restart({ losesData: kind === 'restart without data' });
      injected.push(kind);
    }
    await Promise.all(healed);
    return { ...(await submitter.ended), injected };
  } finally {
    redis.disconnect();
    for (const { child } of started) child.kill('SIGKILL');
    await Promise.all(started.map(({ ended }) => ended));
  }
}

describe.skipIf(serverProgram === undefined)('a campaign with a violation never passes', () => {
  const counts: Record<string, number> = {};
  afterAll(() => {
    if (process.env.FAULTLINE_SWEEP) console.log(counts);
  });

  test.for(schedules)('schedule $index, with a $frequency bug', async (schedule, { onTestFinished }) => {
    const directory = temporaryStore();
    onTestFinished(directory.remove);
    const { code, stdout, stderr, injected } = await execute(schedule, directory.path);
    const events = ['after it had lost its job', 'could not send it'].filter((text) => stderr.includes(text));
    for (const key of [`exit ${code}`, ...injected, ...events]) counts[key] = (counts[key] ?? 0) + 1;
    const context = `${JSON.stringify(schedule)}\n${stderr}`;
    const [{ runs } = { runs: [] }] = await readCampaigns(join(directory.path, 'store'));
    // Kills may use up the attempts of a job before any finds the bug.
    if (code === 3 && schedule.frequency === 'certain' && stderr.includes('(given up)')) return;
    expect(code, context).toBe(1);
    // Only this run has the bug, so the exit code does not come from another.
    expect(
      runs.map(({ verdict }) => verdict === 'violation'),
      context,
    ).toEqual([true, false, false]);
    expect(stdout).toContain('"verdict":"violation"');
    expect(
      readFileSync(join(directory.path, 'junit.xml'), 'utf8').match(/classname="[^"]*(?<!\.promises)"[^>]*><failure /g),
    ).toHaveLength(1);
  });
});

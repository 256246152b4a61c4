import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { simulatedRun } from '../../../../../harness/extensions/simulation/seeds/one-run.ts';
import { defaults, type RunRequest } from '../../../../../harness/run/plan.ts';
import { parseSchedule } from '../../../../../harness/store/schedule-file.ts';

interface Found {
  /** The bug that the run found in the supposedly correct build. */
  readonly story: string;
  readonly run: Partial<RunRequest> & Pick<RunRequest, 'workload' | 'nemesis' | 'seed'>;
}

/**
 * Simulated runs that found real bugs in faultline. A code change may alter what a seed does, so each cause also has
 * its own test.
 */
const found: readonly Found[] = [
  {
    story: 'a crash between writing a snapshot and the following log left a node unable to restart',
    run: {
      workload: 'set',
      nemesis: 'conflicting-tail',
      nodes: 3,
      options: { 'heartbeat-ms': '100', 'snapshot-entries': '1' },
      seed: 9,
    },
  },
  {
    story: 'after such a crash a node appended entries to its old log, leaving a gap, and could not restart',
    run: {
      workload: 'set',
      nemesis: 'partition,pause,clock,slow-disk,membership,disk',
      concurrency: '8',
      rate: 23,
      timeLimit: '29s',
      options: { reads: 'lease', 'election-ms': '150', 'snapshot-entries': '50' },
      seed: 21355,
    },
  },
  {
    story:
      'a distant follower retried its read index request before the response could arrive, and ignored late responses',
    run: {
      workload: 'set',
      nemesis: 'partition:random-links,kill,membership',
      nodes: 3,
      concurrency: '2',
      rate: 31,
      timeLimit: '15s',
      options: { 'election-ms': '150', 'snapshot-entries': '300' },
      seed: 1080,
    },
  },
  {
    story:
      'a restarted redlock node treated responses to its previous incarnation as grants, so two clients held a lock',
    run: {
      system: 'redlock',
      workload: 'unfenced-lock',
      nemesis: 'kill:one,pause:majority,link:jitter',
      nodes: 4,
      concurrency: '9',
      rate: 40,
      timeLimit: '29s',
      seed: 1604,
    },
  },
  {
    story: 'a zookeeper-lock client gave up, retried and got the lock, and then its first delete arrived',
    run: {
      system: 'zookeeper-lock',
      workload: 'lock',
      nemesis: 'partition:isolate-one',
      nodes: 7,
      concurrency: '8',
      rate: 49,
      timeLimit: '20s',
      options: { 'session-ms': '3000' },
      seed: 3569,
    },
  },
  {
    story: 'the map-reduce log was so busy that every attempt timed out, and retries kept it busy',
    run: {
      system: 'map-reduce',
      workload: 'jobs',
      nemesis: 'pause,link,data-loss:leader',
      nodes: 7,
      concurrency: '8',
      rate: 86,
      timeLimit: '27s',
      options: { 'work-ms': '100', 'task-lease-ms': '100', 'snapshot-entries': '10', 'append-entries': '1' },
      seed: 733,
    },
  },
  {
    story: 'one slow fsync on a healthy disk delayed four balancer calls, which was reported as a lack of progress',
    run: {
      system: 'balancer',
      workload: 'calls',
      nemesis: 'pause,slow-disk:one,admin',
      nodes: 3,
      concurrency: '4',
      rate: 45,
      timeLimit: '20s',
      options: { 'backend-timeout-ms': '100', 'election-ms': '1000', 'append-entries': '1' },
      seed: 327,
    },
  },
  {
    story: 'fast clocks used up all snowflake workers, so no IDs were available until real time caught up',
    run: {
      system: 'snowflake',
      workload: 'unique-ids',
      nemesis: 'kill:one,pause:leader,clock,disk',
      nodes: 7,
      concurrency: '18',
      rate: 17,
      timeLimit: '27s',
      options: {
        workers: '16',
        'ids-per-ms': '1',
        'reserve-ms': '500',
        'snapshot-entries': '10',
        'append-entries': '1',
      },
      seed: 604,
    },
  },
  {
    story: 'a false alarm: two clients requested holdings only three times, always for the lost node',
    run: {
      system: 'tcc',
      workload: 'tcc',
      nemesis: 'partition,link:jitter',
      nodes: 3,
      concurrency: '2',
      rate: 117,
      timeLimit: '27s',
      options: { 'timeout-ms': '1000', 'snapshot-entries': '50', 'append-entries': '8' },
      seed: 3544,
    },
  },
  {
    story: 'a false alarm: three clients waited for lost nodes, and read their first snapshot just after the deadline',
    run: {
      system: 'snapshot',
      workload: 'snapshot',
      nemesis: 'kill:all,clock,slow-disk',
      nodes: 5,
      concurrency: '3',
      rate: 134,
      timeLimit: '25s',
      seed: 4759,
    },
  },
];

/**
 * Shrunk schedules that found a bug, each named after it. They replay the same actions regardless of what a seed
 * generates today.
 */
const directory = join(import.meta.dirname, 'found');

test.each(readdirSync(directory))('%s', async (name) => {
  const parsed = parseSchedule(readFileSync(join(directory, name), 'utf8'));
  if ('problem' in parsed) throw new Error(parsed.problem);
  const { schedule } = parsed;
  const { verdict } = await simulatedRun(schedule.request, { schedule });
  expect(verdict.findings.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
});

test.each(found)('$story', async ({ run }) => {
  const { verdict } = await simulatedRun({
    ...defaults,
    environment: 'simulated',
    rate: 300,
    bugs: [],
    options: {},
    ...run,
  });
  expect(verdict.why).toMatch(/^no violation/);
});

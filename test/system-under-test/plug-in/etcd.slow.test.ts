import { execFileSync } from 'node:child_process';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { engineFor } from '../../harness/environments/engine/need-engine.ts';
import { summaryOfRun, temporaryStore } from '../../support/command-line.ts';
import { nightly } from '../../support/nightly.ts';
import { needs } from './need-program.ts';

const store = temporaryStore();
afterAll(() => store.remove());

const run = (workload: string, ...more: readonly string[]) => {
  const asked = ['--system', 'etcd', '--workload', workload, '--nodes', '3', '--rate', '100', '--store', store.path];
  return summaryOfRun(...asked, ...more);
};

describe('etcd in processes', () => {
  beforeEach(needs('etcd'));

  test('is linearizable under partitions and kills, and every fault is verified', async () => {
    const { verdict, why, faults } = await run('register', '--nemesis', 'partition,kill', '--time-limit', '6s');
    expect(why).toMatch(/^no violation; every kind of fault took effect/);
    expect(verdict).toBe('pass');
    expect(faults.map(({ name }) => name)).toEqual(['partition', 'kill']);
  });

  test('is caught when its reads are serializable under partitions', async () => {
    const asked = ['--nemesis', 'partition', '--option', 'reads=serializable', '--time-limit=60s'];
    const { verdict, why } = await run('register', ...asked, '--stop-on-violation');
    expect(verdict, why).toBe('violation');
    expect(why).toMatch(/not linearizable/);
  });

  /**
   * When a holder pauses at the wrong moment is random, so the first run has a long time limit and stops at the
   * violation.
   */
  test.each([
    ['none', 'violation', ['--time-limit=60s', '--stop-on-violation']],
    ['revision', 'pass', ['--time-limit=7s']],
  ])('a resource whose fencing is %s under a lock whose holders pause: %s', async (fencing, expected, until) => {
    // Each client is a process.
    const options = ['--concurrency', '3', '--option', `fencing=${fencing}`, '--option', 'election-ms=500'];
    const { verdict, why } = await run('fenced-lock', '--nemesis', 'client-pause', ...until, ...options);
    expect(verdict, why).toBe(expected);
  });

  test('has strictly serializable transactions while nodes die', async () => {
    const { verdict, why } = await run('append', '--nemesis', 'kill', '--time-limit', '4s');
    expect(verdict, why).toBe('pass');
  });

  test('passes watch without deletes, progress requests and slow readers', async () => {
    const options = ['deletes', 'progress-requests', 'slow-readers'].map((name) => `--option=${name}=off`);
    const { verdict, why } = await run('watch', '--time-limit', '2s', ...options);
    expect(verdict, why).toBe('pass');
  });

  test(
    'before 3.4.25, sends progress notifications ahead of events (etcd-io/etcd, #15220)',
    nightly,
    async ({ skip }) => {
      skip(!/Version: 3\.4\.(1?\d|2[0-4])\b/.test(execFileSync('etcd', ['--version'], { encoding: 'utf8' })));
      const { verdict, why } = await run('watch', '--rate', '200', '--time-limit', '6s', '--option', 'deletes=off');
      expect(verdict, why).toBe('violation');
      expect(why).toMatch(/progress notification/);
    },
  );

  test.each(['sessions', 'set', 'counter', 'wr', 'lock'])('passes the workload %s', nightly, async (workload) => {
    const { verdict, why } = await run(
      workload,
      '--nodes',
      '1',
      '--rate',
      '200',
      '--time-limit',
      workload === 'lock' ? '4s' : '2s',
    );
    expect(verdict, why).toBe('pass');
  });
});

test('etcd in containers is linearizable under partitions and member replacement', nightly, async (context) => {
  await engineFor(context);
  const { verdict, why } = await run(
    ...(['register', '--nemesis', 'partition,membership', '--environment', 'docker', '--time-limit', '8s'] as const),
  );
  expect(verdict, why).toBe('pass');
});

test.for(['local', 'docker'])(
  'etcd lists every key while it is resized (%s)',
  nightly,
  async (environment, context) => {
    if (environment === 'docker') await engineFor(context);
    else needs('etcd')(context);
    // The changes take about 50 s on a busy machine, and a run allows them five time limits.
    const flags = ['--nemesis', 'resize', '--nodes', '3', '--rate', '60', '--time-limit', '40s'];
    const { verdict, why } = await run('listing', ...flags, '--environment', environment);
    expect(verdict, why).toBe('pass');
  },
);

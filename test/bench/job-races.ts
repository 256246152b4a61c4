/**
 * `npm run bench -- job-races`: a request and its job, each with five updates of one row: the time per queue, beside two
 * such requests without a job.
 *
 * `npm run bench -- job-races --baseline CHECKOUT`: instead, two small races with BullMQ and with Celery, in this
 * checkout and in another, which has its dependencies installed.
 */
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type * as Api from '../../harness/api/index.ts';
import type { RaceVerdict } from '../../harness/store/race-record.ts';
import { root } from '../../harness/support/installation.ts';
import { type Group, race as raceOf, systemOf } from '../harness/extensions/web-apps/race/jobs/suite.ts';
import { temporaryStore } from '../support/command-line.ts';
import { rounded } from './compare/measure.ts';
import { print } from './print.ts';

const { values } = parseArgs({ options: { baseline: { type: 'string' } } });
const store = temporaryStore();

async function explore(group: Group, checkout = root) {
  const { race }: typeof Api = await import(join(checkout, 'harness/api/index.ts'));
  const startMs = performance.now();
  const { verdict, races, explanation } = await race({ system: systemOf(group), store: store.path });
  if (verdict !== 'pass') throw new Error(explanation);
  return {
    executions: races.reduce((sum, one) => sum + one.executions, 0),
    seconds: +(races as RaceVerdict[]).reduce((sum, one) => sum + one.seconds, 0).toFixed(1),
    'with start and stop': rounded((performance.now() - startMs) / 1000),
  };
}

async function compareQueues(): Promise<void> {
  const cases = { five: ['pass', raceOf('five')] } as const;
  const groups: Record<string, Group> = {
    'two requests': { queue: 'bullmq', cases: { five: ['pass', raceOf('fiveAlone', 'fiveAlone')] } },
    BullMQ: { queue: 'bullmq', cases },
    'graphile-worker': { queue: 'graphile-worker', cases },
    'pg-boss, polling every 0.5 s': { queue: 'pg-boss', cases },
    'pg-boss, polling every 2 s': { queue: 'pg-boss', cases, environment: { POLL_SECONDS: '2' } },
  };
  const rows: { queue: string; seconds: number; ratio: string | number }[] = [];
  for (const [queue, group] of Object.entries(groups)) {
    const figures = await explore(group);
    rows.push({ queue, ...figures, ratio: rounded(figures.seconds / (rows[0] ?? figures).seconds) });
  }
  print('a request and a job with five statements each', rows);
}

async function compareCheckouts(baseline: string): Promise<void> {
  const cases = { one: ['pass', raceOf('invoice?fixed=1')], two: ['pass', raceOf('twoTags?fixed=1')] } as const;
  for (const queue of ['bullmq', 'celery']) {
    const before = await explore({ queue, slots: 2, cases }, baseline);
    const now = await explore({ queue, slots: 2, cases });
    print(`a request with one job, and one with two, in ${queue}`, [
      { checkout: 'baseline', ...before },
      { checkout: 'now', ...now, 'time ratio': rounded(before.seconds / now.seconds) },
    ]);
  }
}

try {
  await (values.baseline === undefined ? compareQueues() : compareCheckouts(resolve(values.baseline)));
} finally {
  store.remove();
}

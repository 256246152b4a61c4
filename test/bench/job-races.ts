/** A request and its job, each with five updates of one row: the time per queue, beside two such requests without a job. */
import { race } from '../../harness/api/index.ts';
import type { RaceVerdict } from '../../harness/store/race-record.ts';
import { type Group, race as raceOf, systemOf } from '../harness/race/jobs/suite.ts';
import { temporaryStore } from '../support/command-line.ts';
import { print } from './print.ts';

const cases = { five: ['pass', raceOf('five')] } as const;
const groups: Record<string, Group> = {
  'two requests': { queue: 'bullmq', cases: { five: ['pass', raceOf('fiveAlone', 'fiveAlone')] } },
  BullMQ: { queue: 'bullmq', cases },
  'graphile-worker': { queue: 'graphile-worker', cases },
  'pg-boss, polling every 0.5 s': { queue: 'pg-boss', cases },
  'pg-boss, polling every 2 s': { queue: 'pg-boss', cases, environment: { POLL_SECONDS: '2' } },
};

const store = temporaryStore();
const rows: { queue: string; executions: number; seconds: number; ratio: number; 'with start and stop': number }[] = [];
try {
  for (const [queue, group] of Object.entries(groups)) {
    const startMs = performance.now();
    const { races, explanation } = await race({ system: systemOf(group), store: store.path });
    const { verdict, executions, seconds } = races[0] as RaceVerdict;
    if (verdict !== 'pass') throw new Error(explanation);
    const ratio = +(seconds / (rows[0]?.seconds ?? seconds)).toFixed(1);
    rows.push({
      queue,
      executions,
      seconds,
      ratio,
      'with start and stop': Math.round((performance.now() - startMs) / 100) / 10,
    });
  }
} finally {
  store.remove();
}
print('a request and a job with five statements each', rows);

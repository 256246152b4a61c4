import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { baselineOf, readRunRecords } from '../../../../harness/findings/replay/baseline.ts';
import { defaults } from '../../../../harness/run/plan.ts';
import { serialise } from '../../../../harness/store/run-record.ts';
import { serialiseSchedule } from '../../../../harness/store/schedule/schedule.ts';
import { temporaryStore } from '../../../support/command-line.ts';
import { sampleRun, sampleVerdict } from '../../store/sample-run.ts';

const store = temporaryStore();
afterAll(store.remove);

const load = [
  { atMs: 100, type: 'ok' },
  { atMs: 900, type: 'fail' },
  { atMs: 1100, type: 'ok' },
  { atMs: 1200, type: 'fail' },
  { atMs: 1300, type: 'ok' },
];

async function successesWithLimit(timeLimit: string) {
  const write = (name: string, text: string) => writeFileSync(join(store.path, name), text);
  const sent = [...load.map((one) => ({ ...one, phase: 'load' })), { atMs: 2000, type: 'ok', phase: 'final' }];
  const events = sent.flatMap(({ atMs, type, phase }, value) =>
    ['invoke', type].map((type) => ({ time: atMs * 1e6, process: 0, type, f: 'add', key: 's0', value, phase })),
  );
  write('history.jsonl', events.map((event, index) => `${JSON.stringify({ index, ...event })}\n`).join(''));
  const request = { ...defaults, system: 'raft-kv', workload: 'set', timeLimit, seed: 1, bugs: [], options: {} };
  const operations = load.map(({ atMs }, value) => ({ atMs, client: 0, f: 'add', key: 's0', value, node: 'n1' }));
  const schedule = { version: 2, request, leaders: [], progressTest: false, final: true, endedMs: 1000 };
  write('schedule.json', serialiseSchedule({ ...schedule, actions: [], operations } as never));
  const counts = { load: { add: { ok: 3, failed: 2, unknown: 0 } }, final: { add: { ok: 1, failed: 0, unknown: 0 } } };
  write('run.json', serialise(sampleRun({ operations: counts })));
  write('verdict.json', serialise(sampleVerdict({ verdict: 'violation' })));
  return baselineOf((await readRunRecords(store.path))!).successes;
}

test('a replay need not match the operations that its run sent after the time limit', async () => {
  expect(await successesWithLimit('2s')).toEqual({ load: { add: 3 }, final: { add: 1 } });
  expect(await successesWithLimit('1s')).toEqual({ load: { add: 1 }, final: { add: 1 } });
});

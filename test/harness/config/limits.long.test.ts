import { existsSync, mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { resolveSchedule } from '../../../harness/cli/resolve-schedule.ts';
import { defaults } from '../../../harness/run/plan.ts';
import { serialise } from '../../../harness/store/run-record.ts';
import { faultline } from '../../support/command-line.ts';
import { outcomeOf } from '../../system-under-test/contract/exchange.ts';
import { scratchDirectory } from '../../system-under-test/kit/world/scratch.ts';
import { bound, head } from '../../system-under-test/plug-in/bound.ts';
import { sampleRun, sampleVerdict } from '../store/sample-run.ts';

const nested = (levels: number): string => '['.repeat(levels) + ']'.repeat(levels);

test('prune takes a bare number as seconds, and warns about it', async () => {
  const store = scratchDirectory();
  const began = new Date(Date.now() - 3_600_000);
  const run = join(store, 'raft-kv-set-kill', `${began.toISOString().replaceAll(/[-:]/g, '')}-1`);
  mkdirSync(run, { recursive: true });
  writeFileSync(join(run, 'run.json'), serialise(sampleRun({ startedAt: began.toISOString() })));
  writeFileSync(join(run, 'verdict.json'), serialise(sampleVerdict()));
  utimesSync(join(run, 'verdict.json'), began, began);
  const prune = (age: string) => faultline('prune', '--store', store, '--older-than', age, '--yes');

  expect(await prune('30d')).toMatchObject({ stderr: '', stdout: 'no passing run is older than 30d\n' });
  const { code, stdout, stderr } = await prune('30');
  expect(code).toBe(0);
  expect(stderr).toContain('--older-than 30 has no unit and means 30 seconds; for days, use 30d');
  expect(stdout).toMatch(/1 run older than 30 seconds.*\ndeleted 1 run/);
  expect(existsSync(run)).toBe(false);
});

function scheduleWith(f: string, value = '1', more = {}) {
  const store = scratchDirectory();
  const path = join(store, 'schedule.json');
  const request = { ...defaults, workload: 'register', seed: 1, bugs: [], options: {}, ...more };
  const operations = [{ atMs: 0, client: 0, node: 'n1', f, key: 'k', value: 'VALUE' }];
  const file = {
    version: 2,
    request,
    leaders: [],
    progressTest: false,
    final: true,
    endedMs: 1,
    actions: [],
    operations,
  };
  writeFileSync(path, JSON.stringify(file).replace('"VALUE"', value));
  return resolveSchedule(path, { store });
}

test.each(['Write', 'write ', 'constructor'])('a schedule with the operation "%s" is refused', async (f) => {
  await expect(scheduleWith(f)).rejects.toThrow(`operations[0].f: unknown operation '${f}'`);
});

test('values of a schedule are limited to 500 levels', async () => {
  expect((await scheduleWith('write', nested(500))).operations).toHaveLength(1);
  for (const levels of [501, 50_000])
    await expect(scheduleWith('write', nested(levels))).rejects.toThrow('nesting limit');
});

test('a schedule keeps its isolation level', async () => {
  const more = { workload: 'append', isolation: 'serializable' };
  expect((await scheduleWith('txn', '[]', more)).request.isolation).toBe('serializable');
});

test('an HTTP response is limited to 500 levels', async () => {
  const system = bound(`${head}  read: { request: { path: /x }, answers: [{ when: status = 200, ok: body.n }] }\n`);
  const read = (levels: number) =>
    outcomeOf(system, { f: 'read', key: 'k' }, { status: 200, body: { n: 1, more: JSON.parse(nested(levels - 1)) } });
  expect(JSON.stringify(await read(500))).toContain('"value":1');
  expect(JSON.stringify(await read(501))).toContain('nesting limit');
});

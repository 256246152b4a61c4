import { spawnSync } from 'node:child_process';
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { runsIn } from '../../../harness/campaign/merge/merge-runs.ts';
import { linkAsMaelstrom } from '../../../harness/extensions/maelstrom/cli/store-links.ts';
import { createRunDirectory, markLatest, writeRunRecord, writeVerdictRecord } from '../../../harness/store/layout.ts';
import type { RunRecord, VerdictRecord } from '../../../harness/store/run-record.ts';
import { markRunning, runningMarker } from '../../../harness/store/running.ts';
import { type RunFilter, storedRuns } from '../../../harness/store/stored-runs.ts';
import { sampleRun, sampleVerdict } from './sample-run.ts';

let store: string;
beforeEach(async () => {
  store = await mkdtemp(join(tmpdir(), 'faultline-store-'));
});
afterEach(() => rm(store, { recursive: true, force: true }));

async function storedRun(changes: Partial<RunRecord>, verdict?: VerdictRecord) {
  const run = sampleRun(changes);
  const directory = await createRunDirectory(store, { ...run, startedAt: new Date(run.startedAt) });
  await writeRunRecord(directory, run);
  if (verdict !== undefined) await writeVerdictRecord(directory, verdict);
  return directory;
}

async function copyOfStore(): Promise<string> {
  const copy = await mkdtemp(join(tmpdir(), 'faultline-copy-'));
  onTestFinished(() => rm(copy, { recursive: true, force: true }));
  await cp(store, copy, { recursive: true, dereference: true });
  return copy;
}

const seeds = async (filter?: RunFilter, limit?: number) =>
  (await storedRuns(store, filter, limit)).map(({ seed }) => seed);

describe('the runs of a store', () => {
  test('are listed newest first across groups, with filters and a limit', async () => {
    await storedRun({ seed: 1, startedAt: '2026-01-01T00:00:00.000Z' }, sampleVerdict());
    const violation = sampleVerdict({ verdict: 'violation', why: 'two holders' });
    const newer = await storedRun({ seed: 2, workload: 'lock', bugs: ['stale-read'] }, violation);
    await storedRun({ seed: 3, startedAt: '2025-12-31T00:00:00.000Z' });
    expect(await seeds()).toEqual([2, 1, 3]);
    expect(await seeds({}, 2)).toEqual([2, 1]);
    expect(await seeds({ workload: 'register' })).toEqual([1, 3]);
    expect(await seeds({ verdict: 'interrupted' })).toEqual([3]);
    expect(await seeds({ workload: 'register', verdict: 'violation' })).toEqual([]);
    expect(await storedRuns(store, { verdict: 'violation' })).toEqual([
      {
        directory: newer,
        system: 'raft-kv',
        workload: 'lock',
        nemesis: 'partition',
        environment: 'local',
        seed: 2,
        startedAt: '2026-11-20T09:36:30.123Z',
        bugs: ['stale-read'],
        operations: { ok: 15, failed: 2, unknown: 4 },
        opsPerSecond: 480.5,
        verdict: 'violation',
        why: 'two holders',
      },
    ]);
  });

  test('are found by their faults in any order', async () => {
    await storedRun({ seed: 1, nemesis: 'partition,kill' });
    await storedRun({ seed: 2, nemesis: 'partition' });
    expect(await seeds({ nemesis: 'kill, partition' })).toEqual([1]);
    expect(await seeds({ nemesis: 'kill' })).toEqual([]);
  });

  test('exclude damaged records and other directories', async () => {
    await storedRun({ seed: 1 }, sampleVerdict());
    await writeFile(join(await storedRun({ seed: 2 }), 'run.json'), '{"format"');
    await writeFile(join(store, 'notes.txt'), 'mine');
    expect(await seeds()).toEqual([1]);
  });

  test('are listed once in a copy that has followed the links', async () => {
    const directory = await storedRun({ seed: 1 }, sampleVerdict());
    await markLatest(store, directory);
    await linkAsMaelstrom(store, directory, sampleRun());
    expect(await storedRuns(await copyOfStore())).toMatchObject([{ seed: 1 }]);
    expect(await runsIn(await copyOfStore())).toHaveLength(1);
  });

  test.for([
    [1000, 'running'],
    [600_000, 'interrupted'],
  ] as const)('of another host, whose marker is %i ms old, are %s', async ([ageMs, verdict]) => {
    const directory = await storedRun({ seed: 1 });
    await writeFile(
      join(directory, runningMarker),
      JSON.stringify({ host: 'elsewhere', renewedMs: Date.now() - ageMs }),
    );
    expect(await storedRuns(store)).toMatchObject([{ verdict }]);
  });

  test('are running only while their process writes that very directory', async () => {
    const directory = await storedRun({ seed: 1 });
    {
      using _ = markRunning(directory);
      expect(await storedRuns(store)).toMatchObject([{ verdict: 'running' }]);
      expect(await storedRuns(await copyOfStore())).toMatchObject([{ verdict: 'interrupted' }]);
    }
    expect(await storedRuns(store)).toMatchObject([{ verdict: 'interrupted' }]);

    const module = new URL('../../../harness/store/running.ts', import.meta.url);
    const killed = `(await import('${module}')).markRunning(process.argv[1]); process.kill(process.pid, 'SIGKILL')`;
    expect(spawnSync(process.execPath, ['--input-type=module', '-e', killed, directory]).signal).toBe('SIGKILL');
    expect(await storedRuns(store)).toMatchObject([{ verdict: 'interrupted' }]);
  });

  test('are empty if the store does not exist', async () => {
    expect(await storedRuns(join(store, 'nowhere'))).toEqual([]);
    expect(await storedRuns(import.meta.filename)).toEqual([]);
  });
});

import { join } from 'node:path';
import { configArguments } from '../config/in-use.ts';
import { writeRaceReport } from '../report/race/page.ts';
import { replayCommand } from '../run/stored-run.ts';
import { writeFileAtomic } from '../store/atomic-file.ts';
import { createRunDirectory, markLatest } from '../store/layout.ts';
import { files } from '../store/names.ts';
import type { RaceRecord, RaceVerdict } from '../store/race-record.ts';
import { now, requireWritable } from '../support/host.ts';
import { decide } from './decide.ts';
import type { RacePlan } from './plan.ts';
import { Testbed } from './testbed.ts';

export interface RaceRun {
  readonly store: string;
  readonly signal: AbortSignal;
  onProgress?(text: string): void;
  onResult?(result: RaceVerdict, directory: string): void;
}

export interface StoredRaces {
  readonly record: RaceRecord;
  readonly directory: string;
  readonly report: string;
}

/** Starts the system once, decides each race, and stores the results. @throws EnvironmentError if it does not start */
export async function runRaces({ settings, cluster, tasks }: RacePlan, run: RaceRun): Promise<StoredRaces> {
  const { store, signal, onProgress = () => undefined, onResult } = run;
  const { name } = cluster.system;
  const startedAt = now();
  requireWritable(store);
  const nemesis = settings.faults.join(',') || 'none';
  const directory = await createRunDirectory(store, { system: name, workload: 'races', nemesis, seed: 0, startedAt });
  const where = { environment: settings.environment, runDirectory: directory, storeDirectory: store };
  const testbed = new Testbed({ ...cluster, ...where, bugs: [], seed: 0, clientProcesses: 0 }, signal);
  const results: RaceVerdict[] = [];
  let notes: readonly string[];
  try {
    onProgress(`starting ${name}`);
    // After an interrupt, every race is undecided.
    await testbed.start().catch((error: unknown) => (signal.aborted ? undefined : Promise.reject(error)));
    for (const task of tasks) {
      results.push(await decide(task, { testbed, settings, signal, onProgress }));
      onResult?.(results.at(-1)!, directory);
    }
  } finally {
    notes = await testbed.stop();
  }
  const replay = [...replayCommand(directory), ...configArguments()];
  const record: RaceRecord = { version: 1, name, startedAt: startedAt.toISOString(), settings, replay, notes, results };
  await writeFileAtomic(join(directory, files.races), `${JSON.stringify(record, null, 2)}\n`);
  const report = await writeRaceReport(directory, record);
  await markLatest(store, directory);
  return { record, directory, report };
}

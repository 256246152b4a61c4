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
import { Audit } from './derive/audit.ts';
import { saveRaces } from './derive/saved-races.ts';
import type { RacePlan } from './plan.ts';
import { Scope } from './scope/scope.ts';
import { WrittenFiles } from './scope/written-files.ts';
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
  /** The file with the findings of a recording, as entries under `races`. */
  readonly saved: string | undefined;
}

/** Starts the system once, decides each race, and stores the results. @throws EnvironmentError if it does not start */
export async function runRaces({ settings, cluster, tasks, audit }: RacePlan, run: RaceRun): Promise<StoredRaces> {
  const { store, signal, onProgress = () => undefined, onResult } = run;
  const { name } = cluster.system;
  const startedAt = now();
  requireWritable(store);
  const nemesis = settings.faults.join(',') || 'none';
  const directory = await createRunDirectory(store, { system: name, workload: 'races', nemesis, seed: 0, startedAt });
  const where = { environment: settings.environment, runDirectory: directory, storeDirectory: store };
  const written = new WrittenFiles(cluster.system, store, audit?.source.kind === 'command');
  const { system } = written;
  const testbed = new Testbed({ ...cluster, ...where, system, bugs: [], seed: 0, clientProcesses: 0 }, signal);
  const scope = new Scope(testbed, written);
  const results: RaceVerdict[] = [];
  function add(result: RaceVerdict): void {
    results.push(result);
    onResult?.(result, directory);
  }
  let notes: readonly string[];
  try {
    onProgress(`starting ${name}`);
    // After an interrupt, every race is undecided.
    await testbed.start().catch((error: unknown) => (signal.aborted ? undefined : Promise.reject(error)));
    const options = { testbed, settings, signal, onProgress };
    for (const task of tasks) {
      const { result } = await decide(task, options);
      add(await scope.addTo(result, task.race.redactor));
    }
    if (audit !== undefined) {
      const summaries: RaceVerdict[] = [];
      await new Audit(audit, options, (result) => (result.routes ? summaries.push(result) : add(result))).run();
      for (const summary of summaries) add(await scope.addTo(summary, audit.client.redactor));
    }
  } finally {
    notes = await testbed.stop();
  }
  const replay = [...replayCommand(directory), ...configArguments()];
  const record: RaceRecord = { version: 1, name, startedAt: startedAt.toISOString(), settings, replay, notes, results };
  await writeFileAtomic(join(directory, files.races), `${JSON.stringify(record, null, 2)}\n`);
  const report = await writeRaceReport(directory, record);
  await markLatest(store, directory);
  return { record, directory, report, saved: await saveRaces(directory, results) };
}

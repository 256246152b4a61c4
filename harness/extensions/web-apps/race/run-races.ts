import { join } from 'node:path';
import { configArguments } from '../../../config/in-use.ts';
import { withoutSecretOptions } from '../../../config/secret-options.ts';
import { writeReport } from '../../../report/write-report.ts';
import { replayCommand } from '../../../run/attempts/attempt.ts';
import { writeFileAtomic } from '../../../store/atomic-file.ts';
import { createRunDirectory, markLatest } from '../../../store/layout.ts';
import { files } from '../../../store/names.ts';
import type { RaceRecord, RaceVerdict } from '../../../store/race-record.ts';
import { markRunning } from '../../../store/running.ts';
import { now, requireWritable } from '../../../support/host.ts';
import { saveAuditProgress } from './derive/report/audit-progress.ts';
import { saveRaces } from './derive/report/saved-races.ts';
import type { RacePlan } from './plan.ts';
import { RaceSession } from './session.ts';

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
  /** Why a job has no result. */
  readonly error?: string | undefined;
}

/** Starts the system once, decides each race, and stores the results. @throws EnvironmentError if it does not start */
export async function runRaces(plan: RacePlan, run: RaceRun): Promise<StoredRaces> {
  const record = recordOf(plan, now());
  const directory = await createRaceDirectory(run.store, record);
  using _ = markRunning(directory);
  const session = new RaceSession(plan, { ...run, directory });
  try {
    for (const selection of plan.audit ? [{}] : plan.tasks.map(({ race }) => ({ race: race.name })))
      for (const result of await session.decide(selection)) {
        record.results.push(result);
        run.onResult?.(result, directory);
      }
  } finally {
    record.notes = await session.stop();
  }
  return await storeRaces(run.store, directory, record);
}

export function recordOf({ cluster, settings }: RacePlan, start: Date, results: RaceVerdict[] = []): RaceRecord {
  const { name } = cluster.system;
  return {
    version: 2,
    name,
    startedAt: start.toISOString(),
    settings: withoutSecretOptions(settings),
    replay: [],
    notes: [],
    results,
  };
}

/** The result of a race that was not executed. */
export function undecidedRace(race: string, why: string): RaceVerdict {
  const effort = { restarts: false, executions: 0, orders: { executed: 0, skipped: 0 }, faults: 0, seconds: 0 };
  return { race, verdict: 'undecided', why, requests: [], findings: [], notes: [], limits: [], ...effort };
}

export function createRaceDirectory(store: string, { name: system, settings, startedAt }: RaceRecord): Promise<string> {
  requireWritable(store);
  const nemesis = settings.faults.join(',') || 'none';
  return createRunDirectory(store, { system, workload: 'races', nemesis, seed: 0, startedAt: new Date(startedAt) });
}

export async function storeRaces(store: string, directory: string, given: RaceRecord): Promise<StoredRaces> {
  const record = { ...given, replay: [...replayCommand(directory), ...configArguments()] };
  await writeFileAtomic(join(directory, files.races), `${JSON.stringify(record, null, 2)}\n`);
  const report = await writeReport(directory);
  await markLatest(store, directory);
  await saveAuditProgress(store, record);
  return { record, directory, report, saved: await saveRaces(directory, record.results) };
}

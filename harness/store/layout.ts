/** The store keeps runs and campaigns as files. This file names their directories; the others define their formats. */

import { mkdir, readFile } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import type { z } from 'zod';
import { walkIn } from '../../nemesis/fault-list.ts';
import { withoutSecretOptions } from '../config/secret-options.ts';
import { writeFileAtomic } from './atomic-file.ts';
import { replaceLink } from './latest.ts';
import { type Format, migrating } from './migrate.ts';
import { compactTime, fileName, files, latest } from './names.ts';
import {
  parseRecord,
  type ReadResult,
  type RunRecord,
  runRecordSchema,
  serialise,
  type VerdictRecord,
  verdictRecordSchema,
} from './run-record.ts';
import { type Schedule, serialiseSchedule } from './schedule/schedule.ts';

export interface RunName {
  readonly system: string;
  readonly workload: string;
  readonly nemesis: string;
  readonly seed: number;
  readonly startedAt: Date;
}

/**
 * Creates the directory of a new run and returns its absolute path. `mkdir` claims the name atomically, so two runs
 * that start with the same seed in the same millisecond get different directories, even across processes.
 */
export const createRunDirectory = (store: string, run: RunName): Promise<string> =>
  claimDirectory(join(resolve(store), groupName(run), `${compactTime(run.startedAt)}-${run.seed}`));

/** Creates the directory, with a numeric suffix if the name is taken. */
export async function claimDirectory(path: string): Promise<string> {
  await mkdir(dirname(path), { recursive: true });
  for (let attempt = 1; ; attempt++) {
    const directory = attempt === 1 ? path : `${path}-${attempt}`;
    try {
      await mkdir(directory);
      return directory;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
}

/** Points `store/latest` and the group's `latest` at the run. */
export async function markLatest(store: string, runDirectory: string): Promise<void> {
  const group = dirname(runDirectory);
  await replaceLink(join(group, latest), basename(runDirectory));
  await replaceLink(join(resolve(store), latest), relative(resolve(store), runDirectory));
}

export const writeRunRecord = (directory: string, record: RunRecord): Promise<void> =>
  writeFileAtomic(join(directory, files.run), serialise(record));
export const writeVerdictRecord = (directory: string, record: VerdictRecord): Promise<void> =>
  writeFileAtomic(join(directory, files.verdict), serialise(record));
export const writeSchedule = (directory: string, schedule: Schedule): Promise<void> =>
  writeFileAtomic(
    join(directory, files.schedule),
    serialiseSchedule({ ...schedule, request: withoutSecretOptions(schedule.request) }),
  );
export const readRunRecord = (directory: string): Promise<ReadResult<RunRecord>> =>
  readRecord(join(directory, files.run), 'run', runRecordSchema);
export const readVerdictRecord = (directory: string): Promise<ReadResult<VerdictRecord>> =>
  readRecord(join(directory, files.verdict), 'verdict', verdictRecordSchema);

/** @throws NewerFormatError */
export const readRecord = <T>(path: string, format: Format, schema: z.ZodType<T>): Promise<ReadResult<T>> =>
  readFile(path, 'utf8').then(
    (text) => parseRecord(migrating(format, schema, path), text),
    ({ code, message }: NodeJS.ErrnoException) => ({
      ok: false,
      missing: code === 'ENOENT' || code === 'ENOTDIR',
      problem: message,
    }),
  );

const groupName = (run: RunName): string =>
  [run.system, run.workload, walkIn(run.nemesis) ?? run.nemesis].map(fileName).join('-');

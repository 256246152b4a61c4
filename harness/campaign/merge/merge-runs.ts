import { constants, existsSync } from 'node:fs';
import { chmod, cp, lstat, mkdir, readdir, readFile, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { linkToCampaign } from '../../report/navigation.ts';
import { temporaryBeside, writeFileAtomic } from '../../store/atomic-file.ts';
import { isListedDirectory } from '../../store/listed-directories.ts';
import { files, keptDataDirectory, latest } from '../../store/names.ts';
import { campaignsDirectoryName } from '../record/record.ts';

export interface CopiedRuns {
  /** Maps each run's source directory to its target directory, both relative to their store. */
  readonly names: ReadonlyMap<string, string>;
  /** The number of runs that the target already had. */
  readonly duplicates: number;
}

/**
 * Copies every run of a store into another store without overwriting anything. @throws the signal's reason, only
 * between runs
 */
export async function copyRuns(from: string, to: string, signal?: AbortSignal): Promise<CopiedRuns> {
  const names = new Map<string, string>();
  let duplicates = 0;
  for (const id of await runsIn(from)) {
    signal?.throwIfAborted();
    const name = await freeName(join(from, id), to, id);
    names.set(id, name.id);
    if (name.isDuplicate) duplicates++;
    else await copy(join(from, id), to, name.id);
  }
  return { names, duplicates };
}

/** Lists the run directories, two levels down, including runs that were killed before writing anything. */
export async function runsIn(store: string): Promise<string[]> {
  const groups = (await listedIn(store)).filter((name) => name !== campaignsDirectoryName);
  const runs = await Promise.all(
    groups.map(async (group) => (await listedIn(join(store, group))).map((run) => `${group}/${run}`)),
  );
  const isRun = (id: string): boolean =>
    startsWithTime(basename(id)) || [files.run, files.history].every((name) => existsSync(join(store, id, name)));
  return runs.flat().filter(isRun).sort();
}

const listedIn = async (path: string): Promise<string[]> =>
  (await readdir(path, { withFileTypes: true })).filter(isListedDirectory).map(({ name }) => name);

/** Names of runs and campaigns start with a timestamp: see `compactTime`. */
export const startsWithTime = (name: string): boolean => /^\d{8}T\d{6}\.\d{3}Z/.test(name);

export async function subdirectories(path: string): Promise<string[]> {
  const entries = await readdir(path, { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory() && entry.name !== latest).map(({ name }) => name);
}

/**
 * Keeps the run's name unless a different run has it in the target: two hosts may start the same seed in the same
 * millisecond.
 */
async function freeName(run: string, to: string, id: string): Promise<{ id: string; isDuplicate: boolean }> {
  const own = await identityOf(run);
  for (let attempt = 1; ; attempt++) {
    const name = attempt === 1 ? id : `${id}-${attempt}`;
    const there = await identityOf(join(to, name));
    if (there === undefined || there === own) return { id: name, isDuplicate: there !== undefined };
  }
}

/**
 * Identifies a run by its record without the campaign, which merging changes. Undefined if the directory does not
 * exist.
 */
async function identityOf(directory: string): Promise<string | undefined> {
  try {
    const name = existsSync(join(directory, files.races)) ? files.races : files.run;
    const { campaign: _, ...record } = JSON.parse(await readFile(join(directory, name), 'utf8'));
    return JSON.stringify(record);
  } catch {
    return readdir(directory).then(
      (names) => JSON.stringify(names.sort()),
      () => undefined,
    );
  }
}

/** Copies through a temporary directory, so that an interrupted copy leaves no partial run. */
async function copy(run: string, to: string, id: string): Promise<void> {
  const temporary = temporaryBeside(join(to, campaignsDirectoryName, 'run'));
  await mkdir(dirname(temporary), { recursive: true });
  await mkdir(dirname(join(to, id)), { recursive: true });
  try {
    const filter = (path: string): boolean => path !== join(run, keptDataDirectory);
    await cp(run, temporary, { recursive: true, verbatimSymlinks: true, filter, mode: constants.COPYFILE_FICLONE });
    await makeOwnerWritable(temporary);
    await rename(temporary, join(to, id));
  } catch (error) {
    await rm(temporary, { recursive: true, force: true });
    throw error;
  }
}

/** `cp` keeps modes, and a copy from a read-only store could be neither renamed nor assigned to its campaign. */
async function makeOwnerWritable(path: string): Promise<void> {
  const stat = await lstat(path);
  if (stat.isSymbolicLink()) return;
  if ((stat.mode & 0o200) === 0) await chmod(path, stat.mode | 0o200);
  if (stat.isDirectory()) for (const name of await readdir(path)) await makeOwnerWritable(join(path, name));
}

/** Updates the campaign ID in a run's record and report. */
export async function assignToCampaign(directory: string, campaign: string): Promise<void> {
  const path = join(directory, files.run);
  const record = await readFile(path, 'utf8')
    .then(JSON.parse)
    .catch(() => undefined);
  if (record === undefined || record.campaign === campaign) return;
  await writeFileAtomic(path, `${JSON.stringify({ ...record, campaign }, null, 2)}\n`);
  await linkToCampaign(directory, campaign);
}

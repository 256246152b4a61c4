import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { latestIn } from './latest.ts';
import { maelstromFiles } from './names.ts';
import { contents, isOwnFile } from './own-files.ts';
import { readHead } from './record-heads.ts';

/** A passing run that may be deleted. */
export interface OldPass {
  readonly directory: string;
  /** The name of the parent directory, shared by runs with the same system, workload and nemesis. */
  readonly group: string;
  readonly ageMs: number;
  readonly bytes: number;
}

/** Matches the run directory names that `layout.ts` creates. Other directories are never touched. */
const runName = /^\d{8}T\d{6}\.\d{3}Z-\d+(-\d+)?$/;

/** A run writes its report after its verdict, so a run with a more recent verdict may still be writing. */
const reportWithinMs = 60_000;

/**
 * Lists the passing runs that started more than `olderThanMs` ago, oldest first. Excludes targets of a `latest` link,
 * and directories that contain any file that a run does not write.
 */
export function oldPasses(store: string, { olderThanMs, nowMs }: { olderThanMs: number; nowMs: number }): OldPass[] {
  const groups = directoriesIn(store);
  const linked = new Set([store, ...groups].flatMap(latestOf));
  return groups
    .flatMap(directoriesIn)
    .filter((directory) => runName.test(basename(directory)) && !linked.has(realpathSync(directory)))
    .flatMap((directory) => {
      const head = readHead(directory);
      // Races pass if all of their findings are accepted, but those can still be replayed.
      if (head?.verdict?.verdict !== 'pass' || head.run.races?.some(({ findings }) => findings > 0)) return [];
      const { verdictFile } = contents[head.kind];
      const ageMs = nowMs - Date.parse(head.run.startedAt);
      const verdictAgeMs = nowMs - statSync(join(directory, verdictFile)).mtimeMs;
      const bytes = bytesWritten(directory, (name) => isOwnFile(name, directory, contents[head.kind]));
      if (!(ageMs > olderThanMs) || verdictAgeMs < reportWithinMs || bytes === undefined) return [];
      return [{ directory, group: basename(dirname(directory)), ageMs, bytes }];
    })
    .sort((a, b) => b.ageMs - a.ageMs);
}

/** Runs being deleted are moved here, deeper than normal runs, so that a partly deleted run is never listed. */
const trashDirectory = (store: string): string => join(store, '.pruned');

/**
 * Removes each run atomically by renaming it, then deletes its files. If interrupted, `finishRemoving` completes the
 * deletion.
 */
export function removeRuns(store: string, runs: readonly Pick<OldPass, 'directory'>[]): void {
  for (const { directory } of runs) {
    const target = join(trashDirectory(store), 'runs', relative(store, directory));
    mkdirSync(dirname(target), { recursive: true });
    renameSync(directory, target);
  }
  finishRemoving(store);
}

export function finishRemoving(store: string): void {
  const trash = trashDirectory(store);
  if (!existsSync(join(trash, 'runs'))) return;
  rmSync(join(trash, 'runs'), { recursive: true, force: true });
  if (readdirSync(trash).length === 0) rmdirSync(trash);
}

/** Does not follow symlinks. */
const directoriesIn = (path: string): string[] =>
  readdirSync(path, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => join(path, entry.name));

function latestOf(path: string): string[] {
  try {
    return [realpathSync(latestIn(path))];
  } catch {
    return [];
  }
}

/** The total size of the run's files. Undefined if the directory contains anything that a run does not write. */
function bytesWritten(directory: string, isOwnFile: (name: string) => boolean): number | undefined {
  const all = readdirSync(directory, { withFileTypes: true });
  const entries = all.filter((entry) => !(entry.isDirectory() && entry.name === maelstromFiles.nodeLogs));
  // Maelstrom nodes may have any name. Each of their logs is in both directories.
  const logs = entries.length < all.length ? readdirSync(join(directory, maelstromFiles.nodeLogs)) : [];
  if (!logs.every((log) => log.endsWith('.log') && entries.some(({ name }) => name === log))) return undefined;
  if (!entries.every((entry) => entry.isFile() && (isOwnFile(entry.name) || logs.includes(entry.name))))
    return undefined;
  return entries.reduce((sum, { name }) => sum + lstatSync(join(directory, name)).size, 0);
}

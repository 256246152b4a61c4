/**
 * The registry of runs in progress: one small file per run, listing its processes and data directory, so that
 * `faultline clean` can remove exactly what a killed harness left behind. The supervisor writes it.
 */
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { removeTree } from '../../support/locked-files.ts';
import { findNodeProcesses } from '../../support/process-scan.ts';
import { end, identify, type ProcessIdentity, send } from '../../support/process-table.ts';

export interface LiveRun {
  cluster: string;
  harness: ProcessIdentity;
  keeper: ProcessIdentity;
  processes: (ProcessIdentity & { name: string })[];
  dataDirectory: string | null;
}

export const liveSuffix = '.json';
const maxScans = 100;
/** Marks a data directory as faultline's. A directory without it is never removed. */
export const markerFile = 'faultline-data.json';

/** The registry's directory within the store; the argument of `clean`. */
export const liveDirectoryOf = (storeDirectory: string): string => join(storeDirectory, '.live');

export const livePath = (liveDirectory: string, cluster: string): string =>
  join(liveDirectory, `${cluster}${liveSuffix}`);

/** Replaces the file atomically, so a reader sees either the old entry or the new one. */
export function writeLive(path: string, run: LiveRun): void {
  const fresh = `${path}.${process.pid}.tmp`;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(fresh, `${JSON.stringify(run)}\n`);
  renameSync(fresh, path);
}

/** Marks a data directory as this run's. */
export function markData(dataDirectory: string, cluster: string): void {
  mkdirSync(dataDirectory, { recursive: true });
  writeFileSync(join(dataDirectory, markerFile), `${JSON.stringify({ cluster })}\n`);
}

/** Removes a data directory if it has this run's marker. Returns false if nothing was removed. */
export function removeData(dataDirectory: string, cluster: string): boolean {
  try {
    const mark = JSON.parse(readFileSync(join(dataDirectory, markerFile), 'utf8')) as { cluster?: unknown };
    if (mark.cluster !== cluster) return false;
  } catch {
    return false;
  }
  removeTree(dataDirectory);
  return true;
}

export interface CleanedRun {
  readonly processes: readonly { readonly name: string; readonly pid: number }[];
  readonly dataDirectory: string | undefined;
}

/**
 * Cleans up after a dead harness: kills the run's processes, except this one, and removes its data and registry entry.
 */
export function cleanUpRun(path: string, run: LiveRun): CleanedRun {
  const supervisor =
    run.keeper.pid !== process.pid && end(run.keeper) ? [{ name: 'supervisor', pid: run.keeper.pid }] : [];
  const processes = [...killRunProcesses(run), ...supervisor];
  const removed = run.dataDirectory !== null && removeData(run.dataDirectory, run.cluster);
  rmSync(path, { force: true });
  return { processes, dataDirectory: removed ? (run.dataDirectory ?? undefined) : undefined };
}

/** Kills the run's processes and their descendants. Rescans until empty, to catch children forked during the scan. */
export function killRunProcesses({ cluster, keeper, processes }: LiveRun): CleanedRun['processes'] {
  const descendants = findNodeProcesses(cluster, [], keeper.pid); // scan first: some are found only through their parents
  const ended = processes.filter(end);
  for (const { pid } of descendants) send(pid, 'SIGKILL');
  for (let scans = 0; scans < maxScans; scans++) {
    const remaining = findNodeProcesses(cluster, [], keeper.pid);
    if (remaining.length === 0) break;
    for (const { pid } of remaining) send(pid, 'SIGKILL');
  }
  return ended.map(({ name, pid }) => ({ name, pid }));
}

/** @throws if the process does not exist, which is unexpected because the caller has just started it. */
export function identityOf(pid: number): ProcessIdentity {
  const found = identify(pid);
  if (found === undefined) throw new Error(`process ${pid} has exited`);
  return found;
}

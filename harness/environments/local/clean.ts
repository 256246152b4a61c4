/**
 * Removes the processes, data and registry entries that killed harnesses left behind. Never touches a run whose harness
 * is alive, or a process that has merely reused a recorded pid.
 */

import { isAlive } from '../../support/process-table.ts';
import { type CleanedRun, cleanUpRun } from '../processes/live-registry.ts';
import { readLive } from '../processes/read-live.ts';

export interface CleanResult {
  readonly ended: readonly (CleanedRun & { readonly cluster: string })[];
  /** Runs in progress, which were skipped. */
  readonly inProgress: readonly { readonly cluster: string; readonly harnessPid: number }[];
  /** Files in the registry that faultline did not write, which were skipped. */
  readonly unreadable: readonly { readonly path: string; readonly why: string }[];
}

export function clean(liveDirectory: string): CleanResult {
  const ended: (CleanedRun & { readonly cluster: string })[] = [];
  const inProgress: { readonly cluster: string; readonly harnessPid: number }[] = [];
  const unreadable: { readonly path: string; readonly why: string }[] = [];
  for (const file of readLive(liveDirectory)) {
    if (file.kind === 'unreadable') unreadable.push({ path: file.path, why: file.why });
    else if (isAlive(file.run.harness))
      inProgress.push({ cluster: file.run.cluster, harnessPid: file.run.harness.pid });
    else ended.push({ cluster: file.run.cluster, ...cleanUpRun(file.path, file.run) });
  }
  return { ended, inProgress, unreadable };
}

/** One line per finding, for the terminal. */
export function formatCleanResult({ ended, inProgress, unreadable }: CleanResult): string[] {
  return [
    ...ended.map(({ cluster, processes, dataDirectory }) => {
      const names = processes.map(({ name, pid }) => `${name} (${pid})`).join(', ');
      const data = dataDirectory === undefined ? '' : `; removed ${dataDirectory}`;
      return `run ${cluster}: ${names === '' ? 'no process was left' : `killed ${names}`}${data}`;
    }),
    ...inProgress.map(({ cluster, harnessPid }) => `run ${cluster} is in progress (process ${harnessPid}): skipped`),
    ...unreadable.map(({ path, why }) => `${path} is not a run's process list: skipped (${why})`),
  ];
}

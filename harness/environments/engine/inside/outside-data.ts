/** In a container, only the data directory gets disk faults. This judges the files that a node writes elsewhere. */
import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { isDiagnosticFile } from '../../cluster/misses.ts';
import { isDiagnosticLog } from '../../processes/data-files/diagnostic-log.ts';
import { isDataFile } from '../../processes/data-files/live-data.ts';

/** What runtimes and package managers write when a node restarts. */
const toolCache = /\/(__pycache__|node-compile-cache|\.cache|\.npm|go-build\d*)\/|\.so$/;

export async function mayHoldData(path: string, isSynced: boolean): Promise<boolean> {
  if (await isDiagnosticLog(path)) return false;
  // Logs are rotated, and several nodes may delete each other's.
  if (/\.log\b/.test(basename(path)) && !existsSync(path)) return false;
  if (isSynced) return true;
  if (toolCache.test(path)) return false;
  // A log that cannot be read any more gets only a note.
  return !isDiagnosticFile(path) || isDataFile(path).catch(() => false);
}

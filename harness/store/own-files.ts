/** Distinguishes the files that a finished run has written from those that the user has added to its directory. */
import { lstatSync } from 'node:fs';
import { join } from 'node:path';
import { files, maelstromFiles } from './names.ts';

const runFiles: readonly string[] = [
  files.run,
  files.history,
  files.verdict,
  files.schedule,
  files.observations,
  files.report,
  files.messages,
  ...Object.values(maelstromFiles),
];
/** Logs of nodes, client processes and their supervisor, the files of companions, and temporary files left by a killed run. */
const auxiliaryFile = /^((n|c)\d+|keeper)\.log$|^companion-.+-(history\.jsonl|verdict\.json)$|^\..*\.tmp$/;

/** The record does not list the nodes, whose logs are named by role. A log that was written later is the user's. */
export function isOwnFile(name: string, directory: string, { verdictFile, ownFiles }: Contents): boolean {
  if (ownFiles.includes(name) || auxiliaryFile.test(name)) return true;
  const writtenMs = (file: string): number => lstatSync(join(directory, file)).mtimeMs;
  return /(\d|-keeper)\.log$/.test(name) && writtenMs(name) <= writtenMs(verdictFile);
}

interface Contents {
  readonly verdictFile: string;
  readonly ownFiles: readonly string[];
}

export const contents = {
  run: { verdictFile: files.verdict, ownFiles: runFiles },
  races: { verdictFile: files.races, ownFiles: [files.races, files.report] },
};

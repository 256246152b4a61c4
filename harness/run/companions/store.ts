/** The files of companions. Their histories and verdicts are in the main run's directory, and a problem gets its own. */
import { copyFile, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomic } from '../../store/atomic-file.ts';
import { files } from '../../store/names.ts';
import { serialise } from '../../store/run-record.ts';
import type { RunOutcome } from '../check-run.ts';

export const companionHistoryIn = (main: string, workload: string): string =>
  join(main, files.ofCompanion(workload, files.history));

export const writeCompanionVerdict = (main: string, { record, verdict }: RunOutcome): Promise<void> =>
  writeFileAtomic(join(main, files.ofCompanion(record.workload, files.verdict)), serialise(verdict));

/** Gives the directory of a companion's problem its history, and the logs of the cluster. */
export async function copyEvidence(main: string, workload: string, directory: string): Promise<void> {
  await copyFile(companionHistoryIn(main, workload), join(directory, files.history));
  for (const name of await readdir(main))
    if (name.endsWith('.log')) await copyFile(join(main, name), join(directory, name));
}

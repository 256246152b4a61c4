import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { monotonicMs } from '../../../../checkers/parallel/runtime.ts';
import { checkFile } from '../../../../harness/cli/check/check-file.ts';
import { readingOf } from '../../../../harness/cli/check/reading-options.ts';
import { checksOfRun } from '../../../../harness/cli/check/run-checks.ts';
import type { SimulatedRun } from '../../../../harness/extensions/simulation/seeds/one-run.ts';
import { writeRecords } from '../../../../harness/run/stored-run.ts';
import { files } from '../../../../harness/store/names.ts';

export async function storeRun(directory: string, run: SimulatedRun) {
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, files.history), run.history);
  await writeRecords(directory, run);
}

export const checkStored = async (directory: string) => (await checkDirectory(directory)).verdict;

/** As `faultline check RUN` does. */
export async function checkDirectory(directory: string) {
  const path = join(directory, files.history);
  const limits = { sinceMs: monotonicMs(), timeMs: 600_000, memoryBytes: 2 ** 33, onSigint: () => undefined };
  const request = { file: path, path, reading: readingOf({}, undefined), properties: await checksOfRun(path) };
  return checkFile(request, { ...limits, signal: new AbortController().signal });
}

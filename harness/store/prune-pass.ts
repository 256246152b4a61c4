/** Deletes the history, logs and report of a run that passed. Its two records stay, for `runs` and `--resume`, and so do the user's files. */
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { readRunRecord, writeRunRecord } from './layout.ts';
import { files } from './names.ts';
import { contents, isOwnFile } from './own-files.ts';

const keptFiles: readonly string[] = [files.run, files.verdict];

export async function prunePass(directory: string): Promise<void> {
  const read = await readRunRecord(directory);
  if (!read.ok) return;
  const bulky = (await readdir(directory, { withFileTypes: true }))
    .filter((entry) => entry.isFile() && isOwnFile(entry.name, directory, contents.run))
    .map(({ name }) => name)
    .filter((name) => !keptFiles.includes(name));
  if (bulky.length === 0) return;
  await writeRunRecord(directory, { ...read.record, leftOut: [...(read.record.leftOut ?? []), ...bulky] });
  await Promise.all(bulky.map((name) => rm(join(directory, name), { force: true })));
}

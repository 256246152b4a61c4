/** Deletes the history, logs and report of a run that passed. Its two records stay, for `runs` and `--resume`. */
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { readRunRecord, writeRunRecord } from './layout.ts';
import { files } from './names.ts';

const keptFiles: readonly string[] = [files.run, files.verdict];

export async function prunePass(directory: string): Promise<void> {
  const read = await readRunRecord(directory);
  if (!read.ok) return;
  const bulky = (await readdir(directory)).filter((name) => !keptFiles.includes(name));
  if (bulky.length === 0) return;
  await writeRunRecord(directory, { ...read.record, leftOut: [...(read.record.leftOut ?? []), ...bulky] });
  await Promise.all(bulky.map((name) => rm(join(directory, name), { recursive: true, force: true })));
}

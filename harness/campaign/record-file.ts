/** Reads and writes the records of campaigns, shards and soaks. */
import { mkdir, readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { z } from 'zod';
import { writeFileAtomic } from '../store/atomic-file.ts';

/** Writes the record as it is at the time of the call. */
export async function writeRecord(path: string, record: object, indent?: number): Promise<void> {
  const text = `${JSON.stringify(record, null, indent)}\n`;
  await mkdir(dirname(path), { recursive: true });
  await writeFileAtomic(path, text);
}

/** Undefined if the record is missing or unreadable. */
export const readRecord = <Content>(path: string, schema: z.ZodType<Content>): Promise<Content | undefined> =>
  readFile(path, 'utf8')
    .then((text) => schema.parse(JSON.parse(text)))
    .catch(() => undefined);

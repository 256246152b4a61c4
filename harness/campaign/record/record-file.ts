/** Reads and writes the records of campaigns, shards and soaks. */

import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { z } from 'zod';
import { writeFileAtomic } from '../../store/atomic-file.ts';
import { readRecord as readStored } from '../../store/layout.ts';
import type { Format } from '../../store/migrate.ts';

/** Writes the record as it is at the time of the call. */
export async function writeRecord(path: string, record: object, indent?: number): Promise<void> {
  const text = `${JSON.stringify(record, null, indent)}\n`;
  await mkdir(dirname(path), { recursive: true });
  await writeFileAtomic(path, text);
}

/** Undefined if the record is missing or unreadable. @throws NewerFormatError */
export async function readRecord<Content>(
  path: string,
  format: Format,
  schema: z.ZodType<Content>,
): Promise<Content | undefined> {
  const read = await readStored(path, format, schema);
  return read.ok ? read.record : undefined;
}

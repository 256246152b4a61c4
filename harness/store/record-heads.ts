import { closeSync, constants, openSync, readFileSync, readSync } from 'node:fs';
import { join } from 'node:path';
import type { z } from 'zod';
import { files } from './names.ts';
import { runRecordSchema, verdictRecordSchema } from './run-record.ts';

const runHead = runRecordSchema.pick({
  commit: true,
  system: true,
  workload: true,
  nemesis: true,
  environment: true,
  seed: true,
  bugs: true,
  startedAt: true,
  campaign: true,
  command: true,
  operations: true,
});
const verdictHead = verdictRecordSchema.pick({ verdict: true, why: true, diagnosis: true });

/** The fields that a run listing needs. They come first in the records, which are about ten times larger. */
export type RunHead = z.infer<typeof runHead>;
export type VerdictHead = z.infer<typeof verdictHead>;

/** Undefined if the record is missing or unreadable. */
export const readRunHead = (directory: string): RunHead | undefined =>
  read(join(directory, files.run), 'opsPerSecond', runHead);
export function readVerdictHead(directory: string): VerdictHead | undefined {
  const path = join(directory, files.verdict);
  const head = read(path, 'findings', verdictHead);
  // The diagnosis may also come after the findings.
  return head?.verdict === 'violation' && head.diagnosis === undefined ? read(path, undefined, verdictHead) : head;
}

/** Parses the fields before `next`, or all fields if `next` is undefined. */
function read<Head>(path: string, next: string | undefined, schema: z.ZodType<Head>): Head | undefined {
  let file: number | undefined;
  try {
    // A symlink could point outside the store.
    file = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW);
    const head = next === undefined ? undefined : parseHead(file, next);
    return schema.safeParse(head ?? JSON.parse(readFileSync(file, 'utf8'))).data;
  } catch {
    return undefined;
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

const buffer = new Uint8Array(16 * 1024);
const decoder = new TextDecoder();

/**
 * Parses the fields before `next`, relying on the format of `serialise`: only a top-level field starts a line with
 * exactly two spaces, because strings contain no line breaks. Undefined if `next` is not in the first chunk or the file
 * has another format.
 */
function parseHead(file: number, next: string): unknown {
  const text = decoder.decode(buffer.subarray(0, readSync(file, buffer, 0, buffer.length, 0)));
  const end = text.indexOf(`,\n  "${next}":`);
  return end < 0 ? undefined : JSON.parse(`${text.slice(0, end)}}`);
}

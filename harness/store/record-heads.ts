import { closeSync, constants, existsSync, openSync, readFileSync, readSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import type { z } from 'zod';
import { runHead, type StoredHead, type VerdictHead, verdictHead } from './head.ts';
import { type Format, migrating } from './migrate.ts';
import { files } from './names.ts';
import { headOfRaces, unfinishedRaces } from './race-head.ts';
import { raceRecordSchema } from './race-record.ts';
import { isRunning } from './running.ts';
import { kindOf } from './stored-directory.ts';

/** Undefined if the directory holds neither races nor a readable run. A symlink could point outside the store. */
export function readHead(directory: string, followsLinks = false): StoredHead | undefined {
  // In this order, because a run writes its verdict before it removes its marker.
  const wasRunning = isRunning(directory);
  const head = readRecords(directory, followsLinks);
  return wasRunning && head !== undefined && head.verdict === undefined ? { ...head, isRunning: true } : head;
}

function readRecords(directory: string, followsLinks: boolean): StoredHead | undefined {
  const pathOf = (name: string): string => {
    const path = join(directory, name);
    return followsLinks && existsSync(path) ? realpathSync(path) : path;
  };
  const run = read(pathOf(files.run), 'run', 'faults', runHead);
  if (run !== undefined) return { kind: 'run', run, verdict: readVerdictHead(pathOf(files.verdict)) };
  if (kindOf(directory) !== 'races') return undefined;
  const record = read(pathOf(files.races), 'races', undefined, raceRecordSchema);
  if (record !== undefined) return headOfRaces(record);
  const unfinished = unfinishedRaces(directory);
  return unfinished && { kind: 'races', run: unfinished, verdict: undefined };
}

function readVerdictHead(path: string): VerdictHead | undefined {
  const head = read(path, 'verdict', 'findings', verdictHead);
  // The diagnosis may also come after the findings.
  return head?.verdict === 'violation' && head.diagnosis === undefined
    ? read(path, 'verdict', undefined, verdictHead)
    : head;
}

/** Parses the fields before `next`, or all fields if `next` is undefined. */
function read<Head>(
  path: string,
  format: Format,
  next: string | undefined,
  current: z.ZodType<Head>,
): Head | undefined {
  const schema = migrating(format, current, path);
  let file: number | undefined;
  try {
    file = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW);
    const head = next === undefined ? undefined : schema.safeParse(parseHead(file, next)).data;
    return head ?? schema.safeParse(JSON.parse(readFileSync(file, 'utf8'))).data;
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

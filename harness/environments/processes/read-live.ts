/** Reads the registry of runs in progress. It is a separate module, so that the supervisor of each run does not load zod. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { type LiveRun, liveSuffix } from './live-registry.ts';

const identity = z.object({ pid: z.int().positive(), started: z.string() });
const schema = z.object({
  cluster: z.string(),
  harness: identity,
  keeper: identity,
  processes: z.array(identity.extend({ name: z.string() })),
  dataDirectory: z.string().nullable(),
});

export type LiveFile =
  | { readonly kind: 'run'; readonly path: string; readonly run: LiveRun }
  | { readonly kind: 'unreadable'; readonly path: string; readonly why: string };

export function readLive(liveDirectory: string): LiveFile[] {
  return namesIn(liveDirectory)
    .filter((name) => name.endsWith(liveSuffix))
    .map((name) => readOne(join(liveDirectory, name)));
}

function readOne(path: string): LiveFile {
  try {
    return { kind: 'run', path, run: schema.parse(JSON.parse(readFileSync(path, 'utf8'))) };
  } catch (error) {
    return { kind: 'unreadable', path, why: error instanceof Error ? error.message : String(error) };
  }
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}

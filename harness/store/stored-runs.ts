import { readdir } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { normalizeNemesis } from '../support/format.ts';
import type { RunHead } from './head.ts';
import { isListedDirectory } from './listed-directories.ts';
import { readHead } from './record-heads.ts';
import type { OutcomeCounts, RunRecord, VerdictKind } from './run-record.ts';

/** An entry in a listing of runs and races. */
export interface StoredRun extends Omit<RunHead, 'operations' | 'command' | 'commit' | 'campaign'> {
  /** Absolute path. */
  readonly directory: string;
  readonly operations: OutcomeCounts;
  /** `interrupted`: the run ended without a verdict. */
  readonly verdict: VerdictKind | 'running' | 'interrupted';
  readonly why: string;
}

export type RunFilter = Partial<Pick<StoredRun, 'system' | 'workload' | 'nemesis' | 'verdict'>>;

/**
 * Lists up to `limit` runs that match `filter`, newest first. Directory names start with the time, so only as many
 * records are read as necessary.
 */
export async function storedRuns(store: string, filter: RunFilter = {}, limit = Infinity): Promise<StoredRun[]> {
  const conditions = Object.entries(filter) as [keyof RunFilter, string][];
  const found: StoredRun[] = [];
  for (const directory of (await runDirectories(resolve(store))).sort(newestFirst)) {
    if (found.length >= limit) break;
    const run = readRun(directory);
    if (run !== undefined && conditions.every(([field, value]) => matches(run, field, value))) found.push(run);
  }
  return found;
}

/** The order of faults in a nemesis is irrelevant. */
const matches = (run: StoredRun, field: keyof RunFilter, value: string): boolean =>
  field === 'nemesis' ? normalizeNemesis(run.nemesis) === normalizeNemesis(value) : run[field] === value;

function readRun(directory: string): StoredRun | undefined {
  const head = readHead(directory, true);
  if (head === undefined) return undefined;
  const { command: _command, commit: _commit, campaign: _campaign, ...run } = head.run;
  const { verdict = head.isRunning ? 'running' : 'interrupted', why = '' } = head.verdict ?? {};
  return { directory, ...run, operations: totalOf(run), verdict, why };
}

/** All operations of the run, over every phase and kind. */
export function totalOf(run: Pick<RunRecord, 'operations'>): OutcomeCounts {
  const total = { ok: 0, failed: 0, unknown: 0 };
  for (const counts of Object.values(run.operations).flatMap((kinds) => Object.values(kinds))) {
    total.ok += counts.ok;
    total.failed += counts.failed;
    total.unknown += counts.unknown;
  }
  return total;
}

const newestFirst = (a: string, b: string): number =>
  basename(a) < basename(b) ? 1 : basename(a) > basename(b) ? -1 : 0;

async function runDirectories(store: string): Promise<string[]> {
  const groups = await subdirectories(store);
  const inside = await Promise.all(groups.map(subdirectories));
  return inside.flat();
}

async function subdirectories(path: string): Promise<string[]> {
  const entries = await readdir(path, { withFileTypes: true }).catch((error: NodeJS.ErrnoException) => {
    // Nothing has been stored yet, or runs are being deleted concurrently.
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return [];
    throw error;
  });
  return entries.filter(isListedDirectory).map((entry) => join(path, entry.name));
}

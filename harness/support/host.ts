/** Access to the host: random seeds, the time of day, writable directories and available memory. */

import { accessSync, constants, existsSync, mkdirSync, statSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { availableMemory } from './available-memory.ts';
import { crypto } from './builtins.ts';
import { describeDiskError } from './disk-errors.ts';
import { UsageError } from './errors.ts';

/** A seed that is short enough to type. */
export const freshSeed = (): number => crypto().randomInt(1, 1_000_000_000);

export const now = (): Date => new Date();

/** Monotonic milliseconds, for checker time budgets. */
export const monotonicMs = (): number => performance.now();

/** @throws UsageError if the directory is not writable */
export function requireWritable(directory: string): void {
  try {
    makeWritable(directory);
  } catch (error) {
    throw new UsageError(
      `--store: cannot write to '${directory}': ${describeDiskError(error) ?? (error as Error).message}`,
      {
        cause: error,
      },
    );
  }
}

/** Creates a directory with its parents. @throws the system's error if it cannot be created or written to. */
export function makeWritable(directory: string): void {
  // Check access first: on a read-only file system, mkdir fails with a different error.
  const above = nearestExisting(directory);
  accessSync(above, constants.W_OK | constants.X_OK);
  // Node's recursive mkdir never returns where mkdir always fails with ENOENT, as in /proc.
  const levels = relative(above, directory).split(sep);
  for (let level = 1; level <= levels.length; level++) makeDirectory(join(above, ...levels.slice(0, level)));
}

/** Creates one level. Succeeds if another process created it first. */
function makeDirectory(path: string): void {
  try {
    mkdirSync(path);
  } catch (error) {
    if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) throw error;
  }
}

/** The path itself if it exists, or else its nearest existing ancestor. */
const nearestExisting = (path: string): string =>
  existsSync(path) || dirname(path) === path ? path : nearestExisting(dirname(path));

/** Starts measuring event loop lag, which matters because this event loop orders the history. */
export function watchLoopLag(until?: AbortSignal): () => { p50Ms: number; p99Ms: number; maxMs: number } {
  const resolutionMs = 10;
  const histogram = monitorEventLoopDelay({ resolution: resolutionMs });
  histogram.enable();
  until?.addEventListener('abort', () => histogram.disable());
  // The histogram holds intervals between ticks: what exceeds the resolution is lag.
  const lagMs = (ns: number): number => Math.max(0, Math.round(ns / 1e4 - resolutionMs * 100) / 100);
  return () => ({
    p50Ms: lagMs(histogram.percentile(50)),
    p99Ms: lagMs(histogram.percentile(99)),
    maxMs: lagMs(histogram.max),
  });
}

/** Estimated memory of one node, including container overhead. */
const nodeBytes = 100 * 2 ** 20;
const harnessBytes = 200 * 2 ** 20;

/** How many clusters of this size, each with its harness, fit into the available memory. Never less than one. */
export const clustersThatFit = (nodes: number): number =>
  Math.max(1, Math.floor((0.9 * availableMemory()) / (nodes * nodeBytes + harnessBytes)));

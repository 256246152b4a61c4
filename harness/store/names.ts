import { crypto } from '../support/builtins.ts';

/**
 * The layout of a store:
 *
 * ```text
 * store/latest -> raft-kv-register-partition/20261120T093630.123Z-42
 * store/raft-kv-register-partition/latest -> 20261120T093630.123Z-42
 * store/raft-kv-register-partition/20261120T093630.123Z-42/{run.json, history.jsonl, verdict.json, schedule.json, report.html, n1.log, ...}
 * ```
 */
export const files = {
  run: 'run.json',
  history: 'history.jsonl',
  verdict: 'verdict.json',
  schedule: 'schedule.json',
  report: 'report.html',
  observations: 'observations.json',
  /** Only after a violation. */
  violation: 'violation.json',
  requests: 'requests.json',
  /** Only in an exported archive: a directory with the system file. */
  system: 'system',
  /** Only after replays have measured how often the run fails. */
  reproduction: 'reproduction.json',
  /** Only if shrinking has found that a recipe repeats the violation better than a replay. */
  recipe: 'recipe.json',
  /** In place of the first four, for `faultline race`. */
  races: 'races.json',
  /** The findings of a recording, as entries for the system's file. */
  savedRaces: 'races.yaml',
  /** Only for Maelstrom nodes. */
  messages: 'messages.jsonl',
  /** The history or the verdict of a workload that shared the cluster. */
  ofCompanion: (workload: string, file: string): string => `companion-${fileName(workload)}-${file}`,
  nodeLog: (node: string): string => `${fileName(node)}.log`,
} as const;

/** What `faultline maelstrom test` adds to a run's directory. */
export const maelstromFiles = {
  results: 'results.edn',
  history: 'history.edn',
  text: 'history.txt',
  log: 'jepsen.log',
  /** A directory with a second name for each node's log. */
  nodeLogs: 'node-logs',
} as const;

/**
 * The nodes' data after a violation. It cannot be redacted, so it must not leave the machine implicitly. `serve`, the
 * workers of a queue and GitHub's artifact upload all skip hidden files.
 */
export const keptDataDirectory = '.data';

/** It holds only files, so no reader of the store takes it for a directory of runs. */
export const soaksDirectoryName = 'soaks';

export const latest = 'latest';

/** `20261120T093630.123Z`: sorts by time, and is safe in file names and shell commands. */
export const compactTime = (time: Date): string => time.toISOString().replaceAll(/[-:]/g, '');

const maxNameLength = 60;

/**
 * Makes a name safe for any file system and prevents path traversal. A truncated name ends with a digest of the
 * original, so that long names stay distinct.
 */
export function fileName(name: string): string {
  const clean = name.replaceAll(/[^A-Za-z0-9._+,=]+/g, '-').replaceAll(/^[-.]+|[-.]+$/g, '');
  if (clean === '') return 'unnamed';
  if (clean.length <= maxNameLength) return clean;
  const hash = crypto().createHash('sha256').update(name).digest('hex');
  return `${clean.slice(0, maxNameLength - 9)}-${hash.slice(0, 8)}`;
}

import type { RunDot } from './overview.ts';

/** The result of `faultline crash`, as its page and `--json` show it. */
export interface CrashSearchResult {
  readonly verdict: 'pass' | 'violation' | 'undecided' | 'error';
  readonly why: string;
  /** The most severe first. */
  readonly findings: readonly CrashFinding[];
  readonly points: readonly PointResult[];
  /** What keeps the search from passing, apart from its findings. */
  readonly gaps: readonly string[];
  readonly notes: readonly string[];
}

export interface CrashFinding {
  readonly title: string;
  /** `unconfirmed`: a node failed only once, or for an address that a parallel run may have had. */
  readonly status: 'violation' | 'accepted' | 'unconfirmed';
  /** The crash of the example, its last file operations and its consequences, line by line. */
  readonly explanation: readonly string[];
  /** The names of all points at which it occurred. */
  readonly points: readonly string[];
  readonly example: RunDot;
}

export interface PointResult {
  readonly name: string;
  readonly status: 'pass' | 'violation' | 'undecided' | 'did not recur' | 'not tested';
  /** The effects with which it was reached, such as `kill` and `tear`. */
  readonly effects: readonly string[];
  /** The ids of its runs. */
  readonly runs: readonly string[];
}

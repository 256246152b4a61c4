/**
 * Options of `testKeptFindings`.
 *
 * @example
 * import type { KeptOptions } from 'faultline/vitest';
 *
 * export const options: KeptOptions = { findings: ['lost-write-kill'], options: { binary: 'build/debug/db' } };
 */
export interface KeptOptions {
  /** Names, files or directories. Default: all files in `faultline-findings`. */
  readonly findings?: readonly string[];
  /** Goes on until a fix is confirmed, like `faultline test --confirm`. Default: a quick check. */
  readonly confirm?: boolean;
  /** Replace options of the system. */
  readonly options?: Readonly<Record<string, string>>;
  /** Default: `faultline-accepted.yaml`. */
  readonly acceptFile?: string;
  /** The config file. Default: the one in the working directory. */
  readonly config?: string;
  /** Receives the replays that fail. Default: `store`. */
  readonly store?: string;
}

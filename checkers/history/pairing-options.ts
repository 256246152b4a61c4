import type { ErrorMeaning } from './unclear-errors.ts';

export interface PairingOptions {
  /**
   * What to do if a process continues after an unknown outcome. `accept` is sound for linearizability, but not for
   * properties of sessions. Default: `refuse`.
   *
   * Jepsen retires such a process. `accept` produces a warning: linearizability depends only on intervals, but the
   * indeterminate operation may take effect after later operations of the same process.
   */
  readonly reuse?: 'refuse' | 'accept';
  /** New names for operations, by their names in the file. A name that does not occur produces a warning. */
  readonly rename?: Readonly<Record<string, string>>;
  /** Operations to leave out, by their names in the file. A name that does not occur produces a warning. */
  readonly ignore?: readonly string[];
  /**
   * What it means if an operation's unread field is false or has a given value, as in
   * `{ 'cas.swapped': 'fail', 'write.status=412': 'fail' }`. In a file of Porcupine's,
   * also the meaning of the errors that contain each text, as in `{ ErrNoKey: 'absent' }`.
   */
  readonly errors?: Readonly<Record<string, ErrorMeaning>>;
  /** Number of operations to preallocate. An overestimate costs no memory; an underestimate costs some time. */
  readonly operationsExpected?: number;
  /** Called periodically. It may throw to abort reading. */
  readonly checkpoint?: () => void;
}

/** Processing this many events takes 1 to 2 ms. */
export const eventsPerCheckpoint = 8192;

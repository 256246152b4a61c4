import type { RowChange } from '../../checker/outcome.ts';
import type { ProxiedConnection, Reply, Statement } from '../statements/exchange.ts';
import type { ContentAccess, StartData } from './contents.ts';
import type { RowUse } from './row-use.ts';

/** The tables or Redis keys that a statement may touch. It errs towards too many. `*` stands for all. */
export interface Access {
  /**
   * - `none`: it neither touches data nor waits for a lock, as `BEGIN`, `SELECT 1`, `PING` or a catalog query;
   * - `session`: it only uses the state of its connection, as `SET` or `SELECT lastval()`;
   * - `end`: `COMMIT`, `ROLLBACK`, or a rollback to a savepoint;
   * - `read`: it only reads, without asking for a lock;
   * - `lock`: it only reads or locks, as `SELECT … FOR UPDATE` or an advisory lock. What it locks is in `writes`.
   */
  readonly kind: 'none' | 'session' | 'end' | 'read' | 'lock' | 'write';
  /** Named as in `RowChange.table`, or as in the field `key` of a Redis row. */
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** Narrows the tables to rows and columns, if that is possible. */
  readonly rows?: (reply: Reply | undefined) => RowUse[] | undefined;
  /** The statement must not run before this, or its effect would be missed. Never rejects. */
  readonly ready?: Promise<void>;
}

/**
 * A database whose changes can be listed and undone, at a cost that does not depend on its size. The application stays
 * connected. Calls must not overlap. Each rejects after a timeout, and the next call then works again.
 */
export interface TrackedDatabase {
  readonly contents: ContentAccess;
  accessOf(statement: Statement): Access;
  /** Those of the connections whose statement is waiting for a lock or in a blocking pop right now. */
  blocked(connections: readonly ProxiedConnection[]): Promise<ProxiedConnection[]>;
  /** The net committed changes since the checkpoint, or else since the tracking began. A message is a new row. */
  changes(): Promise<RowChange[]>;
  /** The effects that `changes` may miss, as sentences for the result. */
  limits?(): readonly string[];
  checkpoint(): Promise<void>;
  /** Undoes `changes`. Sequences keep their values, so generated ids differ between executions. Ends blocking pops. */
  restore(): Promise<void>;
  /** Ends blocking pops, as if they had timed out. */
  unblock?(): Promise<void>;
  /** Undoes everything since the tracking began, also in sequences, and drops the checkpoint. Then loads `data`. */
  reset(data?: StartData): Promise<void>;
  /**
   * Moves each sequence to a range of its own, so that the ids of two tables are never equal by chance. Each `round`
   * starts elsewhere in the ranges. Redis has no sequences, so there it raises the keys in `counters`.
   */
  spreadIds(round: number, counters?: readonly string[]): Promise<void>;
  /** After a restore: returns the sequences to their values at the checkpoint, or before `spreadIds` moved them. */
  rewindIds?(): Promise<void>;
  close(): Promise<void>;
}

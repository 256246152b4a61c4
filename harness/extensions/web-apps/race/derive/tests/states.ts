/** Copies the data that a request is about to see. The statements that have passed show what must be read again. */

import { setTimeout as wait } from 'node:timers/promises';
import { defined } from '../../../../../support/defined.ts';
import { wordSet } from '../../../../../support/word-set.ts';
import type { Sql } from '../../../databases/sql/reader.ts';
import type { ProxiedConnection } from '../../../databases/statements/exchange.ts';
import {
  type ContentReader,
  type Contents,
  isSameContents,
  TooManyRows,
} from '../../../databases/tracking/contents.ts';
import type { TrackedDatabase } from '../../../databases/tracking/tracked-database.ts';
import type { Step } from '../../traffic/step.ts';

export interface State {
  /** By role. */
  readonly data: Readonly<Record<string, Contents>>;
  /** Rises whenever the tests remove rows by themselves, as between two tests. */
  readonly epoch: number;
  /** The tables into which the tests have inserted by themselves in this epoch, as `role/table`. */
  readonly filled: ReadonlySet<string>;
}

/** Whether the rows that one request refers to are likely to exist for the other. */
export const areRelated = (a: State | undefined, b: State | undefined): boolean =>
  a?.epoch === b?.epoch ||
  Object.entries(a?.data ?? {}).every(([role, contents]) => b !== undefined && isSameContents(contents, b.data[role]!));

interface Database {
  readonly reader: ContentReader;
  /** The tables and keys that were written since it was read. */
  changed: Set<string>;
  /** By connection, those of its open transaction. The most recent connection is the last. */
  readonly uncommitted: Map<ProxiedConnection, Set<string>>;
}

const maxBusyMs = 10_000;
/** These could do anything as far as a race is concerned, and some frameworks send them for every test. */
const keepsRows = (sql: Sql | undefined): boolean =>
  sql !== undefined &&
  (sql.startsWith('set constraints') ||
    (sql.startsWith('alter table') && sql.has('enable trigger', 'disable trigger')));
const removesRows = wordSet('rollback truncate delete drop flush flushall flushdb');

export class States {
  readonly #tracked: ReadonlyMap<string, TrackedDatabase>;
  /** By role and name. */
  readonly #databases = new Map<string, Database>();
  /** By role, the name of the database whose tables were used last. Tests often create their own. */
  readonly #current = new Map<string, string | undefined>();
  #epoch = 0;
  #filled: ReadonlySet<string> = new Set();
  #tooLarge: Error | undefined;
  #reading: Promise<unknown> = Promise.resolve();

  constructor(tracked: ReadonlyMap<string, TrackedDatabase>) {
    this.#tracked = tracked;
  }

  /** The application's tables that could not be read in the end, each with the reason. */
  get unreadable(): [table: string, why: string][] {
    return [...this.#tracked.keys()].flatMap((role) => [...this.#databaseOf(role).reader.unreadable]);
  }

  /** `isDirect`: a test has sent it outside any request. */
  onStep({ role, kind, sql, verb, access, exchange: { connection } }: Step, isDirect: boolean): void {
    if (!this.#tracked.has(role)) return;
    const { changed, uncommitted } = this.#databaseOf(role, connection.database);
    const namesIn = (all: Iterable<string>): string[] => Array.from(all, (name) => name.slice(role.length + 1));
    if (namesIn(access.reads).some((name) => name !== '*')) this.#current.set(role, connection.database);
    const open = uncommitted.get(connection) ?? new Set<string>();
    const written = kind === 'write' && !keepsRows(sql[0]) ? namesIn(access.writes) : [];
    const isEnded = sql.some((one) => one.has('rollback')) || !connection.isInTransaction;
    for (const name of [...written, ...(isEnded ? open : [])]) changed.add(name);
    for (const name of written) open.add(name);
    if (isDirect && open.size > 0 && removesRows.has(verb)) this.#beginEpoch();
    if (isDirect && verb === 'insert' && [...access.writes].some((name) => !this.#filled.has(name)))
      this.#filled = new Set([...this.#filled, ...access.writes]);
    uncommitted.delete(connection);
    if (connection.isInTransaction && open.size > 0) uncommitted.set(connection, open);
  }

  onClose(connection: ProxiedConnection): void {
    for (const { changed, uncommitted } of this.#databases.values()) {
      for (const name of uncommitted.get(connection) ?? []) changed.add(name);
      if (uncommitted.delete(connection)) this.#beginEpoch();
    }
  }

  /** `seesTransactions`: the request runs in the test's process, and so probably in its transaction. */
  capture(seesTransactions: boolean): Promise<State | Error> {
    return this.#inTurn(async () => {
      const data: Record<string, Contents> = {};
      try {
        for (const role of this.#tooLarge ? [] : this.#tracked.keys())
          data[role] = await read(this.#databaseOf(role), seesTransactions);
        return this.#tooLarge ?? { data, epoch: this.#epoch, filled: this.#filled };
      } catch (error) {
        if (error instanceof TooManyRows) this.#tooLarge = error;
        return error as Error;
      }
    });
  }

  disconnect(): Promise<unknown> {
    return this.#inTurn(() => Promise.all(Array.from(this.#databases.values(), ({ reader }) => reader.disconnect())));
  }

  #beginEpoch(): void {
    this.#epoch++;
    this.#filled = new Set();
  }

  #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#reading.then(work);
    this.#reading = result;
    return result;
  }

  #databaseOf(role: string, name = this.#current.get(role)): Database {
    const key = `${role}/${name}`;
    if (!this.#databases.has(key)) {
      const reader = defined(this.#tracked.get(role), 'each database of the recording is tracked').contents.reader(
        name,
      );
      this.#databases.set(key, { reader, changed: new Set(['*']), uncommitted: new Map() });
    }
    return this.#databases.get(key)!;
  }
}

async function read(database: Database, seesTransactions: boolean): Promise<Contents> {
  const { reader, uncommitted } = database;
  for (const endMs = performance.now() + maxBusyMs; performance.now() < endMs; await wait(1)) {
    const { changed } = database;
    // PostgreSQL's Sync ends an implicit transaction without a statement.
    for (const [connection, names] of uncommitted) {
      if (connection.isInTransaction) continue;
      for (const name of names) changed.add(name);
      uncommitted.delete(connection);
    }
    const open = seesTransactions && [...uncommitted.keys()].findLast(({ protocol }) => protocol !== 'redis');
    const reading = open ? open.borrow!((query) => reader.read(changed, query)) : reader.read(changed);
    if (reading === undefined) continue;
    database.changed = new Set();
    return reading.catch((error: unknown) => {
      database.changed.add('*');
      throw error;
    });
  }
  throw new Error(`the connection with the test's transaction was busy for ${maxBusyMs / 1000} s`);
}

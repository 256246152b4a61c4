/** All data of a database at one moment. Successive copies share what has not changed. */
import type { NamedRow, NamedRows } from '../../../../../system-under-test/contract/role-state.ts';
import type { Query } from '../statements/exchange.ts';

/** The images of a table's rows, in groups. A group that two copies share is the same object. */
export type Buckets = readonly (readonly string[])[];

/** By table. Redis has the one table `keys`. */
export type Contents = ReadonlyMap<string, Buckets>;

/** The rows that some tables are to have. The other tables keep those of the migrations. */
export type StartData = Contents | NamedRows;

export const isContents = (data: StartData): data is Contents => data instanceof Map;

export const maxCopiedRows = 500_000;

export class TooManyRows extends Error {
  constructor() {
    super(`it has more than ${maxCopiedRows.toLocaleString('en-US')} rows (the limit)`);
  }
}

/** Copies one database again and again. */
export interface ContentReader {
  /** The application's tables that this database lacks, or that have other columns, each with the error. */
  readonly unreadable: ReadonlyMap<string, string>;
  /**
   * Reads only the tables or keys in `changed`, or all for `*`. `inTransaction` replaces the reader's own connection.
   * @throws TooManyRows
   */
  read(changed: ReadonlySet<string>, inTransaction?: Query): Promise<Contents>;
  /** The next `read` connects again. */
  disconnect(): Promise<void>;
}

export interface ContentAccess {
  /** `database` has the application's tables, but need not be the tracked one. */
  reader(database: string | undefined): ContentReader;
  namedRow(table: string, image: string): NamedRow;
}

export const isSameContents = (a: Contents, b: Contents): boolean =>
  a === b || [...a].every(([table, buckets]) => buckets.every((bucket, at) => bucket === b.get(table)?.[at]));

/** The rows of the buckets that are not shared. */
export const onlyIn = (own: Buckets, other: Buckets): string[] =>
  own.filter((bucket, at) => bucket !== other[at]).flat();

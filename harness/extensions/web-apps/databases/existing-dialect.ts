/** How a run gets its own databases and user on an existing server, and stays in them. The user is named like the database. */
import type { Target } from '../../../environments/services/drivers/server.ts';
import type { Syntax } from '../../../environments/services/drivers/sql-tokens.ts';
import type { ByteQueue, Parsing } from './statements/byte-queue.ts';
import type { Side } from './statements/decoder.ts';
import type { Statement } from './statements/exchange.ts';

export type Named = { readonly name: string; readonly owner?: string };

export interface SelectionListener {
  onSelect(database: string): void;
  onPrepare(sql: string): void;
}

export interface ExistingDialect {
  readonly syntax: Syntax;
  /** Clients use these without meaning anyone's data. */
  readonly systemDatabases: readonly string[];
  /** The database to which the account connects for its administration, given the one in its URL. */
  adminDatabase(inUrl: string): string;
  /** A query for `Named` rows. */
  readonly listDatabases: string;
  dropDatabase(name: string): string;
  /** Rejects with the reason if the application is better off with the account than with a user of its own. */
  requireOwnUser?(account: Target, list: (query: string) => Promise<Named[]>): Promise<void>;
  /** `foreign` are the databases that the user must not reach. */
  createUser(user: string, password: string, foreign: readonly string[]): string[];
  /** Each passes on a privilege that migrations may need, and fails if the account or the server lacks it. */
  optionalGrants(user: string): string[];
  /** Lets the user create this database. */
  grantDatabase(user: string, name: string, foreign: readonly string[]): string[];
  dropUser(user: string): string;

  /** Reads what the decoder does not report: the database of a login, and commands that name one without a query. */
  readSelections(fromClient: ByteQueue, listener: SelectionListener): Parsing;
  /**
   * Makes a client that only prefers TLS continue without it. It may edit a chunk of the login, or return the reply that
   * the client gets instead of the server's.
   */
  declineTls(side: Side, chunk: Buffer): string | undefined;
  /** What the privileges of the run's user guarantee for statements that are not checked. Part of a note. */
  readonly withoutChecks: string;
  /** The server sends this text when it refuses a login to a foreign database. */
  readonly refusedLogin?: string;
  /** Whether this error refuses the user a foreign database. */
  isRefusal?(error: string, user: string, statements: readonly Statement[]): boolean;
  /** If a statement makes the server open a connection of its own: the databases that it names, in lower case. */
  connectsTo?(statement: Statement): string[] | undefined;
  /** A system database that may also hold someone's data. */
  readonly maintenance?: {
    readonly database: string;
    /** A query for the `name` of its tables and functions, in lower case. */
    readonly listObjects: string;
    /** Whether a text leaves these objects alone. */
    onlyAdministers(sql: string, objects: ReadonlySet<string>): boolean;
  };
}

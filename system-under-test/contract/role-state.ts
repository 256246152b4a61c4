/** How the harness reads the state of a role: the rows of a database, and the calls that a mock received. */
import type { Json } from './json.ts';

export type Row = Readonly<Record<string, Json>>;

/** By column. */
export type NamedRow = Readonly<Record<string, string | number | boolean | null>>;
/** By table. */
export type NamedRows = Readonly<Record<string, readonly NamedRow[]>>;
/** By role. */
export type RaceRows = Readonly<Record<string, NamedRows>>;

/** A connection to the database of a `service` role. It does not pass through the proxies, and it only reads. */
export interface Database {
  /**
   * Runs one SQL statement, which cannot change data, and returns its rows. For Redis and Valkey, `statement` is the name
   * of a command, `parameters` are its arguments, and the result is its reply.
   *
   * @throws the server's error, or an error after a timeout. The connection must then be closed.
   */
  query(statement: string, parameters?: readonly Json[]): Promise<Json>;
  close(): Promise<void>;
}

/** A request that a mock received. */
export interface MockCall {
  /** The name of the route that matched. A request that matches none has no effect, and is not a call. */
  readonly route: string;
  readonly method: string;
  /** Includes the query string, if any. */
  readonly path: string;
  /** The values of the `:name` segments of the route's path. */
  readonly params: Readonly<Record<string, string>>;
  /** Header names are lower case. */
  readonly headers: Readonly<Record<string, string>>;
  /** Parsed if it is JSON or a form, and otherwise the text. */
  readonly body: Json;
  /** The body of the mock's response. */
  readonly response: Json;
}

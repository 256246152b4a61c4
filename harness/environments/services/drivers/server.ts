import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { ServiceLogin } from '../../../../system-under-test/contract/service.ts';
import type { Endpoint } from '../../../../system-under-test/contract/topology.ts';

/** How to install, find and start one kind of database server. */
export interface Server {
  readonly title: string;
  /** The names that the server's program may have, the preferred one first. */
  readonly programs: readonly string[];
  /** Where packages install it off the `PATH`. One `*` in a path matches versions. */
  readonly directories: readonly string[];
  readonly packages: { readonly apt: string; readonly dnf: string; readonly brew: string };
  readonly image: string;
  /** The operating-system user that its packages create. */
  readonly osUser: string;
  readonly login: Omit<ServiceLogin, 'password'>;
  /** A second user with the same password, which stays a superuser. */
  readonly admin?: string;
  /** A statement that succeeds once the server is ready. */
  readonly probe: string;
  /** One setting, as an argument of `script`. */
  setting(key: string, value: string): string;
  /**
   * Shell code that creates the database on the first start and then replaces itself with the server. It runs in the
   * node's data directory, with the variables `server`, `host`, `port`, `password` and `database`, and the settings as
   * arguments. `flush` makes the new files durable where that matters.
   */
  readonly script: string;
  /**
   * The slow part of `script`, which creates the directory `new` and uses only `server` and `password`. Its result is
   * cached. If `template` is not empty, `script` unpacks that archive instead, and must replace the password.
   */
  readonly initialize?: string;
  /** Imports the client library, which takes too long for every command to do. */
  driver(): Promise<Driver>;
}

export interface Target extends Endpoint, ServiceLogin {
  /** A login with more privileges, for work that needs them. */
  readonly admin?: Pick<ServiceLogin, 'user' | 'password'>;
  /** On an existing server: lists the run's databases, with those that the application has created. */
  readonly databases?: () => Promise<string[]>;
  /** Lets a text hold several MySQL statements, so `Session.read` is no longer sure to only read. */
  readonly multipleStatements?: boolean;
}

export interface Driver {
  /** Aborting `signal` must close the socket at any stage, and reject what is pending. */
  open(target: Target, signal: AbortSignal): Promise<Session>;
}

export interface Session {
  /** The connection object of the client library. */
  readonly client: unknown;
  /** See `Database.query`. */
  read(statement: string, parameters: readonly Json[]): Promise<Json>;
  /** Runs a statement of the harness, which may write. */
  execute(statement: string, parameters?: readonly string[]): Promise<unknown>;
  /** Logs out, so that the server does not log a broken connection. */
  end(): Promise<unknown>;
}

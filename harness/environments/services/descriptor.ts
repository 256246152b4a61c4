/** All that the shared code knows about one kind of database. Each directory has one, and `catalogue.ts` lists them. */
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { ProxyLogin, ServiceKind, ServiceLogin } from '../../../system-under-test/contract/service.ts';
import type { Endpoint } from '../../../system-under-test/contract/topology.ts';
import type { Connection } from './drivers/connection.ts';
import type { Server, Target } from './drivers/server.ts';

export interface DatabaseDescriptor extends Server {
  /** The kind of database that defines its wire protocol. */
  readonly protocol: Exclude<ServiceKind, 'valkey'>;
  /** Present if clients need no password: opens the server's side of a proxied connection, and logs in for them. */
  connectWithLogin?(client: Duplex, server: Endpoint, login: ProxyLogin): Socket;
  /** The Debian release in the containers of the `docker` environment has `packages.apt`. */
  readonly isInDebian: boolean;
  /** The credentials of a container, by the conventions of the official images. `words` is its command. */
  containerLogin(variable: FirstVariable, words: readonly string[]): ServiceLogin & Pick<Target, 'admin'>;
  /** The variables that keep a test's client from using the Unix socket of the developer's server. */
  clientDefaults?(port: number): Record<string, string>;
  /** For SQL: a query for the quoted `name` of each of the application's tables. */
  readonly listTables?: string;
  /** Called once for each role. */
  createRowSecurity?(): RowSecurityControl;
}

/** The value of the first of these environment variables that is not empty. */
export type FirstVariable = (...names: string[]) => string | undefined;

export interface RowSecurityControl {
  /** See `Role.applyRowSecurity`. */
  apply(target: Target): Promise<string | undefined>;
  /** Lets a session see every row. */
  exempt(connection: Connection): Promise<Connection>;
}

/** Where Homebrew installs the programs of a formula. */
export const homebrew = (formula: string): string[] =>
  ['/opt/homebrew', '/usr/local', '/home/linuxbrew/.linuxbrew'].map((prefix) => `${prefix}/opt/${formula}*/bin`);

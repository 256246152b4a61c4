/** Databases that the harness provides for the duration of a run. */

export const serviceKinds = ['postgres', 'mysql', 'redis', 'valkey'] as const;
export type ServiceKind = (typeof serviceKinds)[number];

export interface Service {
  readonly kind: ServiceKind;
  /** Runs the server in a container of this image, even if it is installed. */
  readonly image?: string;
  /** The server's settings. */
  config(): Promise<Readonly<Record<string, string>>>;
  /** Present for an existing server, in which the harness creates a database. */
  url?(): Promise<string>;
}

/** How to log in to the database of a run. */
export interface ServiceLogin {
  readonly user: string;
  readonly password: string;
  /** For Redis and Valkey, its number. */
  readonly database: string;
  /** The query of the connection URL, with its `?`. */
  readonly search?: string;
}

/** The first of each list is the one that applications get. */
export const urlSchemes: Readonly<Record<ServiceKind, readonly [string, ...string[]]>> = {
  postgres: ['postgresql', 'postgres'],
  mysql: ['mysql', 'mariadb'],
  redis: ['redis'],
  valkey: ['redis', 'valkey'],
};

/** `address` is `host:port`. */
export function connectionUrl(kind: ServiceKind, address: string, login: ServiceLogin): string {
  const [user, password, database] = [login.user, login.password, login.database].map(encodeURIComponent);
  const credentials = password === '' ? user : `${user}:${password}`;
  return `${urlSchemes[kind][0]}://${credentials === '' ? '' : `${credentials}@`}${address}/${database}${login.search ?? ''}`;
}

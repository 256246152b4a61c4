/** Databases that the harness provides for the duration of a run. */

export const serviceKinds = ['postgres', 'mysql', 'redis', 'valkey'] as const;
export type ServiceKind = (typeof serviceKinds)[number];

export interface Service {
  readonly kind: ServiceKind;
  /** The name of an SQL database, in place of the default. */
  readonly database?: string;
  /** Runs the server in a container of this image, even if it is installed. */
  readonly image?: string;
  /** The tables or lists that races treat as job queues, beside those that they recognize. `false` for none at all. */
  readonly queues?: readonly string[] | false;
  /** The server's settings. */
  config(): Promise<Readonly<Record<string, string>>>;
  /** Present for an existing server, in which the harness creates a database. */
  url?(): Promise<string>;
}

/** A run's database on an existing server, behind a proxy that refuses the server's other databases. */
export interface GuardedDatabase {
  /** Describes the first attempt to reach another database. */
  readonly error: string | undefined;
  /** What the proxy could not guarantee. */
  readonly notes: Iterable<string>;
  /** Opens the proxy for one role, and resolves to its port on 127.0.0.1. */
  listenFor(role: string): Promise<number>;
  /** Drops the run's databases and its user. Never rejects. */
  drop(): Promise<void>;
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

/** Lets a proxy log in to Redis or Valkey for a client that sends no password. */
export interface ProxyLogin {
  readonly password: string;
  /** The operating-system users whose connections are logged in. */
  readonly uids: readonly number[];
}

/** The first of each list is the one that applications get. */
const urlSchemes: Readonly<Record<ServiceKind, readonly [string, ...string[]]>> = {
  postgres: ['postgresql', 'postgres'],
  mysql: ['mysql', 'mariadb'],
  redis: ['redis'],
  valkey: ['redis'],
};

/** `address` is `host:port`. */
export function connectionUrl(kind: ServiceKind, address: string, login: ServiceLogin): string {
  const [user, password, database] = [login.user, login.password, login.database].map(encodeURIComponent);
  const credentials = password === '' ? user : `${user}:${password}`;
  return `${urlSchemes[kind][0]}://${credentials === '' ? '' : `${credentials}@`}${address}/${database}${login.search ?? ''}`;
}

export const standardPorts: Readonly<Record<ServiceKind, number>> = {
  postgres: 5432,
  mysql: 3306,
  redis: 6379,
  valkey: 6379,
};

/** Followed by 32 hexadecimal digits, and `-X` on an existing server. So processes can redact passwords that they do not know. */
export const passwordPrefix = 'dbsecret';
const generatedPassword = new RegExp(`${passwordPrefix}[\\da-f]{32}(-X)?`, 'g');

/** Redacts generated passwords, and those in the URLs of databases. */
export const withoutPasswords = (text: string): string =>
  text
    .replaceAll(generatedPassword, '***')
    .replaceAll(/\b((?:postgres(?:ql)?|mysql|mariadb):\/\/[^\s:/@"]*:)[^\s/@"]+@/g, '$1***@');

/** With one of these, a client would bypass the proxy or use a database that is not the run's. */
const overridingParameter = /^(host|hostaddr|port|(unix_)?socket(path)?|service|db|dbname|database|user|password)$/i;

/** @throws an error without the text, which may hold a password */
export function parseServiceUrl(
  kind: ServiceKind,
  text: string,
): ServiceLogin & { readonly host: string; readonly port: number } {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const schemes = urlSchemes[kind];
  if (url === undefined || url.hostname === '' || url.hash !== '' || !schemes.includes(url.protocol.slice(0, -1)))
    throw new Error(`expected ${schemes[0]}://USER:PASSWORD@HOST:PORT/DATABASE, with special characters URL-encoded`);
  const overriding = [...url.searchParams.keys()].find((name) => overridingParameter.test(name));
  if (overriding !== undefined)
    throw new Error(`the parameter '${overriding}' would override the URL that faultline builds; remove it`);
  return {
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port: Number(url.port || standardPorts[kind]),
    user: decodeURIComponent(url.username),
    password: decodeURIComponent(url.password),
    database: decodeURIComponent(url.pathname.slice(1)),
    search: url.search,
  };
}

/** Recognizes a database server without sending it anything: by its program, its port, or a URL that names it. */
import type { ServiceKind } from '../../../system-under-test/contract/service.ts';
import type { Endpoint } from '../../../system-under-test/contract/topology.ts';

export interface KnownDatabase {
  readonly title: string;
  readonly services?: readonly ServiceKind[];
  /** Matches its programs, the user that its packages create, its URL schemes and the names of its Unix sockets. */
  readonly names: RegExp;
  /** The default comes first. */
  readonly ports: readonly number[];
}

const known: readonly KnownDatabase[] = [
  {
    title: 'PostgreSQL',
    services: ['postgres'],
    names: /^(postgres(ql)?|postgis|postmaster|pgbouncer|pgpool|\.s\.PGSQL\.\d+)$/,
    ports: [5432, 6432],
  },
  { title: 'MySQL', services: ['mysql'], names: /^(mysql[d2]?|mariadbd?|proxysql)$/, ports: [3306] },
  { title: 'Redis', services: ['redis', 'valkey'], names: /^(rediss?|valkey|keydb)(-server)?$/, ports: [6379] },
  { title: 'MongoDB', names: /^mongo(db?|s)(-\d+)?$/, ports: [27017] },
  { title: 'SQL Server', names: /^(sqlserve?r|mssql)$/, ports: [1433] },
  { title: 'CockroachDB', names: /^cockroach(db)?$/, ports: [26257] },
  { title: 'Oracle', names: /^tnslsnr$/, ports: [1521] },
  { title: 'Cassandra', names: /^(cassandra|scylla)$/, ports: [9042] },
];

export const databaseNamed = (name = ''): KnownDatabase | undefined => known.find(({ names }) => names.test(name));

export const databaseAtPort = (port: number): KnownDatabase | undefined =>
  known.find(({ ports }) => ports.includes(port));

export interface DatabaseUrl extends Endpoint {
  readonly database: KnownDatabase;
}

/** A scheme may name a driver, as in `postgresql+psycopg://`. */
const url = /\b(\w+)(?:\+\w+)?:\/\/(?:[^\s/]*@)?(\[[\da-f:]+\]|[\w.-]+)(?::(\d+))?(?=[\s/?;,'"]|$)/g;

export const databaseUrlsIn = (text = ''): DatabaseUrl[] =>
  [...text.matchAll(url)].flatMap(([, scheme, host, port]) => {
    const database = databaseNamed(scheme);
    return database
      ? [{ database, host: host!.replaceAll(/[[\]]/g, ''), port: Number(port ?? database.ports[0]) }]
      : [];
  });

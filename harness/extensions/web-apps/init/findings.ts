/** What the inspection of a project finds, and what the system file is written from. */
import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { OperationName } from '../../../../system-under-test/define/operation-forms.ts';

export { placeholder } from '../../../../system-under-test/define/defined-processes.ts';

export type Engine = 'postgres' | 'mysql' | 'redis' | 'valkey';

/** `from` is the file that a guess rests on. */
export interface Database {
  /** `other` is a database that faultline cannot start. */
  readonly engine: Engine | 'other';
  readonly from: string;
}

export type Part = 'url' | 'host' | 'port' | 'user' | 'password' | 'database';

/** An environment variable. Its value is never kept, because it may be a secret. */
export interface Variable {
  readonly name: string;
  readonly from: string;
  /** If the value is a URL. */
  readonly scheme?: string | undefined;
  /** Whether the value is one such as `true` or `0`. Undefined without a value. */
  readonly isSwitch?: boolean | undefined;
  /** If a tool's configuration uses the variable for its SQL connection. */
  readonly part?: Part | undefined;
  /** If the URL must name another database on the same server. */
  readonly database?: string | undefined;
}

export interface Program {
  /** Templates. */
  readonly command: readonly string[];
  readonly from: string;
}

export interface Table {
  readonly name: string;
  readonly columns: readonly string[];
  readonly from: string;
}

/** What the conventions of one tool or framework reveal. */
export interface Stack {
  /** The most certain first. */
  readonly databases?: readonly Database[];
  readonly variables?: readonly Variable[];
  /** For SQL URLs that do not name their driver. SQLAlchemy rejects `postgres`. */
  readonly scheme?: string | undefined;
  /** Fixed values, for all of the project's programs. */
  readonly environment?: Readonly<Record<string, string>>;
  readonly migrate?: Program | undefined;
  readonly app?: Program | undefined;
  readonly workers?: readonly Program[];
  readonly tables?: readonly Table[];
  /** A command to run before the first test. */
  readonly build?: string | undefined;
}

export type Request = Readonly<Record<string, Json>>;

export interface Service {
  readonly role: string;
  readonly engine: Engine;
  readonly from: string;
}

export interface Findings {
  readonly name: string;
  readonly services: readonly Service[];
  /** Templates, for all of the project's programs. */
  readonly environment: Readonly<Record<string, string>>;
  readonly portVariables: readonly string[];
  readonly migrate: Program | undefined;
  readonly app: Program | undefined;
  readonly workers: readonly Program[];
  /** Those of a built-in workload. They take the place of requests and invariants. */
  readonly operations: readonly OperationName[] | undefined;
  readonly requests: Readonly<Record<string, Request>>;
  readonly tables: readonly Table[];
  readonly build: string | undefined;
  readonly test: string | undefined;
  /** Known only for Node.js. */
  readonly lacksPackages: boolean;
  readonly notes: Notes;
}

export interface Notes {
  readonly guesses: { readonly what: string; readonly from: string }[];
  readonly missing: string[];
  readonly warnings: string[];
  /** Reasons why the project's programs cannot be guarded. With any, the file starts none of them. */
  readonly hazards: string[];
}

const enginePatterns: readonly (readonly [Database['engine'], RegExp])[] = [
  ['postgres', /^(postgres(ql)?|postgis|pg|pgvector|timescaledb(-ha)?|psycopg2?(-binary)?|asyncpg|pg-promise)$/],
  ['mysql', /^(mysql2?|mariadb|mysql-server|percona(-server)?|trilogy|mysqlclient|pymysql)$/],
  ['redis', /^(rediss?|redis-stack(-server)?|ioredis|bullmq|bull|sidekiq|django-redis)$/],
  ['valkey', /^(valkeys?|iovalkey)$/],
  ['other', /^((better-)?sqlite3?|turso|libsql|mongo(db|ose)?|sqlserver|mssql|cockroach(db)?|oracle(db)?)$/],
];

/** Recognizes the name of an image, a driver package, a dialect or a URL scheme. */
export const engineOf = (name: string): Database['engine'] | undefined =>
  enginePatterns.find(([, pattern]) => pattern.test(name.toLowerCase().split('+')[0]!))?.[0];

export const databasesOf = (names: readonly (string | undefined)[], from: string): Database[] =>
  names.flatMap((name) => {
    const engine = engineOf(name ?? '');
    return engine === undefined ? [] : [{ engine, from }];
  });

export const isSql = (engine: string | undefined): boolean => engine === 'postgres' || engine === 'mysql';

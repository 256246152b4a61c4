import { engineOf, type Part, type Variable } from './findings.ts';

/** `sql` is the project's main database, whichever it is. */
type Family = 'sql' | 'postgres' | 'mysql' | 'redis' | 'other';

export interface Meaning {
  readonly family: Family;
  /** Undefined for settings such as the size of a pool. */
  readonly part: Part | undefined;
}

const word = (words: string): RegExp => new RegExp(`(^|_)(${words})(_|$)`);

const families: readonly (readonly [Family, RegExp])[] = [
  // These select a server in a way that a host and a port do not override.
  ['other', /^(PG_SERVICE|PG_HOSTADDR|(DB|DATABASE|MYSQL|REDIS)_(UNIX_)?SOCKET(_PATH)?)$/],
  ['other', word('MONGO(DB)?|SQLITE|TURSO|LIBSQL|MSSQL|DYNAMO(DB)?|CASSANDRA|CLICKHOUSE|NEO4J|ELASTIC(SEARCH)?')],
  ['other', word('AMQP|RABBITMQ|KAFKA|NATS|JDBC|SUPABASE_URL|(REDIS|KV)_REST')],
  ['redis', word('REDIS|VALKEY|CELERY_BROKER')],
  ['postgres', word('POSTGRES(QL)?|PG|PSQL|PGBOUNCER')],
  ['mysql', word('MYSQL|MARIADB')],
  ['sql', word('DB|DATABASE|SQL|DATASOURCE|TYPEORM|RDS|^DIRECT_URL')],
];

const parts: readonly (readonly [Part, RegExp])[] = [
  ['url', word('URL|URI|DSN|CONN(ECTION)?_?STR(ING)?')],
  ['port', word('PORT')],
  ['host', word('HOST(NAME|ADDR|S)?|SERVER|ENDPOINT|ADDR(ESS)?|BROKERS|SOCKET|^PG_SERVICE')],
  ['password', /_(PASSWORD|PASS|PASSWD|PWD)$/],
  ['user', /_USER(_?NAME)?$/],
  ['database', /((DB|DATABASE)_NAME|_DBNAME|^DATABASE)$/],
  // After any other word, as in SEED_DATABASE or GEOIP_DB, the meaning depends on the code that reads it.
  [
    'database',
    /(^|_)(DB|DATABASE|PG|\w*SQL|POSTGRES|MARIADB|TYPEORM|RDS|REDIS|VALKEY)(_TEST|_CACHE|_QUEUE)?_(DATABASE|DB)$/,
  ],
];

/** Flags and limits, such as USE_DATABASE_URL or DB_SERVER_TIMEOUT. */
const setting =
  /^(ALLOW|ENABLE|DISABLE|USE|SKIP|FORCE|IS|HAS|NO|SHOULD|RESET|DROP|CREATE|REQUIRE|VERIFY|HIDE)_|_(ENABLED?|DISABLED?|REQUIRED|CHECK|VERIFY|VERIFICATION|TIMEOUT|MS|SECONDS|RETRIES|VERSION|METHOD|CERT(IFICATE)?|CA|TIMEZONE|CURSORS|PER_[A-Z]+)$/;

/** Undefined if the variable has nothing to do with a database. */
export function meaningOf({ name, scheme, part, isSwitch }: Variable): Meaning | undefined {
  const words = name
    .toUpperCase()
    .replace(/^(PG|MYSQL|REDIS|DB)(?=HOST|PORT|USER|PASS|DATABASE|NAME|SERVICE|SSL)/, '$1_');
  const engine = engineOf(scheme ?? '');
  const named = families.find(([, pattern]) => pattern.test(words))?.[0];
  if (part !== undefined) return { family: named === 'redis' ? named : 'sql', part };
  if (engine !== undefined) return { family: engine === 'valkey' ? 'redis' : engine, part: 'url' };
  if (/^(jdbc:|amqp)/.test(scheme ?? '')) return { family: 'other', part: 'url' };
  if (named === undefined) return undefined;
  if (scheme !== undefined) return { family: scheme.startsWith('prisma') ? named : 'other', part: 'url' };
  const guessed = parts.find(([, pattern]) => pattern.test(words))?.[0];
  const mayBeNumber = guessed === 'password' || guessed === 'port' || (named === 'redis' && guessed === 'database');
  return { family: named, part: setting.test(words) || (isSwitch && !mayBeNumber) ? undefined : guessed };
}

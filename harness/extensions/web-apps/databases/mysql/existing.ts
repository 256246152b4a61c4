/** A run on an existing MySQL or MariaDB server. */
import type { ExistingDialect, SelectionListener } from '../existing-dialect.ts';
import { type ByteQueue, Fields, type Parsing } from '../statements/byte-queue.ts';

const quoted = (name: string): string => `\`${name.replaceAll('`', '``')}\``;

/** For roles, for triggers on a server with a binary log, and for the DEFINER clauses of dumps. */
const serverPrivileges = [
  'CREATE USER',
  'PROCESS',
  'RELOAD',
  'SUPER',
  'REPLICATION CLIENT',
  'REPLICATION SLAVE',
  'SET USER',
  'SET_ANY_DEFINER',
  'ALLOW_NONEXISTENT_DEFINER',
  'SYSTEM_USER',
];

const grantAll = (user: string, pattern: string): string =>
  `GRANT ALL ON ${quoted(pattern)}.* TO ${user} WITH GRANT OPTION`;

/** ER_DBACCESS_DENIED_ERROR, ER_TABLEACCESS_DENIED_ERROR and ER_PROCACCESS_DENIED_ERROR. */
const accessDenied = /\((1044|1142|1370)\)$/;

const commands = { initDb: 2, changeUser: 0x11, prepare: 0x16 };
const connectWithDb = 8;
const loginHeaderBytes = 32;
const twoByteLength = 0xfc;

function* readSelections(bytes: ByteQueue, { onSelect, onPrepare }: SelectionListener): Parsing {
  for (let isLogin = true; ; isLogin = false) {
    const header = yield* bytes.read(4);
    const payload = yield* bytes.read(header.readUIntLE(0, 3));
    const command = header[3] === 0 ? payload[0] : undefined;
    if (command === commands.initDb) onSelect(payload.toString('utf8', 1));
    if (command === commands.prepare) onPrepare(payload.toString('utf8', 1));
    if (!(isLogin ? payload[0]! & connectWithDb : command === commands.changeUser)) continue;
    // The user and the proof of its password come first.
    const fields = new Fields(payload, isLogin ? loginHeaderBytes : 1);
    fields.string();
    const length = fields.littleEndian(1);
    fields.bytes(length === twoByteLength ? fields.littleEndian(2) : length);
    if (fields.remaining > 0) onSelect(fields.string());
  }
}

export const existing: ExistingDialect = {
  syntax: 'mysql',
  systemDatabases: ['information_schema', 'mysql', 'performance_schema', 'sys'],
  adminDatabase: () => '',
  listDatabases: 'SELECT schema_name AS name FROM information_schema.schemata',
  dropDatabase: (name) => `DROP DATABASE IF EXISTS ${quoted(name)}`,
  createUser: (user, password) => [`CREATE USER ${user} IDENTIFIED BY '${password}'`, grantAll(user, user)],
  optionalGrants: (user) => [
    ...serverPrivileges.map((privilege) => `GRANT ${privilege} ON *.* TO ${user}`),
    ...['mysql', 'performance_schema', 'sys'].map((name) => `GRANT SELECT ON ${name}.* TO ${user}`),
    grantAll(user, `${user}%`),
    grantAll(user, 'prisma_migrate_shadow_db_%'),
  ],
  grantDatabase(user, name, foreign) {
    // If it can, `_` stays a wildcard, or the user could not pass on privileges under the plain name.
    const pattern = new RegExp(`^${name.replaceAll(/[\W_]/g, '.')}$`, 'i');
    const special = foreign.some((other) => pattern.test(other)) ? /[\\%_]/g : /[\\%]/g;
    return [grantAll(user, name.replaceAll(special, '\\$&'))];
  },
  dropUser: (user) => `DROP USER IF EXISTS ${user}`,
  readSelections,
  declineTls(side, greeting) {
    // Clears CLIENT_SSL in the capabilities, which follow the version and 13 other bytes.
    if (side === 'server' && greeting[4] === 10) greeting[greeting.indexOf(0, 5) + 15]! &= ~0x08;
    return undefined;
  },
  withoutChecks: 'an attempt to reach another database would have failed unnoticed',
  // Grants and the system's own tables are denied for other reasons.
  isRefusal: (error, user, statements) =>
    accessDenied.test(error) &&
    error.includes(`user '${user}'`) &&
    statements.some(({ text }) => !/\b(grant|revoke|mysql|sys|(information|performance)_schema)\b/i.test(text)),
};

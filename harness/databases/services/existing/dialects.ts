/** The statements that manage a run's databases and its user on an existing server. The user is named like the database. */

import { switchingRoleOf } from '../../postgres/row-security.ts';
import type { Syntax } from '../../sql/tokens.ts';

interface Dialect {
  /** Clients use these without meaning anyone's data. */
  readonly systemDatabases: readonly string[];
  readonly listDatabases: string;
  dropDatabase(name: string): string;
  /** `foreign` are the databases that the user must not reach. */
  createUser(user: string, password: string, foreign: readonly string[]): string[];
  /** Each passes on a privilege that migrations may need, and fails if the account or the server lacks it. */
  optionalGrants(user: string): string[];
  /** Lets the user create this database. */
  grantDatabase(user: string, name: string, foreign: readonly string[]): string[];
  dropUser(user: string): string;
}

const quoted = (name: string, quote: string): string => quote + name.replaceAll(quote, quote + quote) + quote;

/** A login fails with this text, because no such library exists. Revoking CONNECT would not override PUBLIC's. */
export const loginBarrier = 'faultline_forbids_other_databases';

const postgres: Dialect = {
  systemDatabases: ['postgres', 'template0', 'template1'],
  listDatabases: 'SELECT datname AS name, pg_get_userbyid(datdba) AS owner FROM pg_database',
  dropDatabase: (name) => `DROP DATABASE IF EXISTS ${quoted(name, '"')} WITH (FORCE)`,
  createUser: (user, password, foreign) => [
    `CREATE ROLE ${user} LOGIN CREATEDB CREATEROLE PASSWORD '${password}'`,
    `GRANT ${user} TO CURRENT_USER`,
    ...foreign.map(
      (name) => `ALTER ROLE ${user} IN DATABASE ${quoted(name, '"')} SET local_preload_libraries = ${loginBarrier}`,
    ),
    // Managed servers grant their privileges through roles, such as rds_superuser.
    `DO $$ DECLARE name regrole; BEGIN
      IF current_setting('is_superuser') = 'on' THEN
        REVOKE ${user} FROM CURRENT_USER;
        ALTER ROLE ${user} SUPERUSER REPLICATION;
      END IF;
      FOR name IN SELECT roleid FROM pg_auth_members
        WHERE pg_get_userbyid(member) = current_user AND pg_get_userbyid(roleid) !~ '^faultline_'
      LOOP EXECUTE format('GRANT %s TO ${user}', name); END LOOP;
    END $$`,
    `ALTER DATABASE ${user} OWNER TO ${user}`,
  ],
  optionalGrants: () => [],
  grantDatabase: () => [],
  dropUser: (user) => `DROP ROLE IF EXISTS ${switchingRoleOf(user)}, ${user}`,
};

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
  `GRANT ALL ON ${quoted(pattern, '`')}.* TO ${user} WITH GRANT OPTION`;

const mysql: Dialect = {
  systemDatabases: ['information_schema', 'mysql', 'performance_schema', 'sys'],
  listDatabases: 'SELECT schema_name AS name FROM information_schema.schemata',
  dropDatabase: (name) => `DROP DATABASE IF EXISTS ${quoted(name, '`')}`,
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
};

export const dialects: Readonly<Record<Syntax, Dialect>> = { postgres, mysql };

/** A run on an existing PostgreSQL server. */

import { tlsOf } from '../../../../environments/services/drivers/tls.ts';
import { switchingRoleOf } from '../../../../environments/services/postgres/row-security.ts';
import type { ExistingDialect, SelectionListener } from '../existing-dialect.ts';
import { inConnectionStrings, onlyAdministers, opensConnection } from '../sql/named-databases.ts';
import { type ByteQueue, Fields, type Parsing } from '../statements/byte-queue.ts';

const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** A login fails with this text, because no such library exists. Revoking CONNECT would not override PUBLIC's. */
const loginBarrier = 'faultline_forbids_other_databases';

/** Objects from 16384 on are not built in (FirstNormalObjectId). */
const listUserObjects = `SELECT lower(relname) AS name FROM pg_class WHERE oid >= 16384
  UNION SELECT lower(proname) FROM pg_proc WHERE oid >= 16384`;

const tlsRequest = Buffer.from('0000000804d2162f', 'hex');

function* readSelections(bytes: ByteQueue, { onSelect }: SelectionListener): Parsing {
  for (;;) {
    const header = yield* bytes.read(8);
    const fields = new Fields(yield* bytes.read(header.readUInt32BE() - 8));
    // Requests for encryption have another version.
    if (header.readUInt16BE(4) !== 3) continue;
    const parameters = new Map<string, string>();
    while (fields.remaining > 1) parameters.set(fields.string(), fields.string());
    return onSelect(parameters.get('database') || (parameters.get('user') ?? ''));
  }
}

export const existing: ExistingDialect = {
  syntax: 'postgres',
  systemDatabases: ['postgres', 'template0', 'template1'],
  // There is no connection without a database.
  adminDatabase: (inUrl) => inUrl || 'postgres',
  listDatabases: 'SELECT datname AS name, pg_get_userbyid(datdba) AS owner FROM pg_database',
  dropDatabase: (name) => `DROP DATABASE IF EXISTS ${quoted(name)} WITH (FORCE)`,
  // Unless it is a superuser too, it cannot act as the account, as in `OWNER TO`. That is worth it only if statements
  // cannot be checked.
  async requireOwnUser({ search }, list) {
    if (tlsOf(search) !== undefined) return;
    const superusers = await list(`SELECT user AS name WHERE current_setting('is_superuser') = 'on'`);
    if (superusers.length === 0) throw new Error('the account is no superuser');
  },
  createUser: (user, password, foreign) => [
    `CREATE ROLE ${user} LOGIN CREATEDB CREATEROLE PASSWORD '${password}'`,
    `GRANT ${user} TO CURRENT_USER`,
    ...foreign.map(
      (name) => `ALTER ROLE ${user} IN DATABASE ${quoted(name)} SET local_preload_libraries = ${loginBarrier}`,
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
  readSelections,
  declineTls: (_, chunk) => (chunk.equals(tlsRequest) ? 'N' : undefined),
  withoutChecks: "the server only kept the run's user from logging in to other databases, apart from 'postgres'",
  // Only the error's detail shows why the server has refused a login of its own, as for dblink.
  refusedLogin: `plugins/${loginBarrier}`,
  connectsTo: ({ text, parameters }) =>
    opensConnection(text) ? inConnectionStrings(`${text} ${parameters.join(' ')}`) : undefined,
  maintenance: { database: 'postgres', listObjects: listUserObjects, onlyAdministers },
};

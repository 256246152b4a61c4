/**
 * Migrations may need a PostgreSQL superuser, but a superuser bypasses even forced row-level security. So the
 * application's user becomes an ordinary owner once the application has started, if a table forces its policies.
 */
import type { Row } from '../../../../system-under-test/contract/role-state.ts';
import { defined } from '../../../support/defined.ts';
import type { RowSecurityControl } from '../descriptor.ts';
import { Connection, withConnection } from '../drivers/connection.ts';
import type { Server, Target } from '../drivers/server.ts';

const timeoutMs = 30_000;
const noSuchDatabase = '3D000';

const inspection = `SELECT current_setting('is_superuser') = 'on' AS "isSuperuser",
  (SELECT min(oid::regclass::text) FROM pg_class WHERE relrowsecurity AND relforcerowsecurity) AS "forced",
  ARRAY(SELECT datname FROM pg_database WHERE pg_get_userbyid(datdba) = session_user AND datallowconn
    AND datname <> current_database()) AS "others"`;

/** Through this role, which inherits nothing, the user can `SET ROLE` to any role without getting its policies. */
export const switchingRoleOf = (user: string): string => `${user}_roles`;

/** Grants fail for roles that cannot have members, or that would form a cycle. */
const demotion = (user: string): string => `
  CREATE ROLE ${switchingRoleOf(user)} NOINHERIT ROLE ${user};
  DO $$ DECLARE name text; BEGIN
    FOR name IN SELECT rolname FROM pg_roles LOOP BEGIN
      EXECUTE format('GRANT %I TO %I', name, CASE WHEN name ~ '^pg_' THEN '${user}' ELSE '${switchingRoleOf(user)}' END);
    EXCEPTION WHEN OTHERS THEN NULL;
    END; END LOOP;
  END $$;
  ALTER ROLE ${user} NOSUPERUSER`;

export class RowSecurity implements RowSecurityControl {
  readonly #server: Server;
  #isDemoted = false;
  #hasPolicies = false;

  constructor(server: Server) {
    this.#server = server;
  }

  /** A target without `admin` is the account of an existing server, which stays as it is. */
  async apply(target: Target): Promise<string | undefined> {
    const { isSuperuser, forced, others } = await this.#inspect(target);
    let table = forced;
    for (const database of target.admin ? (others as string[]) : [])
      table ??= await this.#inspect({ ...target, database }).then(
        (other) => other.forced,
        (error) => (error.code === noSuchDatabase ? null : Promise.reject(error)),
      );
    // The seeds of a simulation share this object, and each starts with a superuser.
    if (isSuperuser) this.#isDemoted = false;
    this.#hasPolicies = table !== null;
    if (table === null) return undefined;
    if (isSuperuser && target.admin) {
      await withConnection(this.#open({ ...target, ...target.admin }), (admin) => admin.execute(demotion(target.user)));
      this.#isDemoted = true;
    }
    const fact = `the table ${table} forces row-level security`;
    if (this.#isDemoted) return `${fact}, so the application's user was a superuser only during the start`;
    return isSuperuser
      ? `${fact}, which the application bypassed, because its user is a superuser`
      : `${fact}, so an invariant that reads it fails, unless its user has BYPASSRLS`;
  }

  /** A query to which policies still apply, as in a view or on an existing server, fails instead of missing rows. */
  async exempt(connection: Connection): Promise<Connection> {
    if (this.#isDemoted) {
      const { user } = defined(connection.target.admin, 'row security is applied with an admin account');
      await connection.execute(`SET ROLE "${user.replaceAll('"', '""')}"; SET row_security = off`);
    } else if (this.#hasPolicies) await connection.execute('SET row_security = off');
    return connection;
  }

  #open(target: Target): Promise<Connection> {
    return Connection.open(this.#server, target, timeoutMs);
  }

  #inspect(target: Target): Promise<Row> {
    return withConnection(
      this.#open(target),
      async (connection) => ((await connection.query(inspection)) as Row[])[0]!,
    );
  }
}

/** A `service` with a `url`. Creates and drops the run's databases and its user, and knows which databases are not the run's. */

import { randomBytes } from 'node:crypto';
import { parseServiceUrl, passwordPrefix, type Service } from '../../../../../system-under-test/contract/service.ts';
import { servers } from '../../../../environments/services/catalogue.ts';
import type { DatabaseDescriptor } from '../../../../environments/services/descriptor.ts';
import { Connection, withConnection } from '../../../../environments/services/drivers/connection.ts';
import type { Target } from '../../../../environments/services/drivers/server.ts';
import { defined } from '../../../../support/defined.ts';
import { EnvironmentError } from '../../../../support/errors.ts';
import { databaseOf } from '../catalogue.ts';
import type { ExistingDialect, Named } from '../existing-dialect.ts';

/** Dropping a database waits for a checkpoint. */
const timeoutMs = 30_000;

export class ExistingServer {
  readonly role: string;
  readonly database: DatabaseDescriptor;
  readonly dialect: ExistingDialect;
  /** The name of the run's first database, and of its user. */
  readonly name = `faultline_${randomBytes(8).toString('hex')}`;
  /** The databases that are neither the run's nor the system's. */
  foreign: readonly string[] = [];
  /** The tables and functions in the maintenance database, in lower case. */
  maintenanceObjects: ReadonlySet<string> = new Set();
  /** Why the application has the account in `url`, if it does. */
  whyNoUser: string | undefined;
  readonly #service: Service;
  /** The names, in lower case, that were free when the application asked for them, each with its statements in progress. */
  readonly #claims = new Map<string, number>();
  #refreshed: Promise<unknown> = Promise.resolve();
  #password: string | undefined;
  #mustDropUser = false;

  constructor(role: string, service: Service) {
    this.role = role;
    this.database = servers[service.kind];
    this.dialect = defined(databaseOf(service.kind).existing, 'only SQL services have a url');
    this.#service = service;
  }

  /** The application's login. */
  async target(): Promise<Target> {
    const account = { ...(await this.#account()), database: this.name, databases: () => this.refresh() };
    if (this.#password === undefined) return account;
    const admin = { user: account.user, password: account.password };
    return { ...account, user: this.name, password: this.#password, admin };
  }

  /** @throws EnvironmentError */
  async create(): Promise<void> {
    const failure = (what: string) => (error: Error) => {
      throw new EnvironmentError(`role '${this.role}': cannot ${what} the server at its 'url': ${error.message}`);
    };
    await this.refresh().catch(failure('log in to'));
    await this.#execute([`CREATE DATABASE ${this.name}`]).catch(async (error: Error) => {
      // Only the response may have been lost.
      await this.drop(() => undefined);
      failure('create a database on')(error);
    });
    const { maintenance } = this.dialect;
    if (maintenance !== undefined) {
      // If the account cannot connect to it, the application cannot either.
      const objects = await this.#list(maintenance.listObjects, maintenance.database).catch(() => []);
      this.maintenanceObjects = new Set(objects.map(({ name }) => name));
    }
    await this.#createUser().catch((error: Error) => {
      this.#password = undefined;
      this.whyNoUser = error.message;
    });
  }

  /** Updates `foreign`, and resolves to the run's databases. */
  refresh(): Promise<string[]> {
    // An older list must not replace a newer one.
    const own = this.#refreshed.then(() => this.#classify());
    this.#refreshed = own.catch(() => undefined);
    return own;
  }

  async #classify(): Promise<string[]> {
    const { listDatabases, systemDatabases } = this.dialect;
    const all = (await this.#list(listDatabases)).filter(({ name }) => !systemDatabases.includes(name));
    const isOwn = ({ name, owner }: Named): boolean =>
      !this.foreign.includes(name) &&
      (name.startsWith(this.name) || owner === this.name || this.#claims.has(name.toLowerCase()));
    const own = all.filter(isOwn).map(({ name }) => name);
    this.foreign = all.map(({ name }) => name).filter((name) => !own.includes(name));
    return own;
  }

  /** Lets the run's user create and use a database that is not foreign. If that fails, it gets the server's refusal. */
  async grant(name: string): Promise<void> {
    const { grantDatabase, systemDatabases } = this.dialect;
    if (this.#password === undefined || systemDatabases.includes(name.toLowerCase())) return;
    await this.#execute(grantDatabase(this.name, name, this.foreign)).catch(() => undefined);
  }

  /** Makes these databases the run's, before a statement creates or drops them. */
  claim(names: readonly string[]): void {
    for (const name of names) this.#claims.set(name, (this.#claims.get(name) ?? 0) + 1);
  }

  /** After that statement: gives up those that do not exist, since another user may create them later. */
  async release(names: readonly string[]): Promise<void> {
    const own = (await this.refresh()).map((name) => name.toLowerCase());
    for (const name of names) {
      const pending = (this.#claims.get(name) ?? 1) - 1;
      if (pending === 0 && !own.includes(name)) this.#claims.delete(name);
      else this.#claims.set(name, pending);
    }
  }

  /** Never rejects. */
  async drop(notify: (line: string) => void): Promise<void> {
    const { dropDatabase, dropUser } = this.dialect;
    const own = await this.refresh().catch(() => [this.name]);
    for (const statement of [...own.map(dropDatabase), ...(this.#mustDropUser ? [dropUser(this.name)] : [])])
      await this.#execute([statement]).catch(({ message }: Error) =>
        notify(`warning: role '${this.role}': cannot clean up (${message}); run: ${statement}`),
      );
    this.#claims.clear();
  }

  async #createUser(): Promise<void> {
    const { createUser, optionalGrants } = this.dialect;
    await this.dialect.requireOwnUser?.(await this.#account(), (query) => this.#list(query));
    // The suffix satisfies password policies.
    this.#password = `${passwordPrefix}${randomBytes(16).toString('hex')}-X`;
    const [create, ...grants] = createUser(this.name, this.#password, this.foreign);
    await this.#execute([create!]);
    this.#mustDropUser = true;
    await this.#execute(grants);
    for (const grant of optionalGrants(this.name)) await this.#execute([grant]).catch(() => undefined);
    // The server or a pooler may admit only certain users.
    await (await Connection.open(this.database, await this.target(), timeoutMs)).close();
  }

  async #account(): Promise<Target> {
    return parseServiceUrl(this.#service.kind, await this.#service.url!());
  }

  async #connect(name?: string): Promise<Connection> {
    const account = await this.#account();
    const database = name ?? this.dialect.adminDatabase(account.database);
    return Connection.open(this.database, { ...account, database }, timeoutMs);
  }

  #list(query: string, database?: string): Promise<Named[]> {
    return withConnection(this.#connect(database), (connection) => connection.query(query) as Promise<Named[]>);
  }

  async #execute(statements: readonly string[]): Promise<void> {
    if (statements.length === 0) return;
    await withConnection(this.#connect(), async (connection) => {
      for (const statement of statements) await connection.execute(statement);
    });
  }
}

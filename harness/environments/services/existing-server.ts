/** A `service` with a `url`. The only statements that reach its other databases create and drop the run's own. */
import { randomBytes } from 'node:crypto';
import { parseServiceUrl, type Service, type ServiceLogin } from '../../../system-under-test/contract/service.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { Connection, withConnection } from './connection.ts';
import { servers } from './servers.ts';

/** Dropping a database waits for a checkpoint. */
const timeoutMs = 30_000;

export class ExistingServer {
  readonly #role: string;
  readonly #service: Service;
  readonly #database = `faultline_${randomBytes(8).toString('hex')}`;

  constructor(role: string, service: Service) {
    this.#role = role;
    this.#service = service;
  }

  async login(): Promise<ServiceLogin> {
    const { host: _host, port: _port, ...login } = await this.#target();
    return { ...login, database: this.#database };
  }

  /** See `Role.createDatabase`. */
  async createDatabase(notify: (line: string) => void): Promise<() => Promise<void>> {
    const drop = `DROP DATABASE IF EXISTS ${this.#database}${this.#service.kind === 'postgres' ? ' WITH (FORCE)' : ''}`;
    const failure = (what: string) => (error: Error) => {
      throw new EnvironmentError(`role '${this.#role}': cannot ${what} the server at its 'url': ${error.message}`);
    };
    await withConnection(this.#connect().catch(failure('log in to')), (connection) =>
      connection.execute(`CREATE DATABASE ${this.#database}`).catch(async (error: Error) => {
        // Only the response may have been lost.
        await this.#execute(drop).catch(() => undefined);
        failure('create a database on')(error);
      }),
    );
    notify(`role '${this.#role}': created the database ${this.#database}, which is dropped after the run`);
    return () =>
      this.#execute(drop).catch(({ message }: Error) =>
        notify(`warning: role '${this.#role}': cannot drop its database (${message}); run: ${drop}`),
      );
  }

  async #target() {
    return parseServiceUrl(this.#service.kind, await this.#service.url!());
  }

  async #connect(): Promise<Connection> {
    const target = await this.#target();
    // PostgreSQL has no connection without a database.
    const database = this.#service.kind === 'postgres' ? target.database || 'postgres' : '';
    return Connection.open(servers[this.#service.kind], { ...target, database }, timeoutMs);
  }

  async #execute(statement: string): Promise<void> {
    await withConnection(this.#connect(), (connection) => connection.execute(statement));
  }
}

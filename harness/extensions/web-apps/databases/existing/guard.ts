/**
 * Keeps the application in the run's databases on an existing server. The privileges of a user are not enough: the
 * account may be unable to create one, migrations may need a superuser, and the application may swallow a refusal.
 */
import net from 'node:net';
import type { GuardedDatabase } from '../../../../../system-under-test/contract/service.ts';
import { isLoopback } from '../../../../environments/network/socket-table.ts';
import { listenOnFreePort } from '../../../../environments/network/switched-listener.ts';
import type { Target } from '../../../../environments/services/drivers/server.ts';
import { tlsOf } from '../../../../environments/services/drivers/tls.ts';
import { namedDatabases } from '../sql/named-databases.ts';
import type { Reply, Statement } from '../statements/exchange.ts';
import { forwardChecked } from './checked-connection.ts';
import type { ExistingServer } from './existing-server.ts';

/** Its message names what the application tried to reach. */
class Trespass extends Error {}

/** See `Role.createDatabase`. */
export async function openGuarded(server: ExistingServer, notify: (line: string) => void): Promise<GuardedDatabase> {
  await server.create();
  notify(`role '${server.role}': created the database ${server.name}, which is dropped after the run`);
  return new Guard(server, await server.target(), notify);
}

class Guard implements GuardedDatabase {
  error: string | undefined;
  readonly notes = new Set<string>();
  readonly #server: ExistingServer;
  readonly #target: Target;
  readonly #notify: (line: string) => void;
  readonly #listeners: net.Server[] = [];
  readonly #clients = new Set<net.Socket>();
  readonly #admitted = new Set<string>();
  /** The databases that a statement creates or drops. */
  readonly #changing = new WeakMap<Statement, readonly string[]>();

  constructor(server: ExistingServer, target: Target, notify: (line: string) => void) {
    this.#server = server;
    this.#target = target;
    this.#notify = notify;
    if (server.whyNoUser !== undefined)
      this.#note(
        `the application had the account in 'url', because faultline could not give it a user of its own (${server.whyNoUser}). Its logins and statements were checked, but SQL that is built on the server could reach other databases`,
      );
  }

  async listenFor(role: string): Promise<number> {
    const listener = net.createServer({ allowHalfOpen: true, noDelay: true }, (client) => this.#accept(role, client));
    this.#listeners.push(listener);
    await listenOnFreePort(listener, '127.0.0.1');
    return (listener.address() as net.AddressInfo).port;
  }

  async drop(): Promise<void> {
    for (const listener of this.#listeners) listener.close();
    for (const client of this.#clients) client.destroy();
    await this.#server.drop(this.#notify);
  }

  #accept(role: string, client: net.Socket): void {
    const { host, port, search = '' } = this.#target;
    const { role: service } = this.#server;
    const server = `the server of '${service}' (${host}:${port})`;
    let database = '';
    this.#clients.add(client.on('close', () => this.#clients.delete(client)));
    forwardChecked(client, net.connect({ host, port, allowHalfOpen: true, noDelay: true }), {
      existing: this.#server,
      declinesTls: isLoopback(host) && tlsOf(search) === undefined && !/[?&](tls|useSSL|sslMode)=/.test(search),
      onSelect: (name) => {
        database = name;
        return this.#checkSelection(name);
      },
      onStatement: (statement) => this.#checkStatement(statement, database),
      onReply: (statements, reply) => this.#checkReply(statements, reply),
      onBarrier: () => Promise.reject(new Trespass('another database')),
      onUnreadable: () =>
        this.#note(`role '${role}' used TLS or compression, so its statements were not checked, and ${this.#fallback}`),
      onRejection: (error) => {
        this.error ??=
          error instanceof Trespass
            ? `role '${role}' tried to reach ${error.message} on ${server}, which is not the run's, and was stopped: make it use the database in {{urls.${service}}}, or remove 'url' to get a disposable server`
            : `cannot check a statement of role '${role}' on ${server}: ${error.message}`;
      },
    });
  }

  /** What holds for statements that are not checked. */
  get #fallback(): string {
    if (this.#target.admin === undefined) return 'nothing kept them from other databases';
    return this.#server.dialect.withoutChecks;
  }

  async #checkSelection(name: string): Promise<void> {
    if (name === '' || name === this.#server.name || this.#admitted.has(name)) return;
    await this.#server.refresh();
    this.#refuseForeign([name.toLowerCase()]);
    // Frameworks create a database when MySQL reports it as unknown, which it does only to a user with privileges.
    await this.#server.grant(name);
    this.#admitted.add(name);
  }

  async #checkStatement(statement: Statement, database: string): Promise<void> {
    const { text } = statement;
    const { dialect, maintenanceObjects } = this.#server;
    const { syntax, systemDatabases, maintenance } = dialect;
    if (maintenance && systemDatabases.includes(database) && !maintenance.onlyAdministers(text, maintenanceObjects))
      throw new Trespass(`the database '${database}'`);
    const connected = dialect.connectsTo?.(statement);
    if (connected !== undefined) {
      this.#refuseForeign(connected, systemDatabases);
      this.#note(`statements over dblink or to a foreign server were not checked, and ${this.#fallback}`);
    }
    const named = namedDatabases(text, syntax);
    if (named === undefined) return this.#note(`some statements could not be parsed, and ${this.#fallback}`);
    const { used, created, dropped } = named;
    const changing = [...new Set([...created, ...dropped])];
    if (changing.length > 0) await this.#server.refresh();
    this.#refuseForeign([...used, ...created]);
    this.#refuseForeign(dropped, systemDatabases);
    this.#changing.set(statement, changing);
    this.#server.claim(changing);
    for (const name of changing) for (const spelling of spellingsOf(name, text)) await this.#server.grant(spelling);
  }

  async #checkReply(statements: readonly Statement[], { summary, isError }: Reply): Promise<void> {
    const changed = statements.flatMap((statement) => this.#changing.get(statement) ?? []);
    if (changed.length > 0) await this.#server.release(changed);
    if (isError && this.#server.dialect.isRefusal?.(summary, this.#target.user, statements))
      throw new Trespass(`another database (${summary})`);
  }

  #refuseForeign(names: readonly string[], others: readonly string[] = []): void {
    const foreign = [...this.#server.foreign, ...others].find((name) => names.includes(name.toLowerCase()));
    if (foreign !== undefined) throw new Trespass(`the database '${foreign}'`);
  }

  #note(text: string): void {
    this.notes.add(`role '${this.#server.role}': ${text}`);
  }
}

/** Tokens are in lower case, but MySQL's grants are case-sensitive. */
const spellingsOf = (name: string, text: string): Set<string> =>
  new Set(text.match(new RegExp(name.replaceAll(/\W/g, '\\$&'), 'gi')) ?? [name]);

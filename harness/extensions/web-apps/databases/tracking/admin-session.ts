import type { Connection } from '../../../../environments/services/drivers/connection.ts';

export interface TrackedServer {
  readonly role: string;
  /** The harness has started it, and may configure it. */
  readonly isOwn: boolean;
  /** On an existing server, lists the run's databases. Otherwise all are the run's. */
  readonly databases: (() => Promise<readonly string[]>) | undefined;
  /** By default, to the run's first database. */
  connect(database?: string): Promise<Connection>;
}

/** For the work at the start, which grows with the database. */
export const startTimeoutMs = 600_000;
export const lockTimeoutSeconds = 5;

/** A privileged connection that is opened again after a failure. */
export class AdminSession<Client> {
  readonly #server: TrackedServer;
  readonly #prepare: (client: Client) => Promise<unknown>;
  #connection: Promise<Connection> | undefined;
  #isClosed = false;

  constructor(server: TrackedServer, prepare: (client: Client) => Promise<unknown>) {
    this.#server = server;
    this.#prepare = prepare;
  }

  async use<Result>(work: (client: Client) => Promise<Result>, limitMs?: number): Promise<Result> {
    if (this.#isClosed) throw new Error('the connection is closed');
    this.#connection ??= this.#server.connect().then((opened) => opened.use(this.#prepare).then(() => opened));
    const connection = this.#connection;
    try {
      return await (await connection).use(work, limitMs);
    } catch (error) {
      if (this.#connection === connection) this.#connection = undefined;
      throw error;
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#connection?.then((connection) => connection.close()).catch(() => undefined);
  }
}

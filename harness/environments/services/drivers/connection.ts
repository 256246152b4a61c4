/** Connections to a service, in which every step has a time limit, because the server may be paused. */
import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { Database } from '../../../../system-under-test/contract/role-state.ts';
import { defined } from '../../../support/defined.ts';
import { queryTimeoutMs } from './rows.ts';
import type { Driver, Server, Session, Target } from './server.ts';

const logOutTimeoutMs = 200;

const drivers = new Map<Server, Promise<Driver>>();

/** Once it has resolved, it does no more I/O, so a simulation may call it. */
export function loadDriver(server: Server): Promise<Driver> {
  if (!drivers.has(server)) drivers.set(server, server.driver());
  return drivers.get(server)!;
}

/** Calls run one after another. The first failure closes the connection. */
export class Connection implements Database {
  readonly target: Target;
  readonly #closed = new AbortController();
  readonly #timeoutMs: number;
  #session: Session | undefined;
  #queue: Promise<unknown> = Promise.resolve();
  #pending = 0;

  private constructor(target: Target, timeoutMs: number) {
    this.target = target;
    this.#timeoutMs = timeoutMs;
  }

  static async open(server: Server, target: Target, timeoutMs = queryTimeoutMs): Promise<Connection> {
    const driver = await loadDriver(server);
    const connection = new Connection(target, timeoutMs);
    connection.#session = await connection.#call(() => driver.open(target, connection.#closed.signal));
    return connection;
  }

  query(statement: string, parameters: readonly Json[] = []): Promise<Json> {
    return this.#call(() => this.#openSession.read(statement, parameters));
  }

  execute(statement: string, parameters?: readonly string[]): Promise<unknown> {
    return this.#call(() => this.#openSession.execute(statement, parameters));
  }

  /** Runs `work` on `Session.client`. */
  use<Client, Result>(work: (client: Client) => Promise<Result>, limitMs?: number): Promise<Result> {
    return this.#call(() => work(this.#openSession.client as Client), limitMs);
  }

  async close(): Promise<void> {
    if (this.#pending === 0) await this.#call(() => this.#openSession.end(), logOutTimeoutMs).catch(() => undefined);
    this.#closed.abort(new Error('the connection is closed'));
  }

  get #openSession(): Session {
    return defined(this.#session, 'open() returns a connection only with its session');
  }

  #call<Result>(work: () => Promise<Result>, limitMs = this.#timeoutMs): Promise<Result> {
    this.#pending++;
    const done = this.#queue.then(() => this.#within(limitMs, work)).finally(() => this.#pending--);
    this.#queue = done.catch(() => undefined);
    return done;
  }

  async #within<Result>(limitMs: number, work: () => Promise<Result>): Promise<Result> {
    const { signal } = this.#closed;
    signal.throwIfAborted();
    const timer = setTimeout(() => this.#closed.abort(new Error(`no response within ${limitMs / 1000} s`)), limitMs);
    let onClose = (): void => undefined;
    try {
      return await new Promise<Result>((resolve, reject) => {
        onClose = () => reject(signal.reason);
        signal.addEventListener('abort', onClose);
        work().then(resolve, reject);
      });
    } catch (error) {
      this.#closed.abort(error);
      throw error;
    } finally {
      clearTimeout(timer);
      signal.removeEventListener('abort', onClose);
    }
  }
}

/** Opens a connection for the duration of `work`. */
export async function withConnection<Result>(
  opening: Promise<Connection>,
  work: (connection: Connection) => Promise<Result>,
): Promise<Result> {
  const connection = await opening;
  try {
    return await work(connection);
  } finally {
    await connection.close();
  }
}

import { EventEmitter } from 'node:events';
import { inspect } from 'node:util';
import { didNotHappen } from '../contract/operation.ts';
import { hostClock } from '../kit/world/clock.ts';
import type { ClientTarget, SystemDefinition } from './definition.ts';
import { guarded } from './uncaught-errors.ts';

/** The error prefix of an operation that was never sent. */
export const noConnection = 'no connection';

type Connector<Client> = Pick<SystemDefinition<Client>, 'connect' | 'close'>;

/** Shorter than the operation timeout, so that an operation without a connection is a definite failure. */
const connectWaitMs = 1000;
/** A connection attempt may outlast one call and serve a later one. */
export const connectTimeoutMs = 10_000;

/**
 * Holds one client's connection to one node. If connecting fails, the next call tries again. A connection that arrives
 * after the slot was closed is closed immediately. The user's `close` is never awaited, because it may hang.
 */
export class ClientSlot<Client> {
  readonly #connector: Connector<Client>;
  readonly address: ClientTarget;
  #connecting: Promise<Client> | undefined;
  /** Present while a connection attempt is in progress. */
  #attempt: AbortController | undefined;
  /** The in-flight calls, which are rejected with the client library's uncaught errors. */
  readonly #calls = new Set<(error: Error) => void>();

  constructor(connector: Connector<Client>, address: ClientTarget) {
    this.#connector = connector;
    this.address = address;
  }

  /** @throws OperationError with `didNotHappen` if there is no connection */
  async client(waitMs = connectWaitMs): Promise<Client> {
    this.#connecting ??= this.#connect();
    const connecting = this.#connecting;
    try {
      return await withTimeout(waitMs, connecting);
    } catch (error) {
      throw didNotHappen(`${noConnection}: ${messageOf(error)}`, { cause: error });
    }
  }

  /** Settles like `work`, but rejects if the client library throws in one of its callbacks meanwhile. */
  call<T>(work: () => T | PromiseLike<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#calls.add(reject);
      guarded(this.#rejectCalls, async () => work())
        .then(resolve, reject)
        .finally(() => this.#calls.delete(reject));
    });
  }

  close(): void {
    this.#abortAttempt();
    this.#connecting?.then((client) => this.#end(client), noop);
  }

  readonly #rejectCalls = (error: Error): void => {
    for (const reject of this.#calls) reject(error);
  };

  async #connect(): Promise<Client> {
    let isAbandoned = false;
    this.#attempt = new AbortController();
    const { signal } = this.#attempt;
    const connected = async (): Promise<Client> => {
      const client = await this.#connector.connect(this.address, { signal });
      if (client instanceof EventEmitter) client.on('error', noop);
      if (isAbandoned) this.#end(client);
      return client;
    };
    try {
      return await withTimeout(connectTimeoutMs, this.call(connected));
    } catch (error) {
      isAbandoned = true;
      this.#connecting = undefined;
      this.#abortAttempt();
      throw error;
    } finally {
      this.#attempt = undefined;
    }
  }

  #abortAttempt(): void {
    guarded(noop, () => this.#attempt?.abort());
  }

  #end(client: Client): void {
    guarded(noop, async () => this.#connector.close?.(client)).catch(noop);
  }
}

/** Settles like `work`, or rejects after `limitMs`. The work is not cancelled. */
export function withTimeout<T>(limitMs: number, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const cancel = hostClock.after(limitMs, () => reject(new Error(`no response within ${limitMs} ms`)));
    work.then(resolve, reject).finally(cancel);
  });
}

export const noop = (): void => undefined;

/** Includes the cause, without which the errors of `fetch` all read "fetch failed". */
export function messageOf(error: unknown): string {
  const message = ownMessageOf(error);
  const cause = error instanceof Error && error.cause instanceof Error ? ownMessageOf(error.cause) : '';
  return message.includes(cause) ? message : `${message}: ${cause}`;
}

function ownMessageOf(error: unknown): string {
  if (error instanceof Error) return error.message || String((error as { code?: unknown }).code ?? error.name);
  return typeof error === 'string' ? error : inspect(error, { depth: 2, breakLength: Number.POSITIVE_INFINITY });
}

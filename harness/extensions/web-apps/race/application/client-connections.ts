import type { Transport } from '../../../../client/transport.ts';

/** A server may close an idle connection just as a request is sent on it. Gunicorn does so after two seconds. */
const maxIdleMs = 1000;

/** Each client of a race has its own connections to the application. */
export class ClientConnections {
  readonly #open: () => Transport;
  readonly #byClient = new Map<number, { readonly transport: Transport; inFlight: number; usedMs: number }>();

  constructor(open: () => Transport) {
    this.#open = open;
  }

  async use<Result>(client: number, send: (transport: Transport) => Promise<Result>): Promise<Result> {
    const earlier = this.#byClient.get(client);
    const isStale = earlier?.inFlight === 0 && performance.now() - earlier.usedMs > maxIdleMs;
    const own = earlier === undefined || isStale ? { transport: this.#open(), inFlight: 0, usedMs: 0 } : earlier;
    this.#byClient.set(client, own);
    own.inFlight++;
    try {
      if (isStale) await earlier.transport.close();
      return await send(own.transport);
    } finally {
      own.inFlight--;
      own.usedMs = performance.now();
    }
  }

  async close(): Promise<void> {
    await Promise.allSettled(Array.from(this.#byClient.values(), ({ transport }) => transport.close()));
  }
}

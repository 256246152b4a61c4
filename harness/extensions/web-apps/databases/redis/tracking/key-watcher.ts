/** Client tracking needs no setting on the server, whereas the application may reconfigure keyspace notifications. */
import type { Redis } from 'ioredis';
import { AdminSession, type TrackedServer } from '../../tracking/admin-session.ts';

/** Tracking does not name the keys that these commands change. */
const unreported = {
  any: /^cmdstat_(flushall|flushdb|swapdb|xgroup|xgroup\|create):calls=\d+/gm,
  streams: /^cmdstat_x(group\S*|readgroup|ack|claim|autoclaim|setid):calls=\d+/gm,
};

export class KeyWatcher {
  /** The names that may have changed. The caller removes those that it has dealt with. */
  readonly dirty = new Set<string>();
  /** Its own writes are not reported. */
  readonly session: AdminSession<Redis>;
  readonly #subscriber: AdminSession<Redis>;
  readonly #calls = { any: '', streams: '' };
  #subscriberId = '';
  #tracked: { readonly client: Redis; readonly subscriberId: string } | undefined;

  constructor(server: TrackedServer) {
    this.session = new AdminSession(server, async () => undefined);
    this.#subscriber = new AdminSession(server, (client) => this.#subscribe(client));
  }

  /** Waits for the reports of all answered commands. Resolves to the keys that may have changed without a report. */
  async flush(client: Redis): Promise<'any' | 'streams' | undefined> {
    const [stats] = await Promise.all([client.info('commandstats'), this.#subscriber.use((one) => one.ping())]);
    const [called] = (['any', 'streams'] as const).filter((kind) => {
      const before = this.#calls[kind];
      this.#calls[kind] = stats.match(unreported[kind])?.sort().join() ?? '';
      return before !== this.#calls[kind];
    });
    if (this.#tracked?.client === client && this.#tracked.subscriberId === this.#subscriberId) return called;
    await client.call('CLIENT', 'TRACKING', 'OFF');
    await client.call('CLIENT', 'TRACKING', 'ON', 'REDIRECT', this.#subscriberId, 'BCAST', 'NOLOOP');
    this.#tracked = { client, subscriberId: this.#subscriberId };
    return 'any';
  }

  async close(): Promise<void> {
    await Promise.all([this.session.close(), this.#subscriber.close()]);
  }

  async #subscribe(client: Redis): Promise<void> {
    this.#subscriberId = String(await client.client('ID'));
    client.on('messageBuffer', (_: Buffer, names: unknown) => {
      if (Array.isArray(names)) for (const name of names as Buffer[]) this.dirty.add(name.toString('latin1'));
    });
    await client.subscribe('__redis__:invalidate');
  }
}

import { isDeepStrictEqual } from 'node:util';
import type { ChainableCommander, Redis } from 'ioredis';
import type { RowChange } from '../../../checker/outcome.ts';
import type { ProxiedConnection } from '../../statements/exchange.ts';
import { startTimeoutMs, type TrackedServer } from '../../tracking/admin-session.ts';
import type { ContentAccess, StartData } from '../../tracking/contents.ts';
import { rowsOfMessages } from '../../tracking/messages.ts';
import type { TrackedDatabase } from '../../tracking/tracked-database.ts';
import { type CommandInfo, redisAccess } from './access.ts';
import { keyContents, setKeys } from './key-contents.ts';
import { KeyWatcher } from './key-watcher.ts';
import { allNames, bytesOf, fieldsOf, type Keys, readKeys, type Stored } from './keys.ts';
import { Publications } from './publications.ts';
import { Snapshot } from './snapshot.ts';

export const track = (server: TrackedServer): TrackedRedis => new TrackedRedis(server);

class TrackedRedis implements TrackedDatabase {
  accessOf = redisAccess([]);
  readonly contents: ContentAccess;
  readonly #server: TrackedServer;
  readonly #watcher: KeyWatcher;
  readonly #publications = new Publications();
  #initial!: Snapshot;
  #checkpoint!: Snapshot;
  /** The counters as `spreadIds` has left them, which is no change by the application. */
  #raised: Keys = new Map();
  /** By name, the databases in which a key was last seen to change. */
  readonly #homes = new Map<string, number>();
  /** The expiry times that the last restore of each key has set. */
  readonly #renewedUntil = new WeakMap<Stored, number>();
  /** The expiring keys that an execution has changed. Every restore renews them. */
  readonly #renewed = new Set<string>();

  constructor(server: TrackedServer) {
    this.#server = server;
    this.#watcher = new KeyWatcher(server);
    this.contents = keyContents(this.#watcher.session);
  }

  start(): Promise<void> {
    return this.#watcher.session.use(async (client) => {
      // Some images disable CONFIG.
      if (this.#server.isOwn) await client.config('SET', 'appendfsync', 'no').catch(() => undefined);
      this.accessOf = redisAccess((await client.call('COMMAND')) as CommandInfo[]);
      await this.#watcher.flush(client);
      this.#initial = new Snapshot(await readKeys(client, await allNames(client)));
      this.#checkpoint = this.#initial;
      await this.#publications.clear(client);
    }, startTimeoutMs);
  }

  async blocked(connections: readonly ProxiedConnection[]): Promise<ProxiedConnection[]> {
    const blocked = await this.#watcher.session.use(blockedClients);
    return connections.filter(({ localPort }) => blocked.some(({ port }) => port === localPort));
  }

  limits(): string[] {
    const { refusal } = this.#publications;
    return refusal === undefined ? [] : [`published messages were not compared, because MONITOR failed: ${refusal}`];
  }

  async changes(): Promise<RowChange[]> {
    const messages = await this.#watcher.session.use((client) => this.#publications.read(client));
    return [...(await this.#changedKeys()), ...rowsOfMessages(this.#server.role, 'PUBLISH', messages)];
  }

  async #changedKeys(): Promise<RowChange[]> {
    const keys = await this.#watcher.session.use(async (client) => readKeys(client, await this.#dirty(client)));
    return [...keys].flatMap(([name, found]) => {
      const known = this.#checkpoint.get(name);
      return [...new Set([...known, ...found].map(({ database }) => database))].flatMap((database) => {
        const [before, after, raised] = [known, found, this.#raised.get(name)].map((all) =>
          all?.find((one) => one.database === database),
        );
        if (this.#isSame(before, after) || this.#isSame(raised, after)) return [];
        if (database !== 0) this.#homes.set(name, database);
        if (before?.ttlMs) this.#renewed.add(name);
        return {
          role: this.#server.role,
          ...(before && { before: fieldsOf(name, before) }),
          ...(after && { after: fieldsOf(name, after) }),
          ...(after?.expiresAtMs && { expiresAtMs: after.expiresAtMs }),
        };
      });
    });
  }

  checkpoint(): Promise<void> {
    return this.#watcher.session.use(async (client) => {
      const names = new Set([
        ...(await this.#dirty(client)),
        ...this.#checkpoint.changed,
        ...this.#checkpoint.expiring,
      ]);
      this.#watcher.dirty.clear();
      this.#checkpoint = new Snapshot(await readKeys(client, [...names]), this.#initial);
      this.#raised.clear();
      await this.#publications.clear(client);
    });
  }

  /**
   * A key gets back the time that it had left at the checkpoint, so that it cannot expire during a long search. An
   * expiry that a request keeps or extends is therefore equally far from the start of each execution.
   */
  restore(): Promise<void> {
    return this.#watcher.session.use(async (client) => {
      const [, , keyspace, [seconds, microseconds]] = await Promise.all([
        unblock(client),
        this.#dirty(client),
        client.info('keyspace'),
        client.time(),
        this.#publications.clear(client),
      ]);
      const nowMs = Number(seconds) * 1000 + Math.floor(Number(microseconds) / 1000);
      const names = [...new Set([...this.#watcher.dirty, ...this.#checkpoint.expiring, ...this.#renewed])];
      this.#watcher.dirty.clear();
      this.#raised.clear();
      if (names.length === 0) return;
      const batch = client.multi();
      for (const [, database] of keyspace.matchAll(/^db(\d+):/gm)) batch.select(database!).del(names.map(bytesOf));
      for (const name of names)
        for (const stored of this.#checkpoint.get(name)) {
          // Never the original time, so that setting that again is a change in every execution.
          const until = stored.ttlMs === 0 ? 0 : Math.max(nowMs + stored.ttlMs, stored.expiresAtMs + 1);
          this.#renewedUntil.set(stored, until);
          batch.select(stored.database).restore(bytesOf(name), until, bytesOf(stored.dump), 'REPLACE', 'ABSTTL');
        }
      await execute(batch);
    });
  }

  unblock(): Promise<void> {
    return this.#watcher.session.use(unblock);
  }

  async reset(data?: StartData): Promise<void> {
    for (const name of this.#checkpoint.changed) this.#watcher.dirty.add(name);
    this.#checkpoint = this.#initial;
    await this.restore();
    if (data === undefined) return;
    await this.#watcher.session.use(async (client) => {
      const batch = client.multi();
      for (const name of setKeys(batch, data)) this.#watcher.dirty.add(name);
      await execute(batch);
    });
  }

  async spreadIds(round: number, counters: readonly string[] = []): Promise<void> {
    if (counters.length === 0) return;
    const names = counters.map((counter) => Buffer.from(counter).toString('latin1'));
    await this.#watcher.session.use(async (client) => {
      const batch = client.multi();
      for (const [at, name] of names.entries()) {
        this.#watcher.dirty.add(name);
        batch.select(this.#homes.get(name) ?? this.#checkpoint.get(name)[0]?.database ?? 0);
        batch.incrby(bytesOf(name), 50_021 + 100_003 * at + 10 * round);
      }
      await execute(batch);
      this.#raised = await readKeys(client, names);
    });
  }

  close(): Promise<void> {
    this.#publications.close();
    return this.#watcher.close();
  }

  #isSame(known: Stored | undefined, found: Stored | undefined): boolean {
    if (known === undefined || found === undefined) return false;
    const expiresAtMs = this.#renewedUntil.get(known) ?? known.expiresAtMs;
    return (
      known.type === found.type && expiresAtMs === found.expiresAtMs && isDeepStrictEqual(known.value, found.value)
    );
  }

  async #dirty(client: Redis): Promise<string[]> {
    const { dirty } = this.#watcher;
    const unreported = await this.#watcher.flush(client);
    if (unreported === 'streams') for (const name of this.#checkpoint.streams) dirty.add(name);
    if (unreported === 'any')
      for (const name of [...this.#checkpoint.names, ...(await allNames(client))]) dirty.add(name);
    return [...dirty];
  }
}

async function blockedClients(client: Redis): Promise<{ id: string; port: number }[]> {
  const lines = String(await client.client('LIST')).matchAll(/^id=(\d+) addr=\S*:(\d+) .* flags=\w*b/gm);
  return Array.from(lines, ([, id, port]) => ({ id: id!, port: Number(port) }));
}

async function unblock(client: Redis): Promise<void> {
  await Promise.all((await blockedClients(client)).map(({ id }) => client.client('UNBLOCK', id)));
}

async function execute(batch: ChainableCommander): Promise<void> {
  for (const [error] of (await batch.exec()) ?? []) if (error !== null) throw error;
}

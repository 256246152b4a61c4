import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import mysql from 'mysql2/promise';
import pg from 'pg';
import { defineSystem } from '../../../../../../harness/config/define-system.ts';
import { localEnvironment } from '../../../../../../harness/environments/local/local.ts';
import type { Connection } from '../../../../../../harness/environments/services/drivers/connection.ts';
import { serviceProvider } from '../../../../../../harness/environments/services/provide.ts';
import { trackDatabase } from '../../../../../../harness/extensions/web-apps/databases/track.ts';
import type { Json } from '../../../../../../system-under-test/contract/json.ts';
import type { ServiceKind } from '../../../../../../system-under-test/contract/service.ts';
import type { System } from '../../../../../../system-under-test/contract/system.ts';
import { managedNodes } from '../../../../../../system-under-test/contract/topology.ts';

/** Registers a cleanup. The last one must run first. */
export type Defer = (cleanUp: () => void | Promise<void>) => void;

/** The URLs of the result bypass the proxies. `url` has the application's login. */
export async function startServer(service: ServiceKind, defer: Defer, existingUrl?: string) {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  defer(() => rmSync(directory, { recursive: true, force: true }));
  let url = '';
  const defined = defineSystem({
    name: 'shop',
    connect: () => 1,
    operations: {},
    clientsUse: 'app',
    roles: {
      db: { service, ...(existingUrl && { url: existingUrl }) },
      app: {
        dependsOn: ['db'],
        start({ urls, port }) {
          url = urls.db;
          return { command: [process.execPath, '-e', `net.createServer().listen(${port}, '127.0.0.1')`] };
        },
      },
    },
  } as Parameters<typeof defineSystem<number, 'app' | 'db'>>[0]);
  const system = serviceProvider({ nodes: 'processes' })(defined as unknown as System);
  const plan = { system, nodes: managedNodes(system.topology!), options: {}, bugs: [], seed: 1, clientProcesses: 0 };
  const where = { runDirectory: directory, storeDirectory: directory };
  const running = await localEnvironment().start({ ...plan, ...where }, new AbortController().signal);
  defer(() => running.stop());
  const role = system.topology!.roles[0]!;
  const { host, port } = (await role.endpoint?.()) ?? running.cluster.addressOf!('db1')!;
  async function track() {
    const database = await trackDatabase(role, running);
    defer(() => database.close());
    return database;
  }
  const connection = (await role.connect!({ host, port })) as Connection;
  await connection.close();
  const { user: username, password } = connection.target.admin ?? connection.target;
  const direct = Object.assign(new URL(url), { hostname: host, port }).href;
  const adminUrl = Object.assign(new URL(direct), { username, password }).href;
  /** Reads as an invariant does. */
  async function query(statement: string, parameters?: Json[]): Promise<Json> {
    const reader = await role.connect!({ host, port });
    return reader.query(statement, parameters).finally(() => reader.close());
  }
  return { url: direct, adminUrl, track, query, stop: () => running.stop() };
}

export type Query = (sql: string) => Promise<Record<string, unknown>[]>;

/** Values arrive as the server prints them. */
export async function connectSql(url: string, defer: Defer): Promise<Query> {
  if (url.startsWith('postgres')) {
    const client = new pg.Client({ connectionString: url, types: { getTypeParser: () => String } as never });
    await client.on('error', () => undefined).connect();
    defer(() => client.end());
    return async (sql) => (await client.query(sql)).rows;
  }
  const client = await mysql.createConnection({
    uri: url,
    allowPublicKeyRetrieval: true,
    multipleStatements: true,
    typeCast: (field) => field.buffer()?.toString('latin1') ?? null,
  });
  client.on('error', () => undefined);
  defer(() => client.destroy());
  return async (sql) => (await client.query(sql))[0] as never;
}

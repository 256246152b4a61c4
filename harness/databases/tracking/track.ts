import type { Role } from '../../../system-under-test/contract/topology.ts';
import type { RunningCluster } from '../../cluster/environment.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { Connection } from '../services/connection.ts';
import { servers } from '../services/servers.ts';
import type { TrackedServer } from './admin-session.ts';
import type { TrackedDatabase } from './tracked-database.ts';

const redis = () => import('./redis/tracked-redis.ts');
const trackers = {
  postgres: () => import('./postgres/server.ts'),
  mysql: () => import('./mysql/dialect.ts'),
  redis,
  valkey: redis,
};

/** @throws EnvironmentError, as do the methods of the result */
export async function trackDatabase(role: Role, running: RunningCluster): Promise<TrackedDatabase> {
  const cannot = (what: string) => (cause: Error) => {
    throw new EnvironmentError(`role '${role.name}': cannot ${what}: ${cause.message}`, { cause });
  };
  const server = await serverOf(role, running).catch(cannot('connect to its database'));
  const database: TrackedDatabase & { start(): Promise<void> } = (await trackers[role.service!.kind]()).track(server);
  await database.start().catch(async (error: Error) => {
    await database.close();
    cannot('track its changes')(error);
  });
  return {
    accessOf: (statement) => database.accessOf(statement),
    blocked: (connections) => database.blocked(connections).catch(cannot('list its blocked statements')),
    changes: () => database.changes().catch(cannot('list its changes')),
    limits: () => (database.limits?.() ?? []).map((limit) => `role '${role.name}': ${limit}`),
    checkpoint: () => database.checkpoint().catch(cannot('record its state')),
    restore: () => database.restore().catch(cannot('restore its data')),
    reset: () => database.reset().catch(cannot('reset its data')),
    spreadIds: (round, counters) => database.spreadIds(round, counters).catch(cannot('advance its ids')),
    rewindIds: async () => database.rewindIds?.().catch(cannot('rewind its ids')),
    close: () => database.close(),
  };
}

async function serverOf(role: Role, running: RunningCluster): Promise<TrackedServer> {
  const endpoint = (await role.endpoint?.()) ?? running.cluster.addressOf?.(role.nodes[0]!);
  if (endpoint === undefined) throw new Error(`${role.nodes[0]} is down`);
  const reader = (await (running.connect?.(role, endpoint) ?? role.connect!(endpoint))) as Connection;
  await reader.close();
  const target = { ...reader.target, ...reader.target.admin, multipleStatements: true };
  const { kind, url } = role.service!;
  return {
    role: role.name,
    isOwn: url === undefined,
    databases: url === undefined ? undefined : (target.databases ?? (async () => [target.database])),
    connect: (database = target.database) => Connection.open(servers[kind], { ...target, database }, 30_000),
  };
}

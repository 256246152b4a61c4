import type { Role } from '../../../../system-under-test/contract/topology.ts';
import type { RunningCluster } from '../../../environments/cluster/environment.ts';
import { servers } from '../../../environments/services/catalogue.ts';
import { Connection } from '../../../environments/services/drivers/connection.ts';
import { defined } from '../../../support/defined.ts';
import { EnvironmentError } from '../../../support/errors.ts';
import { databaseOf } from './catalogue.ts';
import type { TrackedServer } from './tracking/admin-session.ts';
import type { TrackedDatabase } from './tracking/tracked-database.ts';

/** @throws EnvironmentError, as do the methods of the result */
export async function trackDatabase(role: Role, running: RunningCluster): Promise<TrackedDatabase> {
  const cannot = (what: string) => (cause: Error) => {
    throw new EnvironmentError(`role '${role.name}': cannot ${what}: ${cause.message}`, { cause });
  };
  const server = await serverOf(role, running).catch(cannot('connect to its database'));
  const database = (await databaseOf(serviceOf(role).kind).tracking()).track(server);
  await database.start().catch(async (error: Error) => {
    await database.close();
    cannot('track its changes')(error);
  });
  let last: Promise<unknown> = Promise.resolve();
  /** A worker's reply may ask for the changes at any time, and the calls of a tracker must not overlap. */
  function inTurn<Result>(what: string, call: () => Promise<Result>): Promise<Result> {
    const result = last.then(call, call).catch(cannot(what));
    last = result;
    return result;
  }
  return {
    contents: database.contents,
    accessOf: (statement) => database.accessOf(statement),
    blocked: (connections) => inTurn('list its blocked statements', () => database.blocked(connections)),
    changes: () => inTurn('list its changes', () => database.changes()),
    limits: () => (database.limits?.() ?? []).map((limit) => `role '${role.name}': ${limit}`),
    checkpoint: () => inTurn('record its state', () => database.checkpoint()),
    restore: () => inTurn('restore its data', () => database.restore()),
    unblock: () => inTurn('end its blocking commands', async () => database.unblock?.()),
    reset: (data) => inTurn(data ? 'load the rows' : 'reset its data', () => database.reset(data)),
    spreadIds: (round, counters) => inTurn('advance its ids', () => database.spreadIds(round, counters)),
    rewindIds: () => inTurn('rewind its ids', async () => database.rewindIds?.()),
    close: () => database.close(),
  };
}

const serviceOf = ({ service }: Role) => defined(service, 'only the role of a service is tracked');

async function serverOf(role: Role, running: RunningCluster): Promise<TrackedServer> {
  const endpoint = (await role.endpoint?.()) ?? running.cluster.addressOf?.(role.nodes[0]!);
  if (endpoint === undefined) throw new Error(`${role.nodes[0]} is down`);
  const reader = (await (running.connect?.(role, endpoint) ??
    defined(role.connect?.(endpoint), 'a provided service can be connected to'))) as Connection;
  await reader.close();
  const target = { ...reader.target, ...reader.target.admin, multipleStatements: true };
  const { kind, url } = serviceOf(role);
  return {
    role: role.name,
    isOwn: url === undefined,
    databases: url === undefined ? undefined : (target.databases ?? (async () => [target.database])),
    connect: (database = target.database) => Connection.open(servers[kind], { ...target, database }, 30_000),
  };
}

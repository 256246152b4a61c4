/** Creates and migrates the databases of a system once per thread, and lends them to one seed at a time. */

import type { NodeName } from '../../../../../nemesis/cluster.ts';
import { serviceRoles, type Topology } from '../../../../../system-under-test/contract/topology.ts';
import { servers } from '../../../../environments/services/catalogue.ts';
import { loadDriver } from '../../../../environments/services/drivers/connection.ts';
import { loadWireProtocols, type WireProtocols } from '../../../../environments/services/wire-protocols.ts';
import { ServerHome } from '../lockstep/server-home.ts';
import type { ProgramLaunches } from './program-launch.ts';

export interface PreparedServers {
  /** Reads the statements that the servers receive. */
  readonly protocols?: WireProtocols | undefined;
  readonly homes: ReadonlyMap<NodeName, ServerHome>;
  /** The logs of the nodes with `once` whose work is in the data already. */
  readonly migrated: ReadonlyMap<NodeName, string>;
}

/** The start of a system up to its last migration. */
export interface Migrations {
  readonly startOrder: readonly (readonly string[])[];
  readonly nodes: readonly NodeName[];
  readonly databases: readonly NodeName[];
}

/** Resolves to the logs of the migrations, or to undefined if each seed must run them itself. */
type Migrate = (servers: PreparedServers, migrations: Migrations) => Promise<PreparedServers['migrated'] | undefined>;

const maxIdle = 2;
const idle: { readonly key: string; readonly prepared: PreparedServers }[] = [];

/** Only PostgreSQL is sure to keep everything across a shutdown, and only before the application starts is nothing racing. */
function migrationsOf(topology: Topology | undefined): Migrations {
  const { roles = [], onceRoles = [], startOrder = [] } = topology ?? {};
  const postgres = roles.filter(({ service }) => service?.kind === 'postgres');
  const passive = roles.filter(({ service, recordedCalls }) => service ?? recordedCalls).map(({ name }) => name);
  const saved = postgres.map(({ name }) => name);
  const nodes: NodeName[] = [];
  let length = 0;
  for (const [at, names] of startOrder.entries()) {
    if (names.every((name) => passive.includes(name))) continue;
    const once = onceRoles.find(({ name }) => names.includes(name));
    if (!once?.dependsOn.length || !once.dependsOn.every((name) => saved.includes(name))) break;
    saved.push(once.name);
    nodes.push(...once.nodes);
    length = at + 1;
  }
  const started = startOrder.slice(0, length);
  const databases = postgres.flatMap(({ name, nodes }) => (started.flat().includes(name) ? nodes : []));
  return { startOrder: started, nodes, databases };
}

function close({ homes }: PreparedServers): void {
  for (const { conductor } of homes.values()) conductor.close();
}

async function prepare(launches: ProgramLaunches, migrations: Migrations, migrate: Migrate): Promise<PreparedServers> {
  const fresh = { homes: new Map<NodeName, ServerHome>(), migrated: new Map<NodeName, string>() };
  try {
    for (const [node, { command }] of launches)
      if ('words' in command) fresh.homes.set(node, await ServerHome.create(node, command));
    const migrated = migrations.nodes.length === 0 ? undefined : await migrate(fresh, migrations);
    if (migrated === undefined) return fresh;
    for (const node of migrations.databases) fresh.homes.get(node)!.save();
    return { ...fresh, migrated };
  } catch (error) {
    close(fresh);
    throw error;
  }
}

/** Call it outside a simulation, and `release` when the seed has ended. */
export async function borrowServers(
  topology: Topology | undefined,
  launches: ProgramLaunches,
  migrate: Migrate,
): Promise<PreparedServers & { release(): void }> {
  const migrations = migrationsOf(topology);
  const used = [...launches].filter(([node, { command }]) => 'words' in command || migrations.nodes.includes(node));
  if (used.length === 0) return { homes: new Map(), migrated: new Map(), release: () => undefined };
  // An import takes real time.
  for (const { service } of serviceRoles(topology)) await loadDriver(servers[service!.kind]);
  const protocols = await loadWireProtocols();
  const key = JSON.stringify(used.map(([node, { command }]) => [node, command]));
  const at = idle.findIndex((one) => one.key === key);
  const prepared = at < 0 ? await prepare(launches, migrations, migrate) : idle.splice(at, 1)[0]!.prepared;
  for (const home of prepared.homes.values()) home.restore();
  const release = (): void => {
    if ([...prepared.homes.values()].some(({ conductor }) => !conductor.isUsable)) close(prepared);
    else if (idle.push({ key, prepared }) > maxIdle) close(idle.shift()!.prepared);
  };
  return { ...prepared, protocols, release };
}

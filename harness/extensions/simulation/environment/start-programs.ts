/** Prepares and starts a cluster of unchanged programs on virtual time. */
import { clientsEnd } from '../../../../nemesis/cluster.ts';
import type { ClusterPlan, RunningCluster } from '../../../environments/cluster/environment.ts';
import { defined } from '../../../support/defined.ts';
import { sleep } from '../../../support/time.ts';
import { clientSourceOf } from '../simulator/clients/client-source.ts';
import { loadClients } from '../simulator/clients/fresh-clients.ts';
import { Simulation } from '../simulator/core/simulation.ts';
import { retryStalled } from '../simulator/core/stalled.ts';
import { borrowServers, type Migrations, type PreparedServers } from '../simulator/programs/prepared-servers.ts';
import { type ProgramLaunches, programLaunches } from '../simulator/programs/program-launch.ts';
import { ProgramMachine } from '../simulator/programs/program-machine.ts';
import type { RuntimeOptions } from '../simulator/runtime/runtime.ts';
import { ProgramCluster } from './program-cluster.ts';

type Options = Omit<RuntimeOptions, 'seed'>;

/** Migrations run this long before each seed, so that none of their timestamps is in its future. */
const migrationLeadMs = 10_000;

/** @throws Refusal if the system cannot be simulated; EnvironmentError if a node does not start */
export async function startPrograms(
  plan: ClusterPlan,
  options: Options,
  signal: AbortSignal,
  onShared: (why: string | undefined) => void,
): Promise<RunningCluster> {
  const { simulation } = options;
  const { launches, file, whyShared, servers } = await simulation.waitFor(prepare(plan, options, signal));
  onShared(whyShared);
  const machine = new ProgramMachine({ ...options, seed: plan.seed }, launches);
  // The nodes exit right after the clients.
  machine.runtime.clients.onExit(() => queueMicrotask(servers.release));
  await sleep(simulation, 0); // continue inside the runtime
  const definitions = file && (await loadClients(machine.runtime.clients, machine.createVolume(clientsEnd), file));
  const reloaded = definitions && { ...plan, system: definitions.system };
  // A start command may share a value with the clients, such as a random token.
  const commands = reloaded ? await programLaunches(reloaded, signal) : launches;
  const cluster = new ProgramCluster(reloaded ?? plan, machine, commands, servers);
  try {
    await cluster.start(signal);
  } catch (error) {
    await cluster.stop();
    throw error;
  }
  return Object.assign(cluster, { definitions });
}

/** This runs other simulations, so it must precede the runtime of the seed. */
async function prepare(plan: ClusterPlan, options: Options, signal: AbortSignal) {
  const launches = await programLaunches(plan, signal);
  const source = await clientSourceOf(plan, launches, options);
  const inOwnSimulation = (fresh: PreparedServers, migrations: Migrations) => {
    const simulation = new Simulation();
    const machine = new ProgramMachine({ ...options, simulation, seed: 0, wallOffsetMs: -migrationLeadMs }, launches);
    return simulation.drive(migrate(plan, machine, launches, fresh, migrations));
  };
  const servers = await retryStalled(() => borrowServers(plan.system.topology, launches, inOwnSimulation));
  return { launches, servers, ...source };
}

async function migrate(
  plan: ClusterPlan,
  machine: ProgramMachine,
  launches: ProgramLaunches,
  servers: PreparedServers,
  { startOrder, nodes, databases }: Migrations,
): Promise<PreparedServers['migrated'] | undefined> {
  const { simulation } = machine.runtime.clients;
  await sleep(simulation, 0); // continue inside the runtime
  const system = {
    ...plan.system,
    topology: { ...defined(plan.system.topology, 'a system with migrations has roles'), startOrder },
  };
  const cluster = new ProgramCluster({ ...plan, system, runDirectory: '' }, machine, launches, servers);
  try {
    await cluster.start(new AbortController().signal);
    if (simulation.nowMs() > migrationLeadMs || nodes.some((name) => cluster.node(name).hasWrittenFiles))
      return undefined;
    for (const name of databases) await cluster.node(name).shutDown();
    return new Map(nodes.map((name) => [name, `${cluster.node(name).logTail}\n`.trimStart()]));
  } catch {
    return undefined; // the seed reports the failure, with its logs
  } finally {
    await cluster.stop();
  }
}

/** Decides whether the clients of a system can get fresh modules for each seed. */
import { relative } from 'node:path';
import { messageOf, withTimeout } from '../../../../../system-under-test/define/client-slot.ts';
import { type DefinitionFile, definitionFileOf } from '../../../../config/definition-file.ts';
import { isInline } from '../../../../config/in-use.ts';
import type { ClusterPlan } from '../../../../environments/cluster/environment.ts';
import { sleep } from '../../../../support/time.ts';
import { Simulation } from '../core/simulation.ts';
import { retryStalled, StalledSimulation } from '../core/stalled.ts';
import { type ProgramLaunches, programLaunches } from '../programs/program-launch.ts';
import { ProgramMachine } from '../programs/program-machine.ts';
import { unknownPortGraceMs } from '../runtime/net/tcp-network.ts';
import type { RuntimeOptions } from '../runtime/runtime.ts';
import { loadClients } from './fresh-clients.ts';

/** Empty for a YAML file, whose clients have no modules. */
export interface ClientSource {
  /** The file to evaluate for each seed. */
  readonly file?: DefinitionFile;
  /** See `RunningCluster`. */
  readonly whyShared?: string;
}

type Options = Omit<RuntimeOptions, 'seed'>;

const loadTimeoutMs = 60_000;
const sources = new Map<string, ClientSource>();

/** A config may do what a simulation cannot, such as building the server. Each thread therefore tries it once. */
export async function clientSourceOf(
  plan: ClusterPlan,
  launches: ProgramLaunches,
  options: Options,
): Promise<ClientSource> {
  if (plan.reference === undefined) return {};
  if (isInline(plan.reference.name))
    return { whyShared: 'the system was passed as an object, and not as the name of a system in the config file' };
  const key = JSON.stringify([process.cwd(), plan.reference]);
  if (sources.has(key)) return sources.get(key)!;
  const file = definitionFileOf(plan.reference);
  if (file === undefined) return {};
  try {
    await retryStalled(() => {
      const simulation = new Simulation();
      return simulation.drive(
        tryLoading(plan, file, new ProgramMachine({ ...options, simulation, seed: 0 }, launches)),
      );
    });
    sources.set(key, { file });
  } catch (error) {
    if (error instanceof StalledSimulation) throw error;
    const [reason] = messageOf(error).replace('cannot simulate: ', '').split(/[;\n]/);
    sources.set(key, { whyShared: `${relative('', file.path)} does not load in a simulation (${reason})` });
  }
  return sources.get(key)!;
}

async function tryLoading(plan: ClusterPlan, file: DefinitionFile, machine: ProgramMachine): Promise<void> {
  const { clients } = machine.runtime;
  await sleep(clients.simulation, 0); // continue inside the runtime
  const volume = machine.createVolume(clients.name);
  const { order } = volume.journal;
  const { system } = await withTimeout(loadTimeoutMs, loadClients(clients, volume, file));
  // A start command that needs an addon, such as a bundler, must run outside the simulation.
  clients.loadsAddons = false;
  await programLaunches({ ...plan, system }, new AbortController().signal);
  // A connection to a service on the host is refused only after this time.
  await sleep(clients.simulation, unknownPortGraceMs + 1);
  if (volume.journal.order !== order) throw new Error('it writes files, which the nodes may need');
}

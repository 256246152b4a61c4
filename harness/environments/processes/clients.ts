import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { Cluster } from '../../../nemesis/cluster.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { clientNodes } from '../../../system-under-test/contract/topology.ts';
import type { AddressBook } from '../../client/address-book.ts';
import { withBackoff } from '../../client/connection-backoff.ts';
import { type Address, HttpTransport } from '../../client/http-transport.ts';
import { DirectPerformer, type Performer } from '../../client/performer.ts';
import { TimeLimit } from '../../client/time-limit.ts';
import { environmentFor } from '../../config/systems.ts';
import type { Time } from '../../support/time.ts';
import type { ClusterPlan } from '../cluster/environment.ts';
import { ClientProxies } from '../network/client-proxies.ts';
import { ClientProcess, ProcessPerformer } from './client-processes.ts';

const script = fileURLToPath(new URL('../../cli/client-process.ts', import.meta.url));

export interface ClientsContext {
  readonly plan: ClusterPlan;
  readonly time: Time;
  readonly headers: Readonly<Record<string, string>>;
  /** Where clients reach a node; undefined while it is not running. */
  readonly addressOf: (node: string) => Address | undefined;
  readonly addressBook: () => AddressBook;
}

/** The clients of a run. The first ones may run in separate processes so that they can be paused, and the others run inside the harness. */
export class LocalClients {
  readonly #context: ClientsContext;
  readonly #nodes: readonly string[];
  readonly #connections: System['connections'];
  readonly processes: readonly ClientProcess[];
  readonly proxies: ClientProxies;

  constructor(context: ClientsContext) {
    this.#context = context;
    const { plan, headers } = context;
    const { clientProcesses, runDirectory, system, reference = { name: system.name, options: {} } } = plan;
    const nodes = clientNodes(system.topology, plan.nodes);
    this.#nodes = nodes;
    this.#connections = system.connections && withBackoff(system.connections, pause);
    this.proxies = new ClientProxies(context.addressOf);
    const names = Array.from({ length: clientProcesses }, (_, index) => `c${index + 1}`);
    const config = { system: reference, nodes, headers };
    this.processes = names.map(
      (name) => new ClientProcess(name, script, config, join(runDirectory, `${name}.log`), environmentFor(system)),
    );
  }

  async start(): Promise<void> {
    const { proxiesClients, seed } = this.#context.plan;
    if (proxiesClients) await this.proxies.open(this.#nodes, seed);
  }

  client(worker: number): Performer {
    const { plan, time, headers, addressBook } = this.#context;
    const { system } = plan;
    const nodes = this.#nodes;
    const { addressOf } = this.proxies;
    const process = this.processes[worker];
    if (process !== undefined)
      return new ProcessPerformer(process, nodes, addressOf, addressBook, system.savedSecrets?.saved);
    const transport = new HttpTransport(addressOf, headers, this.#connections, addressBook);
    return new DirectPerformer({ system, nodes, transport, time, pause, limit: new TimeLimit(time) });
  }

  get capabilities(): Pick<Cluster, 'clients' | 'clientProcesses'> {
    const byName = new Map(this.processes.map((client) => [client.name, client]));
    if (byName.size === 0) return { clients: [] };
    const clientOf = (name: string): ClientProcess => {
      const client = byName.get(name);
      if (client === undefined) throw new Error(`unknown client process ${name}`);
      return client;
    };
    return {
      clients: [...byName.keys()],
      clientProcesses: {
        pause: (name) => clientOf(name).pause(),
        resume: (name) => clientOf(name).resume(),
        state: async (name) => clientOf(name).state,
      },
    };
  }

  async end(): Promise<void> {
    await Promise.all([...this.processes.map((client) => client.end()), this.proxies.close()]);
  }
}

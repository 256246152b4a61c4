import { join } from 'node:path';
import type { Cluster } from '../../../nemesis/cluster.ts';
import type { Performer } from '../../client/performer.ts';
import { defined } from '../../support/defined.ts';
import { type ClientsContext, LocalClients } from './clients.ts';
import { liveDirectoryOf, livePath } from './live-registry.ts';
import { SupervisorHandle } from './supervisor-handle.ts';

/** Clients for nodes that are not local processes. A supervisor kills the client processes if the harness dies. */
export class SupervisedClients {
  readonly #context: ClientsContext;
  readonly #cluster: string;
  #clients: LocalClients | undefined;
  #supervisor: SupervisorHandle | undefined;

  constructor(context: ClientsContext, cluster: string) {
    this.#context = context;
    this.#cluster = cluster;
  }

  async start(): Promise<void> {
    const { clientProcesses, runDirectory, storeDirectory, seed } = this.#context.plan;
    if (clientProcesses > 0) {
      const config = {
        cluster: this.#cluster,
        seed,
        host: '127.0.0.1',
        links: [],
        gates: [],
        livePath: livePath(liveDirectoryOf(storeDirectory), this.#cluster),
        dataDirectory: null,
        harnessPid: process.pid,
      };
      this.#supervisor = await SupervisorHandle.start(config, join(runDirectory, 'keeper.log'));
    }
    this.#clients = new LocalClients(this.#context);
    const supervisor = () => defined(this.#supervisor, 'a run with client processes has a supervisor');
    await Promise.all(this.#clients.processes.map(({ name, pid }) => supervisor().register(name, pid)));
    await this.#clients.start();
  }

  get proxies(): LocalClients['proxies'] {
    return this.#started.proxies;
  }

  get capabilities(): Pick<Cluster, 'clients' | 'clientProcesses'> {
    return this.#started.capabilities;
  }

  client(worker: number): Performer {
    return this.#started.client(worker);
  }

  get #started(): LocalClients {
    return defined(this.#clients, 'the clients are used only after their start');
  }

  async end(): Promise<void> {
    await this.#clients?.end();
    await this.#supervisor?.shutDown();
  }
}

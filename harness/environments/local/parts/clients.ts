import type { Cluster, NodeName } from '../../../../nemesis/cluster.ts';
import { addressBookOf } from '../../../client/address-book.ts';
import { type Address, HttpTransport } from '../../../client/http-transport.ts';
import type { Performer } from '../../../client/performer.ts';
import type { Transport } from '../../../client/transport.ts';
import { defined } from '../../../support/defined.ts';
import type { Time } from '../../../support/time.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import type { ClientProxies } from '../../network/client-proxies.ts';
import { LocalClients } from '../../processes/clients.ts';
import type { LocalAddresses } from '../local-addresses.ts';
import type { RunFiles } from '../view/run-files.ts';
import type { LocalNodes } from './nodes.ts';
import type { RunSupervisor } from './supervisor.ts';

export interface ClusterClientsOptions {
  readonly plan: ClusterPlan;
  readonly time: Time;
  readonly clusterId: string;
  readonly nodes: Pick<LocalNodes, 'address'>;
  readonly addresses: Pick<LocalAddresses, 'allOf'>;
  readonly supervisor: Pick<RunSupervisor, 'handle'>;
  readonly view: Pick<RunFiles, 'clientEntry'>;
  /** Clients must not reach such a node, but the harness's own requests do. */
  isQuarantined(node: NodeName): boolean;
}

/** The senders of requests to nodes: the workload's clients, and the harness itself. */
export class ClusterClients {
  readonly #options: ClusterClientsOptions;
  readonly #headers: Readonly<Record<string, string>>;
  #clients: LocalClients | undefined;

  constructor(options: ClusterClientsOptions) {
    this.#options = options;
    this.#headers = { 'x-faultline-cluster': options.clusterId };
  }

  /** The supervisor must be running, because it tracks the client processes. */
  async start(): Promise<void> {
    const { plan, time, supervisor, isQuarantined } = this.#options;
    this.#clients = new LocalClients({
      plan,
      time,
      headers: this.#headers,
      addressBook: this.#addressBook,
      addressOf: (node) => (isQuarantined(node) ? undefined : this.#addressOf(node)),
    });
    await Promise.all([
      this.#clients.start(),
      ...this.#clients.processes.map((client) => supervisor.handle.register(client.name, client.pid)),
    ]);
  }

  client(worker: number): Performer {
    return this.#started.client(worker);
  }

  /** For the harness's own requests. */
  transport(): Transport {
    const { plan } = this.#options;
    return new HttpTransport(
      (node) => this.#addressOf(node),
      this.#headers,
      plan.system.connections,
      this.#addressBook,
    );
  }

  get proxies(): ClientProxies {
    return this.#started.proxies;
  }

  capabilities(): Pick<Cluster, 'clients' | 'clientProcesses'> {
    return this.#started.capabilities;
  }

  async end(): Promise<void> {
    await this.#clients?.end();
  }

  #addressOf(node: NodeName): Address | undefined {
    const { plan, nodes, view } = this.#options;
    const address = nodes.address(node);
    return address && plan.system.connections?.command ? { ...address, view: view.clientEntry } : address;
  }

  get #started(): LocalClients {
    return defined(this.#clients, 'the clients are used only after their start');
  }

  readonly #addressBook = () => addressBookOf(this.#options.plan, (node) => this.#options.addresses.allOf(node));
}

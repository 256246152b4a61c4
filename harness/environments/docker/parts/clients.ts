/** How requests reach the nodes: those of the workload's clients, and the harness's own. */
import type { NodeName } from '../../../../nemesis/cluster.ts';
import { HttpTransport } from '../../../client/http-transport.ts';
import type { Transport } from '../../../client/transport.ts';
import type { Time } from '../../../support/time.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { SupervisedClients } from '../../processes/supervised-clients.ts';
import type { ClientCalls } from '../host.ts';
import type { NodeAddresses } from './addresses.ts';

export interface NodeClientsOptions {
  readonly plan: ClusterPlan;
  readonly time: Time;
  readonly clusterId: string;
  readonly addresses: Pick<NodeAddresses, 'addressOf' | 'addressBook'>;
  hostOf(node: NodeName): ClientCalls;
  /** Whether the workload's clients must not reach the node. The harness still does. */
  isQuarantined(node: NodeName): boolean;
}

export class NodeClients {
  readonly workload: SupervisedClients;
  readonly #options: NodeClientsOptions;
  readonly #headers: Readonly<Record<string, string>>;

  constructor(options: NodeClientsOptions) {
    const { plan, time, clusterId, addresses, isQuarantined } = options;
    this.#options = options;
    this.#headers = { 'x-faultline-cluster': clusterId };
    this.workload = new SupervisedClients(
      {
        plan,
        time,
        headers: this.#headers,
        addressBook: addresses.addressBook,
        addressOf: (node) => (isQuarantined(node) ? undefined : addresses.addressOf(node)),
      },
      clusterId,
    );
  }

  transport(): Transport {
    const { plan, addresses } = this.#options;
    return new HttpTransport(addresses.addressOf, this.#headers, plan.system.connections, addresses.addressBook);
  }

  /** Sends through the node's host, because a node accepts test hooks only over loopback. */
  hookTransport(): Transport {
    return {
      send: (node, request, { timeoutMs }) => this.#options.hostOf(node).request(request, timeoutMs),
      close: async () => undefined,
    };
  }
}

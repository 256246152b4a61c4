/**
 * `ClusterPlan.intercept` for a Compose project. Connections are redirected in the database's network namespace, so a
 * node that restarts has no moment in which it could connect directly.
 */
import { connect, isIP } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import type { NodeName } from '../../../nemesis/cluster.ts';
import { defined } from '../../support/defined.ts';
import { EnvironmentError } from '../../support/errors.ts';
import type { ClusterPlan } from '../cluster/environment.ts';
import { type TunnelMessage, tunnelExit } from '../engine/tunnel.ts';
import type { Attachment } from './inside/rules.ts';
import { type HelperOptions, NetworkHelper } from './network-helper.ts';
import { inspectNetwork, type NodeNetwork } from './node-network.ts';
import type { ProjectNodes } from './project-nodes.ts';

interface Options extends HelperOptions, Required<Pick<ClusterPlan, 'intercept'>> {
  readonly nodes: ProjectNodes;
  /** The nodes whose connections are intercepted. */
  readonly clients: readonly NodeName[];
}

export class Interception {
  readonly #options: Options;
  readonly #helpers = new Map<NodeName, NetworkHelper>();
  readonly #networks = new Map<NodeName, NodeNetwork>();
  #error: string | undefined;

  constructor(options: Options) {
    this.#options = options;
  }

  /** @throws EnvironmentError */
  async attach(database: NodeName): Promise<void> {
    const { nodes, clients } = this.#options;
    const explain = ({ message }: Error): string => `cannot intercept the connections to ${database}: ${message}`;
    try {
      const network = await this.#inspect(database);
      for (const client of clients) {
        const { isHost, owner } = await this.#inspect(client);
        if (isHost || owner === network.owner)
          throw new Error(`${client} shares the network of ${isHost ? 'the host' : database}; remove 'network_mode'`);
      }
      const helper = await NetworkHelper.start(this.#options, network);
      if (helper === undefined) throw new Error("it shares the network of another database; remove 'network_mode'");
      this.#helpers.set(database, helper);
      const send = (message: TunnelMessage): void => {
        helper.rpc.tunnel(message).catch(() => helper.onTunnel?.({ kind: 'close', connection: message.connection }));
      };
      helper.onTunnel = tunnelExit(send, (client, { from }) =>
        this.#accept(client, from, database).catch((error: Error) => {
          this.#error ??= explain(error);
          client.destroy();
        }),
      );
      await helper.rpc.intercept(nodes.portOf(database)!, await this.#attachmentsOf(network));
    } catch (cause) {
      throw new EnvironmentError(explain(cause as Error), { cause });
    }
  }

  infrastructureError(): string | undefined {
    for (const [node, { gone, output }] of this.#helpers) {
      if (gone) return `the network helper of ${node} exited during the run: ${output.trim() || 'it was killed'}`;
      if (!this.#isCurrent(node)) return `${node} exited during the run, so its connections are no longer intercepted`;
    }
    return this.#error;
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#helpers.values(), (helper) => helper.close()));
  }

  async #accept(client: Duplex, address: string, to: NodeName): Promise<void> {
    const from = await this.#nodeAt(address);
    const server = this.#options.nodes.get(to).endpoint;
    if (server === undefined) client.destroy();
    else if (from !== undefined) this.#options.intercept({ from, to }, client, server);
    else if (!client.destroyed) pipeline(client, connect({ ...server, noDelay: true }), client, () => undefined);
  }

  /** Undefined for a container that is no node. A restarted node may connect before the engine has reported its start. */
  async #nodeAt(address: string): Promise<NodeName | undefined> {
    const { clients } = this.#options;
    const hasIt = (node: NodeName) => this.#networkOf(node).addresses.some((one) => one.address === address);
    const known = clients.find((node) => this.#isCurrent(node) && hasIt(node));
    if (known !== undefined) return known;
    await Promise.all(clients.map((node) => this.#inspect(node)));
    return clients.find(hasIt);
  }

  #isCurrent(node: NodeName): boolean {
    const { state, inspection } = this.#options.nodes.get(node);
    return state !== 'gone' && inspection.State.StartedAt === this.#networkOf(node).startedAt;
  }

  #networkOf(node: NodeName): NodeNetwork {
    return defined(this.#networks.get(node), 'a node is inspected before connections are intercepted');
  }

  async #inspect(node: NodeName): Promise<NodeNetwork> {
    const container = this.#options.nodes.get(node);
    await container.refresh();
    const network = await inspectNetwork(this.#options.engine, container.inspection.Id);
    this.#networks.set(node, network);
    return network;
  }

  /** A container's own inspection omits the gateway of an internal network. */
  async #attachmentsOf({ addresses }: NodeNetwork): Promise<Attachment[]> {
    const attachments: Attachment[] = [];
    for (const { network, address } of addresses) {
      const { IPAM } = await this.#options.engine.getNetwork(network).inspect();
      for (const { Subnet = '', IPRange = '', Gateway = '' } of IPAM?.Config ?? []) {
        const base = (IPRange || Subnet).split('/')[0]!;
        // Older engines do not report the default, which is the first address.
        const gateway = Gateway.split('/')[0] || base.replace(/\d*$/, (last) => String(Number(last) + 1));
        if (isIP(base) === isIP(address)) attachments.push({ address, subnet: Subnet, gateway });
      }
    }
    return attachments;
  }
}

/** The ports of local nodes, and the addresses at which they reach each other. */
import type { Link, NodeName } from '../../../nemesis/cluster.ts';
import type { NodeLaunch } from '../../../system-under-test/contract/nodes.ts';
import { hasStockPorts } from '../../config/networks.ts';
import type { Network } from '../../config/request.ts';
import { defined } from '../../support/defined.ts';
import type { ClusterPlan } from '../cluster/environment.ts';
import { allPortsOf, assignPorts, type Ports, peerPortsOf, portsPerNode } from '../cluster/ports.ts';
import { assertStockPortsAvailable, freePorts, freeSubnet } from '../network/free-ports.ts';
import { addressOfHost, type HostLayout } from '../network/hosts/layout.ts';
import type { SupervisorHandle } from '../processes/supervisor-handle.ts';
import type { InterceptedRoutes } from './intercepted-routes.ts';

export const host = '127.0.0.1';

export class LocalAddresses {
  /** Only for systems that need fixed ports. */
  readonly ports = new Map<NodeName, Ports>();
  /** In namespaces, even a node that could choose its ports gets some, since its peers dial it directly. */
  readonly #assigned = new Map<NodeName, Ports>();
  /** The ports of the proxies that nodes have been given. */
  readonly #proxyPorts = new Set<number>();
  readonly #plan: ClusterPlan;
  readonly #network: Network;
  readonly #intercepted: InterceptedRoutes;
  readonly #supervisor: () => SupervisorHandle;
  #subnet: string | undefined;

  constructor(plan: ClusterPlan, network: Network, intercepted: InterceptedRoutes, supervisor: () => SupervisorHandle) {
    this.#plan = plan;
    this.#network = network;
    this.#intercepted = intercepted;
    this.#supervisor = supervisor;
  }

  /** The address at which a node listens. Without stock ports, it is the same on every network. */
  hostOf(node: NodeName): string {
    const { system, nodes } = this.#plan;
    return hasStockPorts(system) ? addressOfHost(this.layout, nodes.indexOf(node) + 1) : host;
  }

  /** Only in namespaces. */
  get layout(): HostLayout {
    const { system, nodes } = this.#plan;
    const subnet = defined(this.#subnet, 'namespaces have a subnet before the first node starts');
    return {
      nodes,
      subnet,
      sharesLoopback: !hasStockPorts(system),
      ports: [...this.#assigned.values()].map(allPortsOf),
    };
  }

  portsOf(node: NodeName): Ports {
    return defined(this.ports.get(node), 'in a system with fixed ports, each node has them before it starts');
  }

  assignedTo(node: NodeName): Ports | undefined {
    return this.#assigned.get(node);
  }

  hasPort(port: number): boolean {
    return this.#proxyPorts.has(port) || [...this.ports.values()].flatMap(allPortsOf).includes(port);
  }

  /** @throws UsageError if this machine cannot publish the system's stock ports */
  async choosePorts(): Promise<void> {
    const { system, nodes, basePort } = this.#plan;
    const { processes } = system;
    if (this.#network === 'namespaces') this.#subnet = await freeSubnet();
    if (processes === undefined || (processes.fixedPorts ?? this.#subnet) === undefined) return;
    const { clientPort, peerPort } = processes.stockPorts ?? {};
    const each = portsPerNode(processes);
    const free = await freePorts(each * nodes.length);
    for (const [index, node] of nodes.entries()) {
      const given = [basePort === undefined ? clientPort : basePort + index, peerPort];
      const own = free.slice(each * index, each * (index + 1)).map((port, at) => given[at] ?? port);
      const ports = assignPorts(processes, own);
      this.#assigned.set(node, ports);
      if (processes.fixedPorts !== undefined) this.ports.set(node, ports);
    }
    if (hasStockPorts(system)) await assertStockPortsAvailable(addressOfHost(this.layout, 1), { clientPort, peerPort });
  }

  peersOf(from: NodeName): Record<NodeName, string> {
    const { nodes } = this.#plan;
    const peers = this.ports.size > 0 ? nodes : nodes.filter((node) => node !== from);
    const addressOf = (to: NodeName): string => {
      const port = this.#assigned.get(to)?.peerPort;
      return port === undefined ? `${host}:${this.#supervisor().addressOf({ from, to }).port}` : this.#shared(to, port);
    };
    return Object.fromEntries(peers.map((to) => [to, addressOf(to)]));
  }

  furtherAddresses(): NodeLaunch['addresses'] {
    const addresses = (node: NodeName, ports: Ports['ports']): Record<string, string> =>
      Object.fromEntries(Object.entries(ports).map(([name, port]) => [name, this.#shared(node, port)]));
    return Object.fromEntries([...this.ports].map(([node, { ports }]) => [node, addresses(node, ports)]));
  }

  /** The addresses at which a node listens, and those that its peers are given. */
  allOf(node: NodeName): string[] {
    const ports = this.ports.get(node);
    if (ports === undefined) return [];
    const own = this.#subnet === undefined ? [] : [addressOfHost(this.layout, this.#plan.nodes.indexOf(node) + 1)];
    const listening = [this.hostOf(node), ...own].flatMap((at) => allPortsOf(ports).map((port) => `${at}:${port}`));
    return [...listening, ...peerPortsOf(ports).map((port) => this.#shared(node, port))];
  }

  privateAddress(link: Link): string {
    if (this.#network !== 'proxies') return this.#shared(link.to, this.portsOf(link.to).clientPort);
    return this.#proxyAddress(this.#intercepted.portOf(link) ?? this.#supervisor().privateGate(link).port);
  }

  /** The address at which all peers reach a port of the node. */
  #shared(node: NodeName, port: number): string {
    const isDirect = this.#plan.system.processes?.direct || this.#network !== 'proxies';
    return isDirect ? `${this.hostOf(node)}:${port}` : this.#proxyAddress(this.#supervisor().gateTo(port).port);
  }

  #proxyAddress(port: number): string {
    this.#proxyPorts.add(port);
    return `${host}:${port}`;
  }
}

/** The ports of local nodes, and the addresses at which they reach each other. */
import type { Link, NodeName } from '../../../nemesis/cluster.ts';
import type { NodeLaunch } from '../../../system-under-test/contract/nodes.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { allPortsOf, assignPorts, type Ports, peerPortsOf, portsPerNode } from '../../cluster/ports.ts';
import { freePorts } from '../../network/free-ports.ts';
import type { SupervisorHandle } from '../../processes/supervisor-handle.ts';
import { defined } from '../../support/defined.ts';
import type { InterceptedRoutes } from './intercepted-routes.ts';

export const host = '127.0.0.1';

export class LocalAddresses {
  /** Only for systems that need fixed ports. */
  readonly ports = new Map<NodeName, Ports>();
  /** The ports of the proxies that nodes have been given. */
  readonly #proxyPorts = new Set<number>();
  readonly #plan: ClusterPlan;
  readonly #intercepted: InterceptedRoutes;
  readonly #supervisor: () => SupervisorHandle;

  constructor(plan: ClusterPlan, intercepted: InterceptedRoutes, supervisor: () => SupervisorHandle) {
    this.#plan = plan;
    this.#intercepted = intercepted;
    this.#supervisor = supervisor;
  }

  portsOf(node: NodeName): Ports {
    return defined(this.ports.get(node), 'in a system with fixed ports, each node has them before it starts');
  }

  hasPort(port: number): boolean {
    return this.#proxyPorts.has(port) || [...this.ports.values()].flatMap(allPortsOf).includes(port);
  }

  async choosePorts(): Promise<void> {
    const { system, nodes, basePort } = this.#plan;
    const { processes } = system;
    if (processes?.fixedPorts === undefined) return;
    const each = portsPerNode(processes);
    const free = await freePorts(each * nodes.length);
    for (const [index, node] of nodes.entries()) {
      const [first, ...others] = free.slice(each * index, each * (index + 1));
      this.ports.set(node, assignPorts(processes, [basePort === undefined ? first! : basePort + index, ...others]));
    }
  }

  peersOf(from: NodeName): Record<NodeName, string> {
    const supervisor = this.#supervisor();
    if (this.ports.size > 0)
      return Object.fromEntries([...this.ports].map(([to, { peerPort }]) => [to, this.#gateTo(peerPort)]));
    const others = this.#plan.nodes.filter((node) => node !== from);
    return Object.fromEntries(others.map((to) => [to, `${host}:${supervisor.addressOf({ from, to }).port}`]));
  }

  furtherAddresses(): NodeLaunch['addresses'] {
    const gates = (ports: Ports['ports']): Record<string, string> =>
      Object.fromEntries(Object.entries(ports).map(([name, port]) => [name, this.#gateTo(port)]));
    return Object.fromEntries([...this.ports].map(([node, { ports }]) => [node, gates(ports)]));
  }

  /** The addresses at which a node listens, and those that its peers are given. */
  allOf(node: NodeName): string[] {
    const ports = this.ports.get(node);
    if (ports === undefined) return [];
    const gates = peerPortsOf(ports).map((port) => this.#gateTo(port));
    return [...allPortsOf(ports).map((port) => `${host}:${port}`), ...gates];
  }

  privateAddress(link: Link): string {
    if (this.#plan.network === 'direct') return this.#gateTo(this.portsOf(link.to).clientPort);
    return this.#proxyAddress(this.#intercepted.portOf(link) ?? this.#supervisor().privateGate(link).port);
  }

  #gateTo(port: number): string {
    const isDirect = this.#plan.system.processes?.direct || this.#plan.network === 'direct';
    return this.#proxyAddress(isDirect ? port : this.#supervisor().gateTo(port).port);
  }

  #proxyAddress(port: number): string {
    this.#proxyPorts.add(port);
    return `${host}:${port}`;
  }
}

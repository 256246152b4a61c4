/** Where the nodes reach each other, and where the harness and its clients reach them. */
import type { NodeName } from '../../../../nemesis/cluster.ts';
import type { NodeLaunch } from '../../../../system-under-test/contract/nodes.ts';
import type { StartedNode } from '../../../../system-under-test/contract/topology.ts';
import { addressBookOf, combinations } from '../../../client/address-book.ts';
import type { Address } from '../../../client/http-transport.ts';
import { defined } from '../../../support/defined.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { allPortsOf, assignPorts, type Ports } from '../../cluster/ports.ts';
import { peerAddressOf } from '../../cluster/topology-links.ts';
import { clientPort, peerPort } from '../host.ts';
import type { HostEndpoint } from './hosts.ts';

export class NodeAddresses {
  readonly #plan: ClusterPlan;
  readonly #isListening: (node: NodeName) => boolean;
  #endpoints: readonly HostEndpoint[] = [];
  readonly #forClients = new Map<NodeName, Address>();

  constructor(plan: ClusterPlan, isListening: (node: NodeName) => boolean) {
    this.#plan = plan;
    this.#isListening = isListening;
  }

  assign(endpoints: readonly HostEndpoint[]): void {
    this.#endpoints = endpoints;
    for (const { node, forClients } of endpoints) this.#forClients.set(node, forClients);
  }

  /** The same for every node. */
  get ports(): Ports {
    const processes = defined(this.#plan.system.processes, 'a system in containers has processes');
    const { furtherPorts = [] } = processes;
    const given = processes.image ?? processes.stockPorts;
    const forClients = given?.clientPort ?? (given?.peerPort === clientPort ? clientPort + 1 : clientPort);
    const candidates = Array.from({ length: furtherPorts.length + 3 }, (_, at) => peerPort + at);
    const free = candidates.filter((port) => port !== forClients && port !== given?.peerPort);
    return assignPorts(processes, [forClients, ...(given?.peerPort === undefined ? [] : [given.peerPort]), ...free]);
  }

  /** The IP address of each node's container. */
  get hosts(): Record<NodeName, string> {
    return this.#byNode((address) => address);
  }

  /** Each node's peer address, for systems whose command line includes it. */
  get peers(): Record<NodeName, string> {
    return this.#byNode((address) => `${address}:${this.ports.peerPort}`);
  }

  /** The addresses of each node's named ports. */
  get named(): NodeLaunch['addresses'] {
    return this.#byNode((address) =>
      Object.fromEntries(Object.entries(this.ports.ports).map(([name, port]) => [name, `${address}:${port}`])),
    );
  }

  hasRouteTo(node: NodeName): boolean {
    return this.#forClients.has(node);
  }

  /** Undefined while the node is not listening. */
  readonly addressOf = (node: NodeName): Address | undefined => {
    const address = this.#isListening(node) ? this.#forClients.get(node) : undefined;
    const { tls } = this.#plan.system;
    return address && tls ? { ...address, tls } : address;
  };

  /** A node's name is also the host name of its container. */
  readonly addressBook = () =>
    addressBookOf(this.#plan, (node) => {
      const host = defined(this.hosts[node], 'the containers start before the first request');
      return combinations([node, host], allPortsOf(this.ports));
    });

  describe(name: NodeName): StartedNode {
    const { peers, named } = this;
    return {
      name,
      ...this.#forClients.get(name)!,
      addresses: named[name],
      address: peerAddressOf(this.#plan.system, name, { peers, addresses: named }),
    };
  }

  #byNode<T>(valueAt: (address: string) => T): Record<NodeName, T> {
    return Object.fromEntries(this.#endpoints.map(({ node, address }) => [node, valueAt(address)]));
  }
}

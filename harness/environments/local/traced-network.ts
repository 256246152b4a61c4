/** Puts the traffic that nodes send to each other's own addresses under the faults of their links. */
import type { Link, NodeName } from '../../../nemesis/cluster.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import type { Endpoint } from '../../../system-under-test/contract/topology.ts';
import { declaredOrEchoProbe } from '../../../system-under-test/define/roles.ts';
import type { SessionLeader } from '../../support/process-scan.ts';
import type { ClusterPlan } from '../cluster/environment.ts';
import { joinsSameNodes } from '../cluster/misses.ts';
import { allPortsOf, type Ports } from '../cluster/ports.ts';
import { routesBetween } from '../cluster/topology-links.ts';
import { type Links, linkName } from '../network/link-capabilities.ts';
import type { UsedLink } from '../network/proxy-control.ts';
import { isWildcard } from '../network/socket-table.ts';
import type { SupervisorHandle } from '../processes/supervisor-handle.ts';
import { type Redirection, TracedSockets } from '../tracer/network/traced-sockets.ts';
import { connectedUdpRoute, type DirectRoute } from './direct-routes.ts';
import { addressOf, isGroup, isThisHost } from './machine-servers.ts';
import { PortOwners } from './port-owners.ts';

export interface TracedNetworkOptions {
  readonly ports: ReadonlyMap<NodeName, Ports>;
  supervisor(): SupervisorHandle;
  processesOf(node: NodeName): readonly SessionLeader[];
}

const isLocal = (to: Endpoint): boolean => isWildcard(to) || isThisHost(to.host);

export class TracedNetwork implements Links {
  /** Unless the system has a probe of its own, the protocol of its peer port does not matter. */
  readonly probe: Pick<System, 'linkProbe'>;
  readonly #options: TracedNetworkOptions;
  readonly #routes: readonly Link[];
  readonly #sockets: ReadonlyMap<NodeName, TracedSockets>;
  readonly #tcp: PortOwners;
  readonly #udp: PortOwners;
  readonly #relays = new Map<string, Promise<number>>();
  readonly #dropped = new Map<string, UsedLink>();
  readonly #escapes = new Map<string, DirectRoute>();
  /** The senders and receivers of the intercepted datagrams. */
  readonly #udpUsers = new Set<NodeName>();
  #cut: readonly Link[] = [];

  constructor({ system, nodes }: ClusterPlan, traced: readonly NodeName[], options: TracedNetworkOptions) {
    const processes = (): SessionLeader[] => nodes.flatMap(options.processesOf);
    const socketsOf = (from: NodeName): TracedSockets =>
      new TracedSockets({
        redirect: (to) => this.#redirect(from, to),
        drops: (to) => this.#drops(from, to),
        onUdpConnect: (to) => this.#onUdpConnect(from, to),
      });
    this.probe = declaredOrEchoProbe(system);
    this.#options = options;
    this.#routes = routesBetween(system, nodes, true);
    this.#sockets = new Map(traced.map((node) => [node, socketsOf(node)]));
    this.#tcp = new PortOwners('tcp', processes);
    this.#udp = new PortOwners('udp', processes);
  }

  of(node: NodeName): TracedSockets | undefined {
    return this.#sockets.get(node);
  }

  /** The number of dropped datagrams on each link. */
  get dropped(): UsedLink[] {
    return [...this.#dropped.values()];
  }

  /** The UDP routes that a partition cannot cut. */
  get escapes(): DirectRoute[] {
    return [...this.#escapes.values()];
  }

  /** False if a link of the node is cut, but no datagram has shown that it uses the intercepted calls. */
  observesUdpOf(node: NodeName): boolean {
    return this.#udpUsers.has(node) || !this.#hasCutLink(node);
  }

  async cut(links: readonly Link[]): Promise<void> {
    this.#cut = links;
    await Promise.all([
      this.#options.supervisor().cut(links),
      ...Array.from(this.#sockets, ([node, sockets]) => sockets.setFiltering(this.#hasCutLink(node))),
    ]);
  }

  readonly shape: Links['shape'] = (links, quality) => this.#options.supervisor().shape(links, quality);
  readonly unshape: Links['unshape'] = () => this.#options.supervisor().unshape();
  readonly sendProbe: Links['sendProbe'] = (link, request) => this.#options.supervisor().sendProbe(link, request);

  #hasCutLink(node: NodeName): boolean {
    return this.#cut.some(({ from, to }) => from === node || to === node);
  }

  async #redirect(from: NodeName, target: Endpoint): Promise<Redirection> {
    const { ports, supervisor } = this.#options;
    if (supervisor().isSharedGate(target))
      return this.#relay(`${from} ${target.port}`, () => supervisor().openGateRelay(from, target));
    const [assignee] = [...ports].find(([, own]) => allPortsOf(own).includes(target.port)) ?? [];
    if (assignee === from || supervisor().hasGateAt(target.port) || !isLocal(target)) return 'unchanged';
    const listener = await this.#tcp.at(target);
    // If the call proceeded, the node could start to listen just before it, and get a direct connection.
    if (listener === undefined) return assignee === undefined ? 'unchanged' : 'refused';
    const to = listener.node ?? assignee;
    if (to === undefined || !joinsSameNodes(this.#routes, { from, to })) return 'unchanged';
    const key = `${linkName({ from, to })} ${addressOf(target)}`;
    return this.#relay(key, () => supervisor().openRelay({ from, to }, target));
  }

  #relay(key: string, open: () => Promise<number>): Promise<number> {
    const port = this.#relays.get(key) ?? open();
    this.#relays.set(key, port);
    return port;
  }

  async #drops(from: NodeName, target: Endpoint): Promise<boolean> {
    const to = await this.#receiverOf(from, target);
    if (to === undefined) return false;
    this.#udpUsers.add(from).add(to);
    const name = linkName({ from, to });
    if (!joinsSameNodes(this.#routes, { from, to })) this.#addEscape(from, to, `${from} sends UDP to ${to}`);
    if (!this.#cut.some((link) => linkName(link) === name)) return false;
    this.#dropped.set(name, { from, to, activity: (this.#dropped.get(name)?.activity ?? 0) + 1 });
    return true;
  }

  async #onUdpConnect(from: NodeName, target: Endpoint): Promise<void> {
    const to = await this.#receiverOf(from, target);
    if (to !== undefined) this.#escapes.set(linkName({ from, to }), connectedUdpRoute({ from, to }, target.port));
  }

  /** A datagram to a group has no single receiver, and cannot be dropped for only some. */
  async #receiverOf(from: NodeName, target: Endpoint): Promise<NodeName | undefined> {
    if (isGroup(target))
      for (const to of this.#sockets.keys())
        if (to !== from) this.#addEscape(from, to, `${from} sends UDP to the group ${addressOf(target)}`);
    const socket = isLocal(target) ? await this.#udp.at(target) : undefined;
    return socket?.node === from ? undefined : socket?.node;
  }

  #addEscape(from: NodeName, to: NodeName, what: string): void {
    this.#escapes.set(linkName({ from, to }), { from, to, protocol: 'udp', what });
  }
}

/** Confirms that faults hit local processes, which share a host and so have many ways around them. */
import type {
  HitCheck,
  HitObserver,
  Link,
  LinkEffect,
  Miss,
  NodeName,
  ProcessState,
} from '../../../nemesis/cluster.ts';
import { roleOf } from '../../../system-under-test/contract/topology.ts';
import { defined } from '../../support/defined.ts';
import type { SessionLeader } from '../../support/process-scan.ts';
import { setting } from '../../support/settings.ts';
import type { ClusterPlan } from '../cluster/environment.ts';
import { joinsSameNodes, noTraffic, survivingServer } from '../cluster/misses.ts';
import { allPortsOf, type Ports } from '../cluster/ports.ts';
import { unshapedUdp } from '../network/direct-traffic.ts';
import { usedLinksOf, usedSince } from '../network/proxy-control.ts';
import { canIdentifySocketOwners, socketsOf } from '../network/socket-owners.ts';
import { isLoopback, tcpListeners } from '../network/socket-table.ts';
import { SourcePorts } from '../network/source-ports.ts';
import { acceptsConnections } from '../processes/node-process.ts';
import type { SupervisorHandle } from '../processes/supervisor-handle.ts';
import { type DirectRoute, DirectRoutes } from './direct-routes.ts';
import type { OutsideServers } from './guard/outside-servers.ts';
import type { TracedNetwork } from './traced-network.ts';

export interface LocalHitsOptions {
  readonly plan: ClusterPlan;
  readonly host: string;
  readonly supervisor: SupervisorHandle;
  readonly outside: OutsideServers;
  readonly network: TracedNetwork | undefined;
  readonly ports: ReadonlyMap<NodeName, Ports>;
  /** False for a service in a container. */
  isProcess(node: NodeName): boolean;
  state(node: NodeName): ProcessState;
  processesOf(node: NodeName): readonly SessionLeader[];
}

/** A scan reads the host's whole socket table. */
const minScanIntervalMs = 250;

const remedies = (): Readonly<Record<DirectRoute['protocol'], string>> => ({
  tcp: `make the nodes use and advertise only the peer addresses that they are given, or use ${setting('environment', 'docker')}`,
  udp: `use ${setting('environment', 'docker')}, where partitions cut all UDP traffic`,
  unix: 'make the nodes use TCP, with the peer addresses that they are given',
});

export class LocalHits {
  readonly #options: LocalHitsOptions;
  readonly #direct: DirectRoutes;
  #sourcePorts: SourcePorts | undefined;
  #scan: { readonly atMs: number; readonly done: Promise<void> } | undefined;
  #hasReportedBypass = false;
  #hasShaped = false;
  /** The nodes that were stopped, or whose links had a fault. */
  readonly #targets = new Set<NodeName>();

  constructor(options: LocalHitsOptions) {
    const { plan, supervisor, processesOf } = options;
    const { connections, topology, tls } = plan.system;
    const recordsClients = (connections ?? tls) === undefined && plan.clientProcesses === 0;
    this.#options = options;
    this.#direct = new DirectRoutes({
      nodes: plan.nodes,
      processes: () => plan.nodes.flatMap(processesOf),
      assignedPorts: (node) => allPortsOf(this.#portsOf(node)),
      hasUnrecordedClients: (node, port) => {
        const { isReady, status } = roleOf(topology, node) ?? {};
        return port === this.#portsOf(node).clientPort && (!recordsClients || (isReady ?? status) !== undefined);
      },
      foreignPorts: (sources) =>
        supervisor.foreignPorts(
          defined(this.#sourcePorts, 'source ports are recorded before routes are scanned').foreign(sources),
        ),
    });
  }

  /** What the injected faults may have missed, where that is not certain. */
  get notes(): string[] {
    const hasHitUdp = !this.#hasShaped && Boolean(this.#options.network?.dropped.length);
    const doubts = [...this.#direct.doubts].filter(([protocol]) => protocol !== 'udp' || !hasHitUdp);
    const routeNotes = [
      ...this.#bypasses.slice(0, 1).map(({ what }) => `${what}, which no network fault affects`),
      ...doubts.map(([, doubt]) => `${doubt}; if other nodes send to it, network faults missed that traffic`),
    ];
    return this.#hasReportedBypass ? [] : routeNotes;
  }

  /** It may be a dependency that is meant to stay up, or the real server behind a wrapper. */
  get unreachedServer(): string | undefined {
    for (const { node, endpoint } of this.#options.outside.uses)
      if (node !== undefined && isLoopback(endpoint.host) && this.#targets.has(node))
        return `${node} uses a server on port ${endpoint.port} that belongs to no node, so no fault reached that server`;
    return undefined;
  }

  readonly links = async (links: readonly Link[], effect: LinkEffect): Promise<HitCheck> => {
    this.#sourcePorts ??= new SourcePorts();
    // Later injections rely on the scans during their faults.
    if (this.#scan === undefined) await this.#scanRoutes();
    return this.#observeLinks(links, effect);
  };

  readonly stop = (nodes: readonly NodeName[]): Promise<HitCheck> => this.#observeStop(nodes);

  /** A scan takes tens of milliseconds. These rely on the periodic scans, and on those during the fault. */
  readonly urgent: Pick<HitObserver, 'links' | 'stop'> = {
    links: (links, effect) => this.#observeLinks(links, effect),
    stop: (nodes) => this.#observeStop(nodes),
  };

  #portsOf(node: NodeName): Ports {
    return defined(this.#options.ports.get(node), 'hits are observed only on nodes with fixed ports');
  }

  async #observeLinks(links: readonly Link[], effect: LinkEffect): Promise<HitCheck> {
    const { network } = this.#options;
    const controls = [this.#options.supervisor.control];
    this.#hasShaped ||= effect === 'shape';
    this.#sourcePorts ??= new SourcePorts();
    for (const { from } of links) this.#targets.add(from);
    const before = await usedLinksOf(controls);
    const droppedBefore = network?.dropped ?? [];
    return async () => {
      await this.#scanRoutes();
      const route = this.#bypasses.find((one) => avoids(one, links, effect));
      if (route !== undefined) {
        this.#hasReportedBypass = true;
        return {
          kind: 'bypassed',
          what: `${route.what}, ${route.from === undefined ? 'so its peers may bypass' : 'which bypasses'} the link proxies`,
          remedy: route.protocol === 'tcp' ? this.#tcpRemedy : remedies()[route.protocol],
        };
      }
      // The evidence of a disruption already consists of the nodes' own connections.
      if (effect === 'disrupt') return undefined;
      const udpMiss = this.#udpMiss(links, effect);
      if (udpMiss !== undefined) return udpMiss;
      const used = usedSince(before, await usedLinksOf(controls));
      if (effect === 'cut') used.push(...usedSince(droppedBefore, network?.dropped ?? []));
      return used.some((link) => joinsSameNodes(links, link)) ? undefined : noTraffic(links, this.#tcpRemedy);
    };
  }

  async #observeStop(nodes: readonly NodeName[]): Promise<HitCheck> {
    const processes = nodes.filter(this.#options.isProcess);
    for (const node of processes) this.#targets.add(node);
    // Asked twice, because another fault may start or kill a node during one reading.
    return async () => (await this.#survivor(processes)) && this.#survivor(processes);
  }

  close(): void {
    this.#sourcePorts?.close();
    this.#direct.close();
  }

  get #tcpRemedy(): string {
    const { topology, processes, source } = this.#options.plan.system;
    if (processes?.direct)
      return `make each node listen only on the host that it is given, or use ${setting('environment', 'docker')}`;
    if (topology !== undefined || source === undefined) return remedies().tcp;
    return `${remedies().tcp}. If they must advertise their listen addresses, set direct: true; see ${source.describeField(['start', 'direct'])}`;
  }

  /** The tracer drops the datagrams to a UDP server, unless their sender has connected its socket. */
  get #bypasses(): readonly DirectRoute[] {
    const { network } = this.#options;
    const { routes } = this.#direct;
    return network === undefined ? routes : [...routes.filter((route) => !isUdpServer(route)), ...network.escapes];
  }

  #udpMiss(links: readonly Link[], effect: LinkEffect): Miss | undefined {
    const servers = this.#direct.routes.filter((route) => isUdpServer(route) && avoids(route, links, effect));
    if (effect === 'shape') return servers[0] && unshapedUdp(servers[0].what);
    // Its peers may send in a way that the tracer cannot see, such as io_uring.
    const unseen = servers.find(({ to }) => !this.#options.network?.observesUdpOf(to));
    if (unseen === undefined) return undefined;
    return {
      kind: 'unconfirmed',
      what: `${unseen.what}, but no datagram between it and another node was intercepted`,
      remedy: `turn that port off if the nodes do not need it, or ${remedies().udp}`,
    };
  }

  async #scanRoutes(): Promise<void> {
    if (!canIdentifySocketOwners) return;
    const atMs = performance.now();
    if (this.#scan === undefined || atMs - this.#scan.atMs >= minScanIntervalMs)
      this.#scan = { atMs, done: this.#direct.scan() };
    await this.#scan.done;
  }

  #socketsOf(node: NodeName): string[] {
    return this.#options.processesOf(node).flatMap(({ pid }) => socketsOf(pid));
  }

  /** Finds a killed or paused node whose port is served by a process that did not get the signal. */
  async #survivor(nodes: readonly NodeName[]): Promise<Miss | undefined> {
    const { state, host } = this.#options;
    const stopped = nodes.map((node) => [node, state(node)] as const).filter(([, was]) => was !== 'running');
    const needsTable = canIdentifySocketOwners && stopped.some(([, was]) => was === 'stopped');
    const listeners = needsTable ? tcpListeners() : [];
    for (const [node, was] of stopped) {
      const own = was === 'gone' ? [] : this.#socketsOf(node);
      for (const port of allPortsOf(this.#portsOf(node))) {
        const isServed =
          was === 'gone'
            ? await acceptsConnections({ host, port })
            : listeners.some(({ local, inode }) => local.port === port && !own.includes(inode));
        if (isServed && state(node) === was) return survivingServer(node, port);
      }
    }
    return undefined;
  }
}

const isUdpServer = ({ from, protocol }: DirectRoute): boolean => protocol === 'udp' && from === undefined;

function avoids({ from, to, protocol }: DirectRoute, links: readonly Link[], effect: LinkEffect): boolean {
  if (effect === 'disrupt' && protocol === 'udp') return false;
  if (from !== undefined) return joinsSameNodes(links, { from, to });
  return links.some((link) => link.from === to || link.to === to);
}

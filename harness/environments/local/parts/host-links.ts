import type {
  ActivityCounter,
  Cluster,
  Link,
  LinkQualities,
  LinkQuality,
  NodeName,
} from '../../../../nemesis/cluster.ts';
import { allLinks } from '../../../../nemesis/faults/partition-shapes.ts';
import { echoProbe } from '../../../../system-under-test/define/roles.ts';
import { defined } from '../../../support/defined.ts';
import type { UserIds } from '../../../support/os-user.ts';
import { textOf } from '../../../support/process-scan.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { linksOfTopology, routesBetween } from '../../cluster/topology-links.ts';
import type { ClientProxies } from '../../network/client-proxies.ts';
import type { HostPids, OutsideAttempt, Sighting } from '../../network/hosts/host-network.ts';
import { counterOf } from '../../network/hosts/layout.ts';
import { type Links, linkCapabilities } from '../../network/link-capabilities.ts';
import { connectionCapability, type ProxyControl, type UsedLink } from '../../network/proxy-control.ts';
import type { SupervisorHandle } from '../../processes/supervisor-handle.ts';
import type { LocalNetwork } from '../choose-network.ts';
import type { LocalAddresses } from '../local-addresses.ts';
import type { ClusterLinks } from './links.ts';
import type { LocalNodes } from './nodes.ts';
import { isRelayOfOtherRun } from './other-runs.ts';
import type { RunSupervisor } from './supervisor.ts';

export interface HostLinksOptions {
  readonly plan: ClusterPlan;
  readonly network: LocalNetwork;
  readonly nodes: Pick<LocalNodes, 'state'>;
  readonly addresses: Pick<LocalAddresses, 'layout' | 'portsOf'>;
  readonly supervisor: Pick<RunSupervisor, 'start' | 'handle'>;
  /** Called once for each sender and destination outside the run. */
  onOutside(attempt: OutsideAttempt): void;
}

/** The network namespaces of the nodes, and the faults on their links and connections. */
export class HostLinks implements ClusterLinks {
  /** Of the latest `shape`. */
  quality: LinkQuality = {};
  readonly #options: HostLinksOptions;
  readonly #sightings = new Map<Sighting['kind'], string>();
  #pids: HostPids | undefined;

  constructor(options: HostLinksOptions) {
    this.#options = options;
  }

  async open(): Promise<void> {
    const { plan, addresses, supervisor } = this.#options;
    const passesHandshakes = plan.system.processes?.fixedPorts === undefined;
    await supervisor.start({ links: [], gates: [], hosts: { ...addresses.layout, passesHandshakes } });
    this.#pids = supervisor.handle.hostPids;
    supervisor.handle.onSighting = (report) => {
      if (report.kind !== 'outside') this.#sightings.set(report.kind, report.what);
      else if (!isRelayOfOtherRun(report.attempt)) this.#options.onOutside(report.attempt);
    };
  }

  /** A process in the node's namespace. Undefined for a role with `once`. */
  pidOf(node: NodeName | undefined): number | undefined {
    return node === undefined ? undefined : this.#pids?.nodes[this.#options.plan.nodes.indexOf(node)];
  }

  /** The words that start a command in the node's namespace. Any other command gets the supervisor's, as clients do. */
  launcherOf(node?: NodeName, user?: UserIds): string[] {
    const { network, supervisor } = this.#options;
    return defined(network.tools, 'namespaces have tools').launcher(this.pidOf(node) ?? supervisor.handle.pid, user);
  }

  sighting(kind: Sighting['kind']): string | undefined {
    return this.#sightings.get(kind);
  }

  portOf(node: NodeName): number {
    return this.#options.addresses.portsOf(node).clientPort;
  }

  readonly call: SupervisorHandle['callHosts'] = (method, ...args) =>
    this.#options.supervisor.handle.callHosts(method, ...args);

  /** With the bytes that the nodes have sent, also into a cut. Probes do not count. */
  async used(): Promise<readonly UsedLink[]> {
    const { nodes } = this.#options.plan;
    // After the name of a device, /proc/net/dev has eight figures about receiving, and then the bytes sent.
    const rows = textOf(`/proc/${this.#pids?.hub}/net/dev`).matchAll(/^ *(\S+):(?: *\d+){8} +(\d+)/gm);
    const sent = new Map(Array.from(rows, ([, device, bytes]) => [device, Number(bytes)]));
    const bytesOn = ({ from, to }: Link): number =>
      sent.get(counterOf(nodes.indexOf(from) + 1, nodes.indexOf(to) + 1)) ?? 0;
    return allLinks(nodes)
      .map((link) => ({ ...link, activity: bytesOn(link) }))
      .filter(({ activity }) => activity > 0);
  }

  async traffic(): Promise<readonly ActivityCounter[]> {
    return (await this.used()).map(({ from, to, activity }) => ({ kind: 'traffic', from, to, count: activity }));
  }

  get notes(): readonly string[] {
    const bypass = this.sighting('bypass');
    return bypass === undefined ? [] : [`${bypass}: the nodes share the machine's files, which no link fault affects`];
  }

  capabilities(ofClients: ClientProxies): Pick<Cluster, 'partitioning' | 'linkQualities' | 'links' | 'connections'> {
    const { plan, nodes } = this.#options;
    const { system } = plan;
    const routes = routesBetween(system, plan.nodes, true);
    const linkProbe = defined(echoProbe.linkProbe, 'the echo probe has bytes');
    const { partitioning, linkQualities } = linkCapabilities({
      links: this.#links,
      linkProbe,
      state: (node) => nodes.state(node),
    });
    const control: ProxyControl = (request) => this.call('control', request);
    return {
      ...((system.topology === undefined || routes.length > 0) && {
        partitioning,
        linkQualities: this.#withVolleys(linkQualities),
      }),
      ...linksOfTopology(system, routes),
      ...connectionCapability([...routes, ...ofClients.routes], [control, ofClients.control]),
    };
  }

  /** Takes a last look at the nodes. The namespaces end with the supervisor. */
  async beforeStop(): Promise<void> {
    // The exit of the supervisor is reported by itself.
    if (this.#pids !== undefined) await this.call('inspect').catch(() => undefined);
  }

  readonly #links: Links = {
    cut: (links) => this.call('cut', links),
    shape: (links, quality) => {
      this.quality = quality;
      return this.call('shape', links, quality);
    },
    unshape: () => this.call('unshape'),
    sendProbe: (link, { request, timeoutMs }) => this.call('probe', link, request.length, timeoutMs),
  };

  /** TCP hides duplicates and reordering, so they are drawn only for nodes that have shown a UDP socket. */
  #withVolleys(qualities: LinkQualities): LinkQualities {
    const volley: LinkQualities['volley'] = (links, probes) =>
      Promise.all(links.map((link) => this.call('volley', link, probes)));
    const hasDatagrams = (): boolean =>
      this.#options.plan.faults?.needsDatagrams === true || this.#sightings.has('datagrams');
    return Object.defineProperty({ ...qualities }, 'volley', { get: () => (hasDatagrams() ? volley : undefined) });
  }
}

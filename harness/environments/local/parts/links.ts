import type { ActivityCounter, Cluster, Link, NodeName } from '../../../../nemesis/cluster.ts';
import { allLinks } from '../../../../nemesis/faults/partition-shapes.ts';
import type { ProxyLogin } from '../../../../system-under-test/contract/service.ts';
import { probesEcho } from '../../../../system-under-test/contract/system.ts';
import {
  dependenciesOf,
  onceNodes,
  roleOf,
  routesOf,
  type Topology,
  unmanagedNodes,
} from '../../../../system-under-test/contract/topology.ts';
import { userIdsOf } from '../../../support/os-user.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { peerPortsOf } from '../../cluster/ports.ts';
import { linksOfTopology, routesBetween, routesToServices } from '../../cluster/topology-links.ts';
import type { ClientProxies } from '../../network/client-proxies.ts';
import { linkCapabilities, linkName } from '../../network/link-capabilities.ts';
import { connectionCapability, trafficOf } from '../../network/proxy-control.ts';
import { canIdentifySocketOwners } from '../../network/socket-owners.ts';
import type { InterceptedRoutes } from '../intercepted-routes.ts';
import { KernelTimeouts } from '../kernel-timeouts.ts';
import { host, type LocalAddresses } from '../local-addresses.ts';
import type { TracedNetwork } from '../traced-network.ts';
import type { ExistingServices } from './existing-services.ts';
import type { LocalNodes } from './nodes.ts';
import type { ProcessTrees } from './process-trees.ts';
import type { RunSupervisor } from './supervisor.ts';

export interface ProxyLinksOptions {
  readonly plan: ClusterPlan;
  /** The nodes are given each other's own addresses, and are not traced. */
  readonly isDirect: boolean;
  readonly nodes: Pick<LocalNodes, 'state'>;
  readonly trees: Pick<ProcessTrees, 'processesOf'>;
  readonly addresses: Pick<LocalAddresses, 'ports' | 'portsOf'>;
  readonly supervisor: Pick<RunSupervisor, 'start' | 'handle'>;
  readonly services: Pick<ExistingServices, 'endpoints' | 'listenFor'>;
  readonly intercepted: InterceptedRoutes;
  /** Present if the tracer brings the nodes' direct traffic to the proxies. */
  readonly network: TracedNetwork | undefined;
}

/** The links of a cluster, on any network. */
export interface ClusterLinks {
  /** Starts the supervisor. The nodes' ports and the services' endpoints must be known. */
  open(): Promise<void>;
  /** Points the proxies at the existing services. A node's proxies get their target whenever it starts. */
  connectServices?(): Promise<void>;
  /** The port at which a node or an existing service accepts clients. */
  portOf(node: NodeName): number;
  used(): Promise<readonly Link[]>;
  traffic(): Promise<readonly ActivityCounter[]>;
  capabilities(ofClients: ClientProxies): Pick<Cluster, 'partitioning' | 'linkQualities' | 'links' | 'connections'>;
  readonly notes?: readonly string[];
  /** See `ClusterIncidents`. */
  readonly hiddenTimeouts?: string | undefined;
  /** Called while the nodes still run. */
  beforeStop(): Promise<void>;
  /** Closes the listeners in the harness. Everything else ends with the supervisor. */
  close?(): void;
}

/** The proxies between nodes, and the faults on links and connections. */
export class ProxyLinks implements ClusterLinks {
  readonly #options: ProxyLinksOptions;
  #timeouts: KernelTimeouts | undefined;

  constructor(options: ProxyLinksOptions) {
    this.#options = options;
  }

  async open(): Promise<void> {
    const { plan, addresses, supervisor, services, intercepted, network } = this.#options;
    const { system } = plan;
    const { topology } = system;
    const ofOnceRoles = routesOfOnceRoles(topology);
    const routes = [...(topology === undefined ? [] : routesOf(topology, false)), ...ofOnceRoles];
    const guardPorts = new Map<string, number | undefined>();
    for (const route of routes) guardPorts.set(linkName(route), await services.listenFor(route));
    const portOn = (route: Link): number => guardPorts.get(linkName(route)) ?? this.portOf(route.to);
    await supervisor.start({
      links: [
        ...allLinks([...plan.nodes, ...services.endpoints.keys()]),
        ...ofOnceRoles.flatMap(({ from, to }) => allLinks([from, to])),
      ],
      privateGates: routes.map((route) => ({ ...route, port: portOn(route) })),
      recorded: system.application === undefined ? [] : routesToServices(topology),
      probesEcho: probesEcho(network?.probe ?? system),
      gates: [...addresses.ports].flatMap(([node, ports]) => peerPortsOf(ports).map((port) => ({ node, port }))),
    });
    for (const route of routes) {
      const login = loginOn(topology, route);
      if (login !== undefined) await supervisor.handle.setLogin(route, login);
    }
    await intercepted.open(plan, host, (route) => ({ host, port: portOn(route), login: loginOn(topology, route) }));
  }

  async connectServices(): Promise<void> {
    const { services, supervisor } = this.#options;
    await Promise.all([...services.endpoints].map(([node, endpoint]) => supervisor.handle.setTarget(node, endpoint)));
  }

  portOf(node: NodeName): number {
    const { services, addresses } = this.#options;
    return services.endpoints.get(node)?.port ?? addresses.portsOf(node).clientPort;
  }

  async used(): Promise<readonly Link[]> {
    const { supervisor, intercepted } = this.#options;
    return [...(await supervisor.handle.control({ do: 'report' })).used, ...intercepted.used];
  }

  async traffic(): Promise<readonly ActivityCounter[]> {
    return trafficOf([this.#options.supervisor.handle.control]);
  }

  capabilities(ofClients: ClientProxies): Pick<Cluster, 'partitioning' | 'linkQualities' | 'links' | 'connections'> {
    const { plan, isDirect, nodes, trees, supervisor, network } = this.#options;
    if (isDirect) return connectionCapability(ofClients.routes, [ofClients.control]);
    const { system } = plan;
    const { topology } = system;
    const { linkProbe } = network?.probe ?? system;
    const { fixedPorts, direct } = system.processes ?? {};
    const proxiesPeers = network !== undefined || (!direct && (fixedPorts === undefined || canIdentifySocketOwners));
    const routes = routesBetween(system, plan.nodes, proxiesPeers);
    const canCut = linkProbe !== undefined && (topology === undefined ? proxiesPeers : routes.length > 0);
    const state = (node: NodeName) => (unmanagedNodes(topology).includes(node) ? 'running' : nodes.state(node));
    // Without a bound, no outage is a violation.
    if (fixedPorts !== undefined && system.health.progress?.isDeclared)
      this.#timeouts = new KernelTimeouts(
        () => plan.nodes.flatMap((node) => trees.processesOf(node)),
        supervisor.handle.control,
      );
    const links = network ?? supervisor.handle;
    return {
      ...(canCut && linkCapabilities({ links: this.#timeouts?.watching(links) ?? links, linkProbe, state })),
      ...linksOfTopology(system, routes),
      ...connectionCapability([...routes, ...ofClients.routes], [supervisor.handle.control, ofClients.control]),
    };
  }

  get hiddenTimeouts(): string | undefined {
    return this.#timeouts?.description;
  }

  async beforeStop(): Promise<void> {
    await this.#timeouts?.readProxies();
  }

  close(): void {
    this.#options.intercepted.close();
  }
}

function routesOfOnceRoles(topology: Topology | undefined): Link[] {
  if (topology === undefined) return [];
  return onceNodes(topology).flatMap((from) => dependenciesOf(topology, from).map((to) => ({ from, to })));
}

/** The client's role may run as another user than the harness. */
function loginOn(topology: Topology | undefined, { from, to }: Link): ProxyLogin | undefined {
  const login = roleOf(topology, to)?.proxyLogin;
  if (login === undefined) return undefined;
  const user = userIdsOf(roleOf(topology, from)?.user);
  return user === undefined ? login : { ...login, uids: [...login.uids, user.uid] };
}

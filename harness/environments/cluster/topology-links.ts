import type { Cluster, Link, NodeName } from '../../../nemesis/cluster.ts';
import { allLinks } from '../../../nemesis/faults/partition-shapes.ts';
import type { NodeLaunch } from '../../../system-under-test/contract/nodes.ts';
import type { ServiceKind } from '../../../system-under-test/contract/service.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { peerPortName, roleOf, routesOf, type Topology } from '../../../system-under-test/contract/topology.ts';

/**
 * The pairs of nodes in which one sends requests to the other and gets replies on the same connection. `withPeers` is
 * false if the connections between peers cannot be proxied.
 */
export function routesBetween({ topology, processes }: System, nodes: readonly NodeName[], withPeers: boolean): Link[] {
  if (topology !== undefined) return routesOf(topology, withPeers);
  // Reference systems reply on connections of their own.
  return withPeers && processes?.fixedPorts !== undefined ? allLinks(nodes) : [];
}

/** Both directions of each route, to be spread into a `Cluster`. */
export function linksOfTopology({ topology }: System, routes: readonly Link[]): Pick<Cluster, 'links'> {
  if (topology === undefined) return {};
  const isRoute = (from: NodeName, to: NodeName): boolean => routes.some((one) => one.from === from && one.to === to);
  const nodes = topology.roles.flatMap((role) => role.nodes);
  return { links: allLinks(nodes).filter(({ from, to }) => isRoute(from, to) || isRoute(to, from)) };
}

/** The address at which a node's peers reach it. */
export const peerAddressOf = (
  { topology }: System,
  node: NodeName,
  { peers, addresses }: Pick<NodeLaunch, 'peers' | 'addresses'>,
): string => (roleOf(topology, node)?.hasPeerPort ? addresses[node]![peerPortName]! : peers[node]!);

/** The routes to services and mocks. A mock has no `service`. */
export const routesToServices = (topology: Topology | undefined): { link: Link; service: ServiceKind | undefined }[] =>
  (topology === undefined ? [] : routesOf(topology, false)).flatMap((link) => {
    const { service, recordedCalls } = roleOf(topology, link.to) ?? {};
    return (service ?? recordedCalls) === undefined ? [] : [{ link, service: service?.kind }];
  });

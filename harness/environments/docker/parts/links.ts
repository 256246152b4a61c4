/** Cuts, slows and disrupts the links between containers. */
import type { Cluster, Link, NodeName, ProcessState } from '../../../../nemesis/cluster.ts';
import { allLinks } from '../../../../nemesis/faults/partition-shapes.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { linksOfTopology, routesBetween } from '../../cluster/topology-links.ts';
import { type LinkCapabilities, type Links, linkCapabilities } from '../../network/link-capabilities.ts';
import { connectionCapability, type ProxyControl, trafficOf } from '../../network/proxy-control.ts';
import type { LinkCalls } from '../host.ts';
import { mayUse } from './may-use.ts';

export interface LinksOptions {
  readonly plan: Pick<ClusterPlan, 'system' | 'nodes' | 'faults'>;
  /** The proxies between the clients and the nodes. */
  readonly clientProxies: { readonly routes: readonly Link[]; readonly control: ProxyControl };
  hostOf(node: NodeName): LinkCalls;
  stateOf(node: NodeName): ProcessState;
}

/** A proxy costs about half as much CPU time as a node of a reference system. For one-way cuts, see `linksOf`. */
export function usesProxies(plan: LinksOptions['plan']): boolean {
  const stallsCuts = plan.system.processes?.fixedPorts !== undefined && mayUse(plan, 'partitioning');
  return stallsCuts || mayUse(plan, 'linkQualities') || mayUse(plan, 'connections');
}

export function networkCapabilities(options: LinksOptions): Partial<Cluster> {
  const { plan, clientProxies, hostOf } = options;
  const routes = routesBetween(plan.system, plan.nodes, true);
  const controlOf = (node: NodeName): ProxyControl => {
    return (request) => hostOf(node).control(request);
  };
  const controls = [...plan.nodes.map(controlOf), clientProxies.control];
  return {
    ...probedCapabilities(options),
    ...linksOfTopology(plan.system, routes),
    ...(usesProxies(plan) && connectionCapability([...routes, ...clientProxies.routes], controls)),
    ...(usesProxies(plan) && { activity: () => trafficOf(plan.nodes.map(controlOf)) }),
  };
}

function probedCapabilities(options: LinksOptions): Partial<LinkCapabilities> {
  const { plan, stateOf } = options;
  const { linkProbe } = plan.system;
  if (linkProbe === undefined) return {};
  const { partitioning, linkQualities } = linkCapabilities({ links: linksOf(options), linkProbe, state: stateOf });
  // A probe always passes through a proxy, so it would prove a delay that the nodes do not have.
  return usesProxies(plan) ? { partitioning, linkQualities } : { partitioning };
}

/**
 * A link is cut at the receiver and shaped at the side that opens the connection. For systems that use one connection
 * in both directions, dropping packets one way would also drop the TCP ACKs and so cut both directions. Their one-way
 * cuts are therefore stalled in the proxies instead, and only the data on other ports is dropped.
 */
function linksOf({ plan, hostOf }: LinksOptions): Links {
  const { nodes, system } = plan;
  const isCutBothWays = ({ from, to }: Link, links: readonly Link[]): boolean =>
    links.some((other) => other.from === to && other.to === from);
  const onEachHost = (act: (host: LinkCalls, node: NodeName) => Promise<void>): Promise<unknown> =>
    Promise.all(nodes.map((node) => act(hostOf(node), node)));
  return {
    async cut(links) {
      const oneWay =
        system.processes?.fixedPorts === undefined ? [] : links.filter((link) => !isCutBothWays(link, links));
      const dropped = links.filter((link) => !oneWay.includes(link));
      const sendersTo = (node: NodeName, some: readonly Link[]): NodeName[] =>
        some.filter(({ to }) => to === node).map(({ from }) => from);
      await onEachHost((host, node) => host.dropFrom(sendersTo(node, dropped), sendersTo(node, oneWay)));
      await onEachHost((host) => host.stall(oneWay));
    },
    async shape(links, quality) {
      await onEachHost((host) => host.shape(links, quality));
    },
    async unshape() {
      await onEachHost((host) => host.shape(allLinks(nodes), {}));
    },
    sendProbe: ({ from, to }, request) => hostOf(from).probe(to, request),
  };
}

/**
 * Connection faults on a set of link proxies. The proxies may be in the harness, the supervisor or a container, so
 * requests and reports are JSON.
 */
import type { ActivityCounter, Cluster, ConnectionEvent, Disruption, Link } from '../../../nemesis/cluster.ts';
import { linkName } from './link-capabilities.ts';
import type { LinkProxy } from './link-proxy.ts';

export type ProxyRequest =
  | { readonly do: 'disrupt'; readonly links: readonly Link[]; readonly disruption: Disruption }
  | { readonly do: 'restore'; readonly kind: Disruption['kind'] }
  | { readonly do: 'report'; readonly kind?: Disruption['kind'] };

export interface ProxyReport {
  readonly events: readonly ConnectionEvent[];
  /** The links over which a connection has been opened, apart from probes. */
  readonly used: readonly UsedLink[];
  /** The bytes that each link has delivered, if any. */
  readonly traffic: readonly ActivityCounter[];
  /** The links that have accepted a connection during a cut, which then ended without any data. */
  readonly testedByConnecting?: readonly Link[];
}

export interface UsedLink extends Link {
  /** A count that changes whenever the nodes use the link. */
  readonly activity: number;
}

export type ProxyControl = (request: ProxyRequest) => Promise<ProxyReport>;

export interface ProxiedLink {
  readonly link: Link;
  readonly proxy: LinkProxy;
}

type ControlledLink = Pick<ProxiedLink, 'link'> & {
  readonly proxy: Pick<LinkProxy, 'disruptor' | 'activity' | 'forwardedBytes' | 'wasTestedByConnecting'>;
};

export function controlProxies(all: readonly ControlledLink[], request: ProxyRequest): ProxyReport {
  const kind = request.do === 'disrupt' ? request.disruption.kind : request.kind;
  for (const { link, proxy } of all) {
    if (request.do === 'restore') proxy.disruptor.stop(request.kind);
    if (request.do !== 'disrupt') continue;
    proxy.disruptor.forget(request.disruption.kind);
    if (request.links.map(linkName).includes(linkName(link))) proxy.disruptor.start(request.disruption);
  }
  return {
    events: all.flatMap(({ link, proxy }) =>
      (kind === undefined ? [] : proxy.disruptor.agesMs(kind)).map((agoMs) => ({ ...link, agoMs })),
    ),
    used: all.map(({ link, proxy }) => ({ ...link, activity: proxy.activity })).filter(({ activity }) => activity > 0),
    traffic: all
      .map(({ link, proxy }): ActivityCounter => ({ kind: 'traffic', ...link, count: proxy.forwardedBytes }))
      .filter(({ count }) => count > 0),
    testedByConnecting: all.filter(({ proxy }) => proxy.wasTestedByConnecting).map(({ link }) => link),
  };
}

export async function usedLinksOf(controls: readonly ProxyControl[]): Promise<UsedLink[]> {
  const reports = await Promise.all(controls.map((control) => control({ do: 'report' })));
  return reports.flatMap(({ used }) => used);
}

export async function trafficOf(controls: readonly ProxyControl[]): Promise<ActivityCounter[]> {
  const reports = await Promise.all(controls.map((control) => control({ do: 'report' })));
  return reports.flatMap(({ traffic }) => traffic);
}

/** The links that were used between two readings. A count starts again if its proxy or rule is replaced. */
export const usedSince = (before: readonly UsedLink[], now: readonly UsedLink[]): UsedLink[] =>
  now.filter((link) => !before.some((old) => linkName(old) === linkName(link) && old.activity === link.activity));

/** The capability for these routes, to be spread into a `Cluster`. A function supplies routes that change. */
export function connectionCapability(
  routes: readonly Link[] | (() => readonly Link[]),
  controls: readonly ProxyControl[],
): Pick<Cluster, 'connections'> {
  const current = typeof routes === 'function' ? routes : () => routes;
  if (current().length === 0) return {};
  const send = (request: ProxyRequest) => Promise.all(controls.map((control) => control(request)));
  return {
    connections: {
      routes: current,
      disrupt: async (links, disruption) => void (await send({ do: 'disrupt', links, disruption })),
      restore: async (kind) => void (await send({ do: 'restore', kind })),
      events: async (kind) => (await send({ do: 'report', kind })).flatMap(({ events }) => events),
    },
  };
}

import type { Cluster, LinkQualities, NodeName, ProcessState } from '../../../../nemesis/cluster.ts';
import type { LinkSet } from './link-set.ts';

export interface LinkContext {
  readonly simulation: { atOnce<T>(act: () => T | Promise<T>): Promise<T> };
  readonly network: LinkSet;
  state(node: NodeName): ProcessState;
  /** False if the links carry byte streams, which cannot be duplicated or reordered. */
  readonly carriesMessages: boolean;
}

export function linkCapabilities(context: LinkContext): Pick<Cluster, 'partitioning' | 'linkQualities' | 'activity'> {
  const { simulation, network, state, carriesMessages } = context;
  const probe: LinkQualities['probe'] = (links, payloadBytes = 0) =>
    Promise.all(
      links.map((link) => {
        const dead = [link.to, link.from].find((end) => state(end) !== 'running');
        if (dead === undefined) return network.probe(link, payloadBytes);
        return { link, state: 'unmeasurable', how: `${dead} is not running` } as const;
      }),
    );
  const volley: LinkQualities['volley'] = (links, probes) =>
    Promise.all(links.map((link) => network.volley(link, probes)));
  return {
    activity: async () => network.traffic,
    partitioning: { cut: (links) => simulation.atOnce(() => network.cut(links)), probe },
    linkQualities: {
      shape: (links, quality) => simulation.atOnce(() => network.shape(links, quality)),
      unshape: () => simulation.atOnce(() => network.unshape()),
      isSimulated: () => true,
      probe,
      ...(carriesMessages && { volley }),
    },
  };
}

/** How a run on local processes gets its network. */

import type { Network } from '../../config/request.ts';

export interface NetworkRequest {
  /** Undefined lets the environment choose. */
  readonly name?: Network | undefined;
  /** Proxies will do on a machine without namespaces. */
  readonly isOptional?: boolean;
  /** Otherwise, the environment chooses them only for a system that cannot do without. */
  readonly prefersNamespaces?: boolean | undefined;
}

export interface UsedNetwork {
  readonly name: Network;
  /** Why the environment has not chosen namespaces. */
  readonly why?: string | undefined;
  /** The nodes are a user's program in namespaces. They may need one shared network, and could have it. */
  readonly mayNeedSharing?: boolean | undefined;
}

const summaries: Readonly<Record<Network, string>> = {
  namespaces: 'each node is a host, and partitions drop packets',
  proxies: 'partitions stall connections',
  direct: 'links get no faults',
};

export const describeNetwork = ({ name, why }: UsedNetwork): string =>
  why === undefined ? `${name}: ${summaries[name]}` : `${name}, because ${why}`;

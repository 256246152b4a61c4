/** A container's network namespace, as the engine describes it. */
import type Docker from 'dockerode';

export interface NodeNetwork {
  readonly container: string;
  /** The container that created the namespace: another one with `network_mode: service:NAME`. */
  readonly owner: string;
  readonly isHost: boolean;
  readonly isRunning: boolean;
  readonly startedAt: string;
  readonly addresses: readonly { readonly network: string; readonly address: string }[];
  readonly exposedPorts: readonly number[];
}

export async function inspectNetwork(engine: Docker, container: string): Promise<NodeNetwork> {
  const { Id, State, Config, HostConfig, NetworkSettings } = await engine.getContainer(container).inspect();
  const own = {
    container: Id,
    isRunning: State.Running && !State.Restarting,
    startedAt: State.StartedAt,
    exposedPorts: Object.keys(Config.ExposedPorts ?? {})
      .filter((port) => port.endsWith('/tcp'))
      .map((port) => Number.parseInt(port, 10)),
  };
  const [, owner] = /^container:(.+)/.exec(HostConfig.NetworkMode ?? '') ?? [];
  if (owner !== undefined) return { ...(await inspectNetwork(engine, owner)), ...own };
  const networks = NetworkSettings.Networks ?? {};
  const addresses = Object.values(networks).flatMap(({ NetworkID: network, IPAddress, GlobalIPv6Address }) =>
    [IPAddress, GlobalIPv6Address].filter(Boolean).map((address) => ({ network, address })),
  );
  return { ...own, owner: Id, isHost: HostConfig.NetworkMode === 'host' || 'host' in networks, addresses };
}

/** The addresses of `to` on the networks that it shares with `from`. */
export const sharedAddresses = (from: NodeNetwork, to: NodeNetwork): string[] =>
  to.addresses.filter((one) => from.addresses.some(({ network }) => network === one.network)).map((one) => one.address);

/** Why the links between these nodes cannot be cut, with the remedy. */
export function obstacleOf(nodes: ReadonlyMap<string, NodeNetwork>): string | undefined {
  const all = [...nodes];
  for (const [node, { isHost, owner }] of all) {
    if (isHost)
      return `${node} uses the host's network, whose firewall faultline never changes: remove 'network_mode: host' from its service, or leave the service out of compose.services`;
    const [first] = all.find(([, other]) => other.owner === owner)!;
    if (first !== node)
      return `${first} and ${node} share one network namespace: remove 'network_mode' from their services, or leave one out of compose.services`;
  }
  const isLinked = all.some(([, from]) => all.some(([, to]) => from !== to && sharedAddresses(from, to).length > 0));
  if (isLinked) return undefined;
  return `expected two running nodes on a common network, found none among ${[...nodes.keys()].join(', ')}: add a network to their services`;
}

/** Omits the addresses that the engine has given to other containers since this one exited. */
export async function withoutReusedAddresses(engine: Docker, node: NodeNetwork): Promise<NodeNetwork> {
  const reused = new Set<string>();
  for (const network of new Set(node.addresses.map((one) => one.network))) {
    const { Containers = {} } = await engine.getNetwork(network).inspect();
    for (const [id, { IPv4Address, IPv6Address }] of Object.entries(Containers))
      if (id !== node.owner) for (const cidr of [IPv4Address, IPv6Address]) reused.add(cidr.split('/')[0]!);
  }
  return { ...node, addresses: node.addresses.filter(({ address }) => !reused.has(address)) };
}

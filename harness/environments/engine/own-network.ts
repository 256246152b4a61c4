import { networkInterfaces } from 'node:os';
import type Docker from 'dockerode';

/**
 * Whether this machine has an interface on the engine's network: its bridge, or that of a container in which the harness
 * runs. Otherwise a container's address may belong to an unrelated host of a LAN or VPN, which must not be contacted.
 */
export function isAttachedTo(
  { Id, Options, Containers }: Docker.NetworkInspectInfo,
  interfaces = networkInterfaces(),
): boolean {
  const bridge = Options?.['com.docker.network.bridge.name'] ?? `br-${Id.slice(0, 12)}`;
  const members = Object.values(Containers ?? {}).map(({ MacAddress, IPv4Address }) => `${MacAddress} ${IPv4Address}`);
  return Object.entries(interfaces).some(([name, addresses = []]) =>
    addresses.some(({ mac, cidr }) => name === bridge || members.includes(`${mac} ${cidr}`)),
  );
}

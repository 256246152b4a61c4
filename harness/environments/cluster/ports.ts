import type { NodeLaunch, NodeProcesses } from '../../../system-under-test/contract/nodes.ts';

/** The ports of a node that is assigned fixed ones. */
export type Ports = Pick<NodeLaunch, 'clientPort' | 'peerPort' | 'ports'>;

/** The maximum number of ports that such a node needs. */
export const portsPerNode = ({ furtherPorts = [] }: Pick<NodeProcesses, 'furtherPorts'>): number =>
  2 + furtherPorts.length;

/** With `fixedPorts: 'one'`, peers use the client port and the second port is unused. */
export function assignPorts(
  { fixedPorts, furtherPorts = [] }: NodeProcesses,
  [clientPort, peerPort, ...extra]: readonly number[],
): Ports {
  return {
    clientPort: clientPort!,
    peerPort: fixedPorts === 'one' ? clientPort! : peerPort!,
    ports: Object.fromEntries(furtherPorts.map((name, at) => [name, extra[at]!])),
  };
}

/** The ports for traffic between nodes. */
export const peerPortsOf = ({ peerPort, ports }: Ports): readonly number[] => [peerPort, ...Object.values(ports)];

export const allPortsOf = (ports: Ports): readonly number[] => [...new Set([ports.clientPort, ...peerPortsOf(ports)])];

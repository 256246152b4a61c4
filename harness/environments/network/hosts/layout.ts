/** The addresses in a run's network of namespaces. Host 0 is the supervisor, and the nodes count from 1. */
import type { NodeName } from '../../../../nemesis/cluster.ts';

export interface HostLayout {
  readonly nodes: readonly NodeName[];
  /** The first three bytes of the hosts' addresses. They are inside 127.0.0.0/8, so the machine can listen on them too. */
  readonly subnet: string;
  /** A packet to a loopback address then goes to the host that has its port, as if all were on one machine. */
  readonly sharesLoopback: boolean;
  /** The ports that the harness has assigned to each node. */
  readonly ports: readonly (readonly number[])[];
}

/** Each host needs enough ephemeral ports. */
export const maxHosts = 12;
/** Larger than Ethernet's, because the kernel must not merge the packets that the switch may get. */
export const mtu = 9000;

export const supervisorHost = 0;
/** Stands for the switch, as the destination of a packet whose receiver the kernel does not know. */
export const unknownHost = 99;

export const vxlanPort = 4789;
export const tunnelEnds = { hub: '169.254.1.1', supervisor: '169.254.1.2' } as const;
/** IEEE's EtherType for local experiments. */
export const probeType = 0x88b5;

export const hostsOf = ({ nodes }: HostLayout): number[] => [supervisorHost, ...nodeHostsOf(nodes)];
export const nodeHostsOf = (nodes: readonly NodeName[]): number[] => nodes.map((_, at) => at + 1);

export const addressOfHost = ({ subnet }: Pick<HostLayout, 'subnet'>, host: number): string =>
  `${subnet}.${host === supervisorHost ? 254 : host}`;

export const macOf = (host: number): string => `02:00:00:00:00:${host.toString(16).padStart(2, '0')}`;

/** The device in the hub that counts what `from` sends to `to`. */
export const counterOf = (from: number, to: number): string => `link${from}-${to}`;

/** Below the machine's own ephemeral ports, and those of `freePorts`. */
const ephemeral = { first: 10_000, count: 10_000 };

export const isEphemeral = (port: number): boolean =>
  port >= ephemeral.first && port < ephemeral.first + ephemeral.count;

/** On a shared loopback address, a reply finds its host by this range. */
export function ephemeralPortsOf({ nodes }: HostLayout, host: number): readonly [first: number, last: number] {
  const each = Math.floor(ephemeral.count / (nodes.length + 1));
  return [ephemeral.first + host * each, ephemeral.first + (host + 1) * each - 1];
}

/** Whether the kernel of this host may have chosen the port for a socket. */
export function mayBeDrawn(layout: HostLayout, host: number, port: number): boolean {
  const [first, last] = layout.sharesLoopback ? ephemeralPortsOf(layout, host) : [32_768, 65_535];
  return port >= first && port <= last;
}

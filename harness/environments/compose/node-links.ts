/** The harness's view of one node's namespace, and the probes between two of them. */
import { isIP } from 'node:net';
import type { NodeName } from '../../../nemesis/cluster.ts';
import type { Links } from '../network/link-capabilities.ts';
import type { ProbeResult } from '../network/link-probe.ts';
import type { PeerAddress, ProbePorts } from './inside/namespace.ts';
import type { Sockets } from './inside/sockets.ts';
import type { NetworkHelper } from './network-helper.ts';
import { type NodeNetwork, sharedAddresses } from './node-network.ts';

export interface AttachedNode {
  readonly name: NodeName;
  network: NodeNetwork;
  /** Absent while the node restarts. */
  helper?: NetworkHelper | undefined;
  probePorts?: ProbePorts | undefined;
  /** Absent without proxies, and while the node is down. */
  sockets?: Sockets | undefined;
  /** The rules that were last sent to the helper, as JSON, and the result. */
  applied?: { readonly rules: string; readonly done: Promise<unknown> } | undefined;
}

/** The ports to proxy at one of a node's addresses. An exposed port stays closed until its proxy is in place. */
export function portsAt({ sockets, network }: AttachedNode, address: string): PeerAddress['ports'] {
  if (sockets === undefined) return [];
  const hosts = [address, '::', ...(isIP(address) === 4 ? ['0.0.0.0'] : [])];
  const listening = sockets.listening.filter(({ host }) => hosts.includes(host)).map(({ port }) => port);
  return [...new Set([...listening, ...network.exposedPorts])]
    .sort((a, b) => a - b)
    .map((port) => ({ port, isListening: listening.includes(port) }));
}

/** Whether `from` has, or recently had, a connection to a listening port of `to`. */
export function connects(from: AttachedNode, to: AttachedNode): boolean {
  return sharedAddresses(from.network, to.network).some((address) =>
    portsAt(to, address).some(
      ({ port, isListening }) =>
        isListening && from.sockets?.remote.some((remote) => remote.host === address && remote.port === port),
    ),
  );
}

type Request = Parameters<Links['sendProbe']>[1];

/** `datagram` tests one direction on every shared address. `echo` measures a round trip through the link's proxy. */
export async function probe(
  kind: 'datagram' | 'echo',
  from: AttachedNode,
  to: AttachedNode,
  request: Request,
): Promise<ProbeResult> {
  const sender = from.helper;
  const receiver = to.helper;
  const ports = to.probePorts;
  const hosts = sharedAddresses(from.network, to.network);
  if (!sender || !receiver || !ports || !from.probePorts) return { kind: 'closed', how: 'a node is restarting' };
  if (hosts.length === 0) return { kind: 'closed', how: `${from.name} and ${to.name} share no network` };
  try {
    if (kind === 'echo')
      return await sender.rpc.probe(to.name, { ...request, address: { host: hosts[0]!, port: ports.echo } });
    const { request: text, timeoutMs } = request;
    const startMs = performance.now();
    await Promise.all(hosts.map((host) => sender.rpc.sendDatagram({ host, port: ports.datagrams[isIP(host)]! }, text)));
    return (await receiver.rpc.receivesDatagram(text, timeoutMs))
      ? { kind: 'answered', roundTripMs: performance.now() - startMs }
      : { kind: 'silent', how: `no datagram arrived within ${timeoutMs} ms` };
  } catch (error) {
    return { kind: 'closed', how: (error as Error).message };
  }
}

/** The TCP sockets of this network namespace (Linux, Documentation/networking/proc_net_tcp.rst). */
import { existsSync, readFileSync } from 'node:fs';
import { SocketAddress } from 'node:net';
import { endianness } from 'node:os';
import type { Endpoint } from '../../../../system-under-test/contract/topology.ts';

export interface Sockets {
  readonly listening: readonly Endpoint[];
  /** The remote ends of open and recently closed connections. */
  readonly remote: readonly Endpoint[];
}

const listenState = '0A';

export function readSockets(): Sockets {
  const [listening, remote] = [new Set<string>(), new Set<string>()];
  for (const path of ['/proc/net/tcp', '/proc/net/tcp6'].filter(existsSync))
    for (const [, local, far, state] of readFileSync(path, 'latin1').matchAll(/^ *\d+: (\S+) (\S+) (\S+)/gm))
      if (state === listenState) listening.add(local!);
      else remote.add(far!);
  return { listening: [...listening].map(endpointOf), remote: [...remote].map(endpointOf) };
}

/** An address is printed as 32-bit words in host byte order. */
function endpointOf(text: string): Endpoint {
  const [hex, port] = text.split(':') as [string, string];
  const bytes = Buffer.from(hex, 'hex');
  if (endianness() === 'LE') bytes.swap32();
  const host =
    bytes.length === 4
      ? bytes.join('.')
      : new SocketAddress({ family: 'ipv6', address: bytes.toString('hex').match(/.{4}/g)!.join(':') }).address;
  return { host: host.replace(/^::ffff:(?=\d+\.)/, ''), port: Number.parseInt(port, 16) };
}

/** Parses /proc/net/tcp, /proc/net/udp and their IPv6 variants (Linux, Documentation/networking/proc_net_tcp.rst). */
import { closeSync, openSync, readSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { type Socket, SocketAddress } from 'node:net';
import { endianness } from 'node:os';
import type { Endpoint } from '../../system-under-test/contract/topology.ts';
import { textOf } from '../support/process-scan.ts';

export interface SocketRow {
  readonly local: Endpoint;
  /** Port 0 unless the socket is connected. */
  readonly remote: Endpoint;
  readonly state: 'listening' | 'closed' | 'open';
  readonly uid: number;
  readonly inode: string;
}

/** TCP_LISTEN and TCP_TIME_WAIT in include/net/tcp_states.h. */
const states: Readonly<Record<string, SocketRow['state']>> = { '0A': 'listening', '06': 'closed' };
const row = /^ *\d+: (\w+):(\w+) (\w+):(\w+) (\w+) \S+ \S+ \w+ +(\d+) +\d+ (\d+)/gm;
const tcpTables = ['/proc/net/tcp', '/proc/net/tcp6'];

/** The sockets of this network namespace. */
export async function readSocketTable(protocol: 'tcp' | 'udp'): Promise<SocketRow[]> {
  const tables = await Promise.all([
    readFile(`/proc/net/${protocol}`, 'latin1'),
    readFile(`/proc/net/${protocol}6`, 'latin1').catch(() => ''), // the kernel may lack IPv6
  ]);
  return parse(tables);
}

/** Empty on systems other than Linux. */
export const readTcpTableSync = (): SocketRow[] => parse(tcpTables.map(textOf));

/**
 * Undefined if there is none, and on systems other than Linux. A table starts with its listeners, and the kernel walks
 * a large hash table for the other rows. It produces rows only as they are read, so this stops early.
 */
export function tcpListenerAt(port: number): SocketRow | undefined {
  for (const path of tcpTables)
    for (const socket of rowsIn(path)) {
      if (socket.state !== 'listening') break;
      if (socket.local.port === port) return socket;
    }
  return undefined;
}

/**
 * The user who created the other end of a connection. Undefined unless a process in this network namespace still holds
 * that socket: the kernel reports a closed one with inode 0, and as root's.
 */
export function peerUidOf({ localAddress, localPort, remoteAddress, remotePort }: Socket): number | undefined {
  const isPeer = ({ local, remote, inode }: SocketRow): boolean =>
    inode !== '0' &&
    local.port === remotePort &&
    remote.port === localPort &&
    local.host === withoutMapping(remoteAddress ?? '') &&
    remote.host === withoutMapping(localAddress ?? '');
  // An IPv6 socket can connect to an IPv4 address.
  for (const path of tcpTables) {
    const peer = parse([textOf(path)]).find(isPeer);
    if (peer !== undefined) return peer.uid;
  }
  return undefined;
}

/** Less than one row. */
const chunkBytes = 128;

function* rowsIn(path: string): Generator<SocketRow> {
  let file: number;
  try {
    file = openSync(path, 'r');
  } catch {
    return;
  }
  try {
    const chunk = Buffer.allocUnsafe(chunkBytes);
    let text = '';
    for (let length = readSync(file, chunk); length > 0; length = readSync(file, chunk)) {
      text += chunk.toString('latin1', 0, length);
      const end = text.lastIndexOf('\n') + 1;
      yield* parse([text.slice(0, end)]);
      text = text.slice(end);
    }
  } finally {
    closeSync(file);
  }
}

export const isWildcard = ({ host }: Endpoint): boolean => host === '0.0.0.0' || host === '::';

export const isLoopback = (host: string): boolean => /^(localhost|::1|127(\.\d+){3})$/.test(host);

function parse(tables: readonly string[]): SocketRow[] {
  const hosts = new Map<string, string>();
  const endpointOf = (host: string, port: string): Endpoint => {
    if (!hosts.has(host)) hosts.set(host, hostOf(host));
    return { host: hosts.get(host)!, port: Number.parseInt(port, 16) };
  };
  return Array.from(tables.join('').matchAll(row), ([, host, port, remoteHost, remotePort, state, uid, inode]) => ({
    local: endpointOf(host!, port!),
    remote: endpointOf(remoteHost!, remotePort!),
    state: states[state!] ?? 'open',
    uid: Number(uid),
    inode: inode!,
  }));
}

/** An address is printed as 32-bit words in host byte order. */
function hostOf(hex: string): string {
  const bytes = Buffer.from(hex, 'hex');
  if (endianness() === 'LE') bytes.swap32();
  return hostOfBytes(bytes);
}

/** An IPv4 address that is mapped to IPv6 becomes a plain one. */
export function hostOfBytes(bytes: Buffer): string {
  if (bytes.length === 4) return bytes.join('.');
  const { address } = new SocketAddress({ family: 'ipv6', address: bytes.toString('hex').match(/.{4}/g)!.join(':') });
  return withoutMapping(address);
}

const withoutMapping = (host: string): string => host.replace(/^::ffff:(?=\d+\.)/, '');

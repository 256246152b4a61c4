/** Parses /proc/net/tcp, /proc/net/udp and their IPv6 variants (Linux, Documentation/networking/proc_net_tcp.rst). */
import { closeSync, openSync, readSync } from 'node:fs';
import { type Socket, SocketAddress } from 'node:net';
import { endianness } from 'node:os';
import type { Endpoint } from '../../../system-under-test/contract/topology.ts';
import { textOf } from '../../support/process-scan.ts';

export interface SocketRow {
  readonly local: Endpoint;
  /** Port 0 unless the socket is connected. */
  readonly remote: Endpoint;
  readonly state: 'listening' | 'closed' | 'open';
  readonly uid: number;
  readonly inode: string;
  /** Until the next keepalive probe of an open connection, if no retransmission is due. */
  readonly keepaliveMs?: number;
}

/** TCP_LISTEN and TCP_TIME_WAIT in include/net/tcp_states.h. */
const states: Readonly<Record<string, SocketRow['state']>> = { '0A': 'listening', '06': 'closed' };
const rowPattern = /^ *\d+: (\w+):(\w+) (\w+):(\w+) (\w+) \S+ (\w+):(\w+) \w+ +(\d+) +\d+ (\d+)/gm;
const keepaliveTimer = '02';
const msPerTick = 10;

/** The tables of the network namespace of a process. */
const tablesOf = (protocol: 'tcp' | 'udp', pid: Pid): string[] => [
  `/proc/${pid}/net/${protocol}`,
  `/proc/${pid}/net/${protocol}6`,
];

type Pid = number | 'self';

/** Selects rows before they are parsed. */
export type RowFilter = (row: {
  readonly localPort: number;
  readonly remotePort: number;
  readonly inode: string;
}) => boolean;

/**
 * The sockets of a network namespace; none on systems other than Linux. The kernel formats every row of the machine, so
 * call it rarely. It is synchronous, because each page would otherwise wait for a turn of the event loop.
 */
export const readSocketTable = (protocol: 'tcp' | 'udp', isWanted?: RowFilter, pid: Pid = 'self'): SocketRow[] =>
  parse(tablesOf(protocol, pid).map(textOf), isWanted);

/**
 * A table starts with its listeners, and the kernel walks a large hash table for the other rows. It produces rows only as
 * they are read, so this stops early.
 */
function* listenersInOrder(pid: Pid): Generator<SocketRow> {
  for (const path of tablesOf('tcp', pid)) {
    // The kernel would walk all connections to find that this table has no row.
    if (path.endsWith('6') && lacksIPv6Sockets(pid)) return;
    for (const socket of rowsIn(path)) {
      if (socket.state !== 'listening') break;
      yield socket;
    }
  }
}

/** Some sandboxes report 0 for every protocol. */
const lacksIPv6Sockets = (pid: Pid): boolean =>
  /^TCP6: inuse 0$/m.test(textOf(`/proc/${pid}/net/sockstat6`)) &&
  /^TCP: inuse [1-9]/m.test(textOf(`/proc/${pid}/net/sockstat`));

export const tcpListeners = (pid: Pid = 'self'): SocketRow[] => [...listenersInOrder(pid)];

export function tcpListenerAt(port: number, pid: Pid = 'self'): SocketRow | undefined {
  for (const socket of listenersInOrder(pid)) if (socket.local.port === port) return socket;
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
  for (const path of tablesOf('tcp', 'self')) {
    const peer = parse([textOf(path)], (row) => row.localPort === remotePort).find(isPeer);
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

function parse(tables: readonly string[], isWanted?: RowFilter): SocketRow[] {
  const hosts = new Map<string, string>();
  const endpointOf = (hex: string, port: number): Endpoint => {
    const host = hosts.get(hex) ?? hostOf(hex);
    hosts.set(hex, host);
    return { host, port };
  };
  const rows: SocketRow[] = [];
  for (const match of tables.join('').matchAll(rowPattern)) {
    const { 1: host = '', 2: port = '', 3: peer = '', 4: peerPort = '', 5: state = '' } = match;
    const { 6: timer, 7: ticks = '', 8: uid, 9: inode = '' } = match;
    const localPort = Number.parseInt(port, 16);
    const remotePort = Number.parseInt(peerPort, 16);
    if (isWanted?.({ localPort, remotePort, inode }) === false) continue;
    rows.push({
      local: endpointOf(host, localPort),
      remote: endpointOf(peer, remotePort),
      state: states[state] ?? 'open',
      uid: Number(uid),
      inode,
      ...(timer === keepaliveTimer && state === '01' && { keepaliveMs: Number.parseInt(ticks, 16) * msPerTick }),
    });
  }
  return rows;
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

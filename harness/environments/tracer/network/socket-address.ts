/** `struct sockaddr_in`, `sockaddr_in6` and `sockaddr_un`. See ip(7), ipv6(7) and unix(7). */
import { isIPv4 } from 'node:net';
import type { Endpoint } from '../../../../system-under-test/contract/topology.ts';
import { hostOfBytes } from '../../network/socket-table.ts';
import { readMemory } from '../tracer.ts';

const inet = 2;
const inet6 = 10;
const minBytes = 16;
const maxBytes = 28;
const maxUnixBytes = 110;

export interface SocketAddress extends Endpoint {
  /** An IPv6 socket can also have an IPv4 host. */
  readonly family: number;
}

/** Undefined for other families, and for an invalid address. */
export function readAddress(thread: number, pointer: number, length: number): SocketAddress | undefined {
  if (pointer === 0 || length < minBytes) return undefined;
  const bytes = readMemory(thread, pointer, Math.min(length, maxBytes));
  if (bytes.length < minBytes) return undefined;
  const family = bytes.readUInt16LE(0);
  const port = bytes.readUInt16BE(2);
  if (family === inet) return { family, port, host: hostOfBytes(bytes.subarray(4, 8)) };
  if (family === inet6 && bytes.length >= 24) return { family, port, host: hostOfBytes(bytes.subarray(8, 24)) };
  return undefined;
}

/** The path of a Unix socket. An abstract name starts with `@`, as in /proc/net/unix. */
export function readSocketPath(thread: number, pointer: number, length: number): string {
  const path = readMemory(thread, pointer, Math.min(length, maxUnixBytes)).subarray(2).toString();
  return path.replace(/^\0/, '@').split('\0', 1)[0]!;
}

/** A port on the loopback address, in the same family and IP version as the original. */
export function loopbackLike({ family, host }: SocketAddress, port: number): Buffer {
  const bytes = Buffer.alloc(maxBytes);
  bytes.writeUInt16LE(family, 0);
  bytes.writeUInt16BE(port, 2);
  if (family === inet) bytes.set([127, 0, 0, 1], 4);
  else if (isIPv4(host)) bytes.set([0xff, 0xff, 127, 0, 0, 1], 18);
  else bytes.set([1], 23);
  return bytes;
}

/** Reads and builds the Ethernet frames that reach the switch: IPv4 (RFC 791), TCP (RFC 9293), UDP and ICMP (RFC 792). */
import type { Endpoint } from '../../../../system-under-test/contract/topology.ts';
import type { Protocol } from './scripts.ts';

export const ethernetBytes = 14;
const ipBytes = 20;
const tcpBytes = 20;
const typeOffset = 12;
const ipv4Type = 0x0800;
const protocols = { icmp: 1, tcp: 6, udp: 17 } as const;
const checksumOffsets: Readonly<Record<number, number>> = {
  [protocols.icmp]: 2,
  [protocols.tcp]: 16,
  [protocols.udp]: 6,
};

export const flags = { fin: 0x01, syn: 0x02, reset: 0x04, ack: 0x10 } as const;

export interface Packet {
  readonly protocol: Protocol;
  readonly source: Endpoint;
  readonly destination: Endpoint;
}

export interface Segment extends Packet {
  readonly protocol: 'tcp';
  readonly sequence: number;
  readonly acknowledged: number;
  readonly flags: number;
  readonly payloadBytes: number;
}

export const senderOf = (frame: Buffer): number => frame.readUInt8(11);
export const typeOf = (frame: Buffer): number => frame.readUInt16BE(typeOffset);

/** A frame of zeros with its Ethernet header. */
export function emptyFrame(from: number, to: number, type: number, payloadBytes: number): Buffer {
  const frame = Buffer.alloc(ethernetBytes + payloadBytes);
  frame.writeUInt16BE(type, typeOffset);
  return addressed(frame, from, to);
}

/** Changes the frame. The addresses are those of `macOf`. */
export function addressed(frame: Buffer, from: number, to: number): Buffer {
  frame.set([2, 0, 0, 0, 0, to, 2, 0, 0, 0, 0, from]);
  return frame;
}

/** Changes the source address, so that the hub does not divert the frame again. */
export function released(frame: Buffer): Buffer {
  frame.writeUInt8(1, 10);
  return frame;
}

const isFragment = (frame: Buffer): boolean => (frame.readUInt16BE(ethernetBytes + 6) & 0x3fff) !== 0;
const isIp = (frame: Buffer): boolean => frame.length >= ethernetBytes + ipBytes + 8 && typeOf(frame) === ipv4Type;
const protocolAt = (frame: Buffer, ip = ethernetBytes): number => frame.readUInt8(ip + 9);
const transportAt = (frame: Buffer, ip = ethernetBytes): number => ip + 4 * (frame.readUInt8(ip) & 0x0f);

function packetAt(frame: Buffer, ip: number): Packet | undefined {
  const protocol = (['tcp', 'udp'] as const).find((name) => protocols[name] === protocolAt(frame, ip));
  const at = transportAt(frame, ip);
  const isLaterFragment = (frame.readUInt16BE(ip + 6) & 0x1fff) !== 0;
  if (protocol === undefined || isLaterFragment || frame.length < at + 4) return undefined;
  const endpoint = (address: number, port: number): Endpoint => ({
    host: frame.subarray(ip + address, ip + address + 4).join('.'),
    port: frame.readUInt16BE(at + port),
  });
  return { protocol, source: endpoint(12, 0), destination: endpoint(16, 2) };
}

/** Undefined unless the frame has the ports of TCP or UDP. */
export const packetIn = (frame: Buffer): Packet | undefined =>
  isIp(frame) ? packetAt(frame, ethernetBytes) : undefined;

/** The packet that an ICMP error is about. */
export function quotedPacketIn(frame: Buffer): Packet | undefined {
  if (!isIp(frame) || protocolAt(frame) !== protocols.icmp) return undefined;
  const at = transportAt(frame);
  const isUnreachable = frame.length >= at + 8 + ipBytes && frame.readUInt8(at) === 3;
  return isUnreachable ? packetAt(frame, at + 8) : undefined;
}

export function segmentIn(frame: Buffer): Segment | undefined {
  const packet = packetIn(frame);
  if (packet?.protocol !== 'tcp' || frame.length < transportAt(frame) + tcpBytes) return undefined;
  const at = transportAt(frame);
  return {
    ...packet,
    protocol: 'tcp',
    sequence: frame.readUInt32BE(at + 4),
    acknowledged: frame.readUInt32BE(at + 8),
    flags: frame.readUInt8(at + 13),
    payloadBytes: frame.length - at - 4 * (frame.readUInt8(at + 12) >> 4),
  };
}

/** Identifies one direction of a connection. */
export const flowOf = ({ source, destination }: Pick<Packet, 'source' | 'destination'>): string =>
  `${source.host}:${source.port}>${destination.host}:${destination.port}`;

/** RFC 1071. */
function checksum(bytes: Buffer, initial = 0): number {
  let sum = initial;
  for (let at = 0; at < bytes.length; at += 2) sum += ((bytes[at] ?? 0) << 8) | (bytes[at + 1] ?? 0);
  while (sum > 0xffff) sum = (sum & 0xffff) + Math.floor(sum / 0x10000);
  return ~sum & 0xffff;
}

/** A sender leaves this checksum to its network card, and a virtual one never computes it. Changes the frame. */
export function withChecksum(frame: Buffer): Buffer {
  if (!isIp(frame) || isFragment(frame)) return frame;
  const protocol = protocolAt(frame);
  const offset = checksumOffsets[protocol];
  const transport = frame.subarray(transportAt(frame));
  if (offset === undefined || transport.length < offset + 2) return frame;
  const addresses = ~checksum(frame.subarray(ethernetBytes + 12, ethernetBytes + 20)) & 0xffff;
  const pseudoHeader = protocol === protocols.icmp ? 0 : addresses + protocol + transport.length;
  transport.writeUInt16BE(0, offset);
  // In UDP, 0 means that there is none.
  transport.writeUInt16BE(checksum(transport, pseudoHeader) || 0xffff, offset);
  return frame;
}

function ipFrame(source: string, destination: string, protocol: number, transport: Buffer): Buffer {
  const frame = emptyFrame(0, 0, ipv4Type, ipBytes + transport.length);
  const header = frame.subarray(ethernetBytes, ethernetBytes + ipBytes);
  header.set([0x45, 0, 0, 0, 0, 0, 0, 0, 64, protocol]);
  header.writeUInt16BE(ipBytes + transport.length, 2);
  header.set(`${source}.${destination}`.split('.').map(Number), 12);
  header.writeUInt16BE(checksum(header), 10);
  frame.set(transport, ethernetBytes + ipBytes);
  return frame;
}

/** A segment without data. It still needs `addressed` and `withChecksum`. */
export function segmentFrame(segment: Omit<Segment, 'protocol' | 'payloadBytes' | 'acknowledged'>): Buffer {
  const { source, destination } = segment;
  const header = Buffer.alloc(tcpBytes);
  header.writeUInt16BE(source.port, 0);
  header.writeUInt16BE(destination.port, 2);
  header.writeUInt32BE(segment.sequence, 4);
  header.set([(tcpBytes / 4) << 4, segment.flags], 12);
  return ipFrame(source.host, destination.host, protocols.tcp, header);
}

/** The reply "communication administratively prohibited", which fails a connection at once. */
export function prohibitedFrame(frame: Buffer, { source, destination }: Packet): Buffer {
  const quoted = frame.subarray(ethernetBytes, transportAt(frame) + 8);
  const message = Buffer.concat([Buffer.from([3, 13, 0, 0, 0, 0, 0, 0]), quoted]);
  return ipFrame(destination.host, source.host, protocols.icmp, message);
}

/** Decodes the arguments of the calls that send datagrams. See send(2) and sendmmsg(2). */
import type { TraceEvent } from '../protocol.ts';
import { readMemory, writeMemory } from '../tracer.ts';
import { readAddress, type SocketAddress } from './socket-address.ts';

export interface Datagram {
  /** Undefined if it goes to the peer of a connected socket. */
  readonly to: SocketAddress | undefined;
  readonly length: number;
}

/** Of `struct msghdr`, `struct mmsghdr` and `struct iovec`. */
const sizes = { header: 56, batchEntry: 64, part: 16 };
/** UIO_MAXIOV, which limits both the parts of a datagram and the datagrams of a call. */
const maxCount = 1024;

/** The upper half of the register of a 32-bit argument is undefined, hence each `>>> 0`. */
export function datagramsOf({ thread, args }: TraceEvent, call: string): Datagram[] {
  if (call === 'sendto') return [{ to: readAddress(thread, args[4]!, args[5]! >>> 0), length: args[2]! }];
  const length = call === 'sendmsg' ? 1 : Math.min(args[2]! >>> 0, maxCount);
  return Array.from({ length }, (_, at) => readDatagram(thread, args[1]! + at * sizes.batchEntry));
}

/** Writes the outputs of a call that has sent these datagrams, and returns its result. */
export function reportAsSent({ thread, args }: TraceEvent, call: string, datagrams: readonly Datagram[]): number {
  if (call !== 'sendmmsg') return datagrams[0]!.length;
  for (const [at, { length }] of datagrams.entries())
    writeMemory(thread, args[1]! + at * sizes.batchEntry + sizes.header, Uint32Array.of(length));
  return datagrams.length;
}

function readDatagram(thread: number, pointer: number): Datagram {
  const header = readMemory(thread, pointer, sizes.header);
  if (header.length < sizes.header) return { to: undefined, length: 0 };
  const parts = readMemory(thread, wordAt(header, 16), sizes.part * Math.min(wordAt(header, 24), maxCount));
  let length = 0;
  for (let at = 0; at + sizes.part <= parts.length; at += sizes.part) length += parts.readUInt32LE(at + 8);
  return { to: readAddress(thread, wordAt(header, 0), header.readUInt32LE(8)), length };
}

const wordAt = (bytes: Buffer, offset: number): number => Number(bytes.readBigUInt64LE(offset));

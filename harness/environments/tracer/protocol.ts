/** The messages of `native/tracer.h`: arrays of 64-bit integers. A test compares them with what the compiler says. */
import { defined } from '../../support/defined.ts';

export const actions = [
  'pass',
  'write',
  'sync',
  'change',
  'deadline',
  'read-clock',
  'socket',
  'datagram',
  'timeout',
  'timer',
  'peer-name',
  'result',
] as const;
export const eventTypes = [
  'gate',
  'enter',
  'exit',
  'outside',
  'paused',
  'resumed',
  'clock',
  'problem',
  'stall',
  'real-time',
  'use',
  'crash',
] as const;
export const commandTypes = [
  'set-rule',
  'proceed',
  'ignore',
  'return',
  'replace',
  'set-clock',
  'get-clock',
  'set-argument',
  'shorten',
  'set-slowest-drift',
  'set-boot-id',
  'set-dialed-port',
  'set-speed',
  'watch-uses',
  'report-all-files',
] as const;

/** Holds if the low 32 bits of the argument, masked, are one of `values`, or without those if they are not zero. */
export interface Condition {
  readonly argument: number;
  readonly mask?: number;
  readonly values?: readonly number[];
}

/** How one system call is intercepted. See `struct rule`. */
export interface Rule {
  readonly name: string;
  readonly call: number;
  /**
   * - `pass`: nothing is reported, unless the call is gated;
   * - `write`, `sync`: its entry and exit are reported, and the thread continues;
   * - `change`: the thread waits for a reply at both. After `ignore` at the entry, there is no exit;
   * - `deadline`, `read-clock`: the tracer applies the shift of the clocks;
   * - `timeout`, `timer`: the tracer applies the drift to a duration;
   * - `result`: the tracer converts the times in the result to the node's clocks;
   * - `peer-name`: the tracer replaces a port of `set-dialed-port` in the result;
   * - `socket`, `datagram`: like `pass`, for TCP, UDP and Unix sockets, or only for UDP. The event's path is the protocol.
   */
  readonly action: (typeof actions)[number];
  /** The kernel stops the thread only if all hold. */
  readonly when?: readonly Condition[];
  readonly file?: number;
  readonly operand?: number;
  readonly isArray?: true;
}

export type CallFilter = Pick<Rule, 'name' | 'call' | 'when'>;

export interface TraceEvent {
  readonly type: (typeof eventTypes)[number];
  readonly thread: number;
  readonly call: number;
  readonly args: readonly number[];
  /** A negative `errno` if the call has failed. */
  readonly result: number;
  /** Since the thread made the call. */
  readonly elapsedNs: number;
  /** Unique across mounts. See `identityOf`. */
  readonly inode: bigint;
  readonly size: number;
  /** Of the open file. */
  readonly flags: number;
  readonly position: number;
  readonly length: number;
  /** In Latin-1, which keeps every byte. */
  readonly path: string;
  readonly data: Buffer;
}

export const eventLayout = {
  bytes: 144,
  offsets: {
    type: 0,
    thread: 8,
    call: 16,
    arguments: 24,
    result: 72,
    elapsedNs: 80,
    inode: 88,
    size: 96,
    flags: 104,
    position: 112,
    length: 120,
    pathBytes: 128,
    dataBytes: 136,
  },
} as const;

export const commandLayout = {
  bytes: 56,
  offsets: {
    type: 0,
    target: 8,
    values: 16,
  },
} as const;

/** The members of `struct rule`, in order. */
export const ruleMembers = ['action', 'isGated', 'file', 'operand', 'isArray'] as const;

export const wordBytes = 8;
export const headerBytes: number = eventLayout.bytes;
const { offsets } = eventLayout;
const argumentOffsets = [0, 1, 2, 3, 4, 5].map((index) => offsets.arguments + wordBytes * index);

const fieldOf = (bytes: Buffer, offset: number): number =>
  bytes.readUInt32LE(offset) + bytes.readInt32LE(offset + 4) * 2 ** 32;

export const sizeOfEvent = (header: Buffer): number =>
  headerBytes + fieldOf(header, offsets.pathBytes) + fieldOf(header, offsets.dataBytes);

export function decodeEvent(bytes: Buffer): TraceEvent {
  const field = (offset: number): number => fieldOf(bytes, offset);
  const dataAt = headerBytes + field(offsets.pathBytes);
  return {
    type: defined(eventTypes[field(offsets.type)], 'the tracer sends only known types of event'),
    thread: field(offsets.thread),
    call: field(offsets.call),
    args: argumentOffsets.map(field),
    result: field(offsets.result),
    elapsedNs: field(offsets.elapsedNs),
    inode: bytes.readBigUInt64LE(offsets.inode),
    size: field(offsets.size),
    flags: field(offsets.flags),
    position: field(offsets.position),
    length: field(offsets.length),
    path: bytes.toString('latin1', headerBytes, dataAt),
    // A copy, which does not keep the whole chunk in memory.
    data: Buffer.from(bytes.subarray(dataAt, dataAt + field(offsets.dataBytes))),
  };
}

/** The values of a `set-rule` command. */
export function valuesOfRule({ action, file = -1, operand = -1, isArray }: Rule, isGated: boolean): number[] {
  const members = {
    action: actions.indexOf(action),
    isGated: Number(isGated),
    file,
    operand,
    isArray: isArray ? 1 : 0,
  };
  return ruleMembers.map((name) => members[name]);
}

export function encodeCommand(
  type: (typeof commandTypes)[number],
  target = 0,
  values: readonly number[] = [],
  data?: Buffer,
): Buffer {
  const { offsets } = commandLayout;
  const bytes = Buffer.alloc(commandLayout.bytes);
  const write = (value: number, offset: number) => bytes.writeBigInt64LE(BigInt(Math.round(value)), offset);
  write(commandTypes.indexOf(type), offsets.type);
  write(target, offsets.target);
  for (const [at, value] of values.entries()) write(value, offsets.values + wordBytes * at);
  data?.copy(bytes, offsets.values + wordBytes * values.length);
  return bytes;
}

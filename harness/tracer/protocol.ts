/** The messages of `native/tracer.h`: arrays of 64-bit integers. */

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
] as const;
const eventTypes = ['gate', 'enter', 'exit', 'outside', 'paused', 'resumed', 'clock', 'problem', 'stall'] as const;
const commandTypes = [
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
] as const;

/** Holds if the low 32 bits of the argument, masked, are one of `values`, or without those if they are not zero. */
export interface Condition {
  readonly argument: number;
  readonly mask?: number;
  readonly values?: readonly number[];
}

/** How one system call of x86-64 is intercepted. See `struct rule`. */
export interface Rule {
  readonly name: string;
  readonly call: number;
  /**
   * - `pass`: nothing is reported, unless the call is gated;
   * - `write`, `sync`: its entry and exit are reported, and the thread continues;
   * - `change`: the thread waits for a reply at both. After `ignore` at the entry, there is no exit;
   * - `deadline`, `read-clock`: the tracer applies the shift of the clocks;
   * - `timeout`, `timer`: the tracer applies the drift to a duration;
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

export const headerBytes = 8 * 18;
const commandBytes = 8 * 7;

const fieldOf = (bytes: Buffer, index: number): number =>
  bytes.readUInt32LE(8 * index) + bytes.readInt32LE(8 * index + 4) * 2 ** 32;

export const sizeOfEvent = (header: Buffer): number => headerBytes + fieldOf(header, 16) + fieldOf(header, 17);

export function decodeEvent(bytes: Buffer): TraceEvent {
  const field = (index: number): number => fieldOf(bytes, index);
  const dataAt = headerBytes + field(16);
  return {
    type: eventTypes[field(0)]!,
    thread: field(1),
    call: field(2),
    args: [3, 4, 5, 6, 7, 8].map(field),
    result: field(9),
    elapsedNs: field(10),
    inode: bytes.readBigUInt64LE(8 * 11),
    size: field(12),
    flags: field(13),
    position: field(14),
    length: field(15),
    path: bytes.toString('latin1', headerBytes, dataAt),
    // A copy, which does not keep the whole chunk in memory.
    data: Buffer.from(bytes.subarray(dataAt, dataAt + field(17))),
  };
}

export function encodeCommand(
  type: (typeof commandTypes)[number],
  target = 0,
  values: readonly number[] = [],
  data?: Buffer,
): Buffer {
  const bytes = Buffer.alloc(commandBytes);
  const fields = [commandTypes.indexOf(type), target, ...values];
  for (const [at, value] of fields.entries()) bytes.writeBigInt64LE(BigInt(Math.round(value)), 8 * at);
  data?.copy(bytes, 8 * fields.length);
  return bytes;
}

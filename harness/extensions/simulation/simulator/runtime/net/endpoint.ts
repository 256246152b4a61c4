import type { AddressInfo } from 'node:net';
import type { Port } from './addresses.ts';
import { uv } from './bindings.ts';
import type { Connection } from './connection.ts';
import type { Host, SegmentFrom } from './host.ts';

export type Segment = SegmentFrom<Endpoint>;

/** The sender's and the receiver's buffer together, about as on Linux's loopback interface. */
const bufferBytes = 2560 * 1024;
const windowStepBytes = 256 * 1024;
/** Also the most that libuv reads at once. */
const maxSegmentBytes = 64 * 1024;
/** A write that fits into one Ethernet frame always arrives whole. */
const frameBytes = 1448;
const splitProbability = 0.2;

/** One end of a connection, as the kernel sees it. It works while its process is paused, and runs none of its code. */
export class Endpoint {
  host: Host;
  state: 'new' | 'connecting' | 'open' | 'reset' | 'closed' = 'new';
  /** The port that this end has dialed. */
  target: Port | undefined;
  /** Its `syn` has arrived, so another is a duplicate. */
  isAnswered = false;
  peer: Endpoint | undefined;
  /** Set on the end that has dialed, if the connection is subject to faults. */
  connection: Connection | undefined;
  local: AddressInfo | undefined;
  remote: AddressInfo | undefined;
  /** Called when the socket may have become connected, readable or writable. */
  onChange: (() => void) | undefined;
  sentSegments = 0;
  #receivedSegments = 0;
  /** Segments that have overtaken others, by sequence number. */
  #early: Map<number, Segment> | undefined;
  #unread: Buffer[] = [];
  #unreportedBytes = 0;
  #windowBytes = bufferBytes;
  #hasSentFin = false;
  #hasReceivedFin = false;
  /** The next read or write reports this error, once. */
  #error = 0;

  constructor(host: Host) {
    this.host = host;
    host.open.add(this);
  }

  get isReadable(): boolean {
    return this.#unread.length > 0 || this.#hasReceivedFin || this.state === 'reset';
  }

  get isWritable(): boolean {
    return this.#windowBytes > 0 || this.state !== 'open';
  }

  connect(target: Port): void {
    this.state = 'connecting';
    this.target = target;
    this.#send('syn');
  }

  /** Completes the handshake that `peer` has started. */
  accept(peer: Endpoint): void {
    this.state = 'open';
    this.peer = peer;
    peer.peer = this;
    this.#receivedSegments = 1;
    this.host.network.transmit({ kind: 'accept', from: this, bytes: undefined, sequence: 0 });
  }

  /** Returns how many bytes fit into the buffers, or a negative error number. Keeps `bytes`. */
  write(bytes: Buffer): number {
    if (this.state !== 'open' || this.#hasSentFin) return this.#takeError() || uv.UV_EPIPE;
    const count = Math.min(bytes.length, this.#windowBytes);
    this.#windowBytes -= count;
    for (let at = 0; at < count; ) {
      let size = Math.min(count - at, maxSegmentBytes);
      if (size > frameBytes && this.peer!.host !== this.host && this.host.random() < splitProbability)
        size = frameBytes * Math.ceil((this.host.random() * size) / frameBytes / 2 + Number.EPSILON);
      this.#send('data', size === bytes.length ? bytes : bytes.subarray(at, at + size));
      at += size;
    }
    return count;
  }

  /** The length of a TLS handshake depends on OpenSSL's randomness, so it must affect neither timing nor the window. */
  writeHandshake(bytes: Buffer): void {
    if (this.state !== 'open' || this.#hasSentFin) return;
    this.host.send({ kind: 'data', from: this, bytes, nominalBytes: frameBytes, sequence: 0 });
  }

  /** Returns bytes that fill their own `ArrayBuffer`, or a negative error number. Requires `isReadable`. */
  read(maxBytes = maxSegmentBytes): Buffer | number {
    const unread = this.#unread;
    const first = unread[0];
    if (first === undefined) return (this.#hasReceivedFin ? 0 : this.#takeError()) || uv.UV_EOF;
    const isWhole = unread.length === 1 && first.length <= maxBytes && first.length === first.buffer.byteLength;
    const bytes = isWhole ? unread.pop()! : this.#coalesce(maxBytes);
    this.#unreportedBytes += bytes.length;
    for (; this.#unreportedBytes >= windowStepBytes; this.#unreportedBytes -= windowStepBytes)
      if (this.state === 'open') this.#send('window');
    return bytes;
  }

  shutdown(): void {
    if (this.state !== 'open' || this.#hasSentFin) return;
    this.#hasSentFin = true;
    this.#send('fin');
  }

  /** Closes the socket. As on Linux, unread data turns the close into a reset. */
  release(isReset = this.#unread.length > 0): void {
    if (this.peer !== undefined && (this.state === 'open' || this.state === 'connecting')) {
      if (isReset) this.#send('reset');
      else if (!this.#hasSentFin) this.#send('fin');
    }
    this.state = 'closed';
    this.#unread = [];
    this.onChange = undefined;
    this.host.open.delete(this);
    this.connection?.forget();
  }

  /** Data that has already arrived stays readable. */
  onReset(): void {
    if (this.state !== 'open' && this.state !== 'connecting') return;
    this.state = 'reset';
    this.#error = this.#hasReceivedFin ? uv.UV_EPIPE : uv.UV_ECONNRESET;
    this.connection?.forget();
    this.onChange?.();
  }

  /** Restores the order of segments and drops duplicates. */
  receive(segment: Segment): void {
    if (segment.sequence !== this.#receivedSegments) {
      this.#early ??= new Map();
      if (segment.sequence > this.#receivedSegments) this.#early.set(segment.sequence, segment);
      return;
    }
    for (let next: Segment | undefined = segment; next !== undefined; next = this.#early?.get(this.#receivedSegments)) {
      this.#early?.delete(next.sequence);
      this.#receivedSegments++;
      this.#apply(next);
    }
  }

  #apply({ kind, bytes, nominalBytes, from }: Segment): void {
    if (kind === 'reset') {
      this.onReset();
      return;
    }
    if (this.state === 'closed' || this.state === 'reset') {
      if (kind === 'data' && from.state === 'open') this.#send('reset');
      return;
    }
    if (kind === 'data') {
      from.connection?.onRequest();
      if (this.connection?.deliversReply() === false) return;
      this.#unread.push(bytes!);
      if (nominalBytes !== undefined) this.#unreportedBytes -= bytes!.length;
    } else if (kind === 'accept') this.state = 'open';
    else if (kind === 'window') this.#windowBytes += windowStepBytes;
    else this.#hasReceivedFin = true;
    this.onChange?.();
  }

  #coalesce(maxBytes: number): Buffer {
    const unread = this.#unread;
    let size = 0;
    for (let at = 0; at < unread.length && size < maxBytes; at++) size += unread[at]!.length;
    const bytes = Buffer.allocUnsafeSlow(Math.min(size, maxBytes));
    let whole = 0;
    for (let filled = 0; filled < bytes.length; ) {
      const chunk = unread[whole]!;
      const copied = chunk.copy(bytes, filled);
      filled += copied;
      if (copied === chunk.length) whole++;
      else unread[whole] = chunk.subarray(copied);
    }
    unread.splice(0, whole);
    return bytes;
  }

  #takeError(): number {
    const error = this.#error;
    this.#error = 0;
    return error;
  }

  #send(kind: Segment['kind'], bytes?: Buffer): void {
    this.host.send({ kind, from: this, bytes, sequence: 0 });
  }
}

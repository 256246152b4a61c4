import type { AddressInfo } from 'node:net';
import type { SimulatedProcess } from '../simulated-process.ts';
import { addressInfo, hostAndPort, isLoopback, routingAdvice } from './addresses.ts';
import { type Request, streams, uv, type WriteResult } from './bindings.ts';
import type { Endpoint } from './endpoint.ts';
import type { Host } from './host.ts';

type InContext = (callback: () => void) => void;

/** A request that has not completed. It keeps the process alive, even if its socket is unreferenced. */
interface Pending {
  readonly request: Request;
  readonly inContext: InContext;
}

const { streamBaseState, kReadBytesOrError, kArrayBufferOffset, kBytesWritten, kLastWriteWasAsync } = streams;

/**
 * Replaces libuv's handle under a real `net.Socket`. Node dictates the public names. Its streams start a write or a
 * shutdown only after the previous write has completed.
 */
export class SocketHandle {
  readonly isPipe: boolean;
  /** TLS and HTTP/2 accept the handle, and get a `NativeStream` for it. */
  readonly isStreamBase = true;
  /** Keeps the HTTP parser from reading in native code. */
  readonly _consumed = true;
  /** Set by Node. Returns the next buffer, if the socket has the option `onread`. */
  onread: ((bytes?: ArrayBufferLike) => Uint8Array | undefined) | undefined;
  reading = false;
  bytesRead = 0;
  bytesWritten = 0;
  readonly #endpoint: Endpoint;
  readonly #process: SimulatedProcess;
  #inContext: InContext;
  #connecting: Pending | undefined;
  #writing: Pending | undefined;
  #unwritten: Buffer | undefined;
  #userBuffer: Uint8Array | undefined;
  #isReading = false;
  #isReferenced = true;
  #holdsLoop = false;
  #isPollQueued = false;

  constructor(endpoint: Endpoint, isPipe: boolean) {
    this.isPipe = isPipe;
    this.#endpoint = endpoint;
    this.#process = endpoint.host.process;
    this.#inContext = this.#process.captureContext();
    endpoint.onChange = () => this.#update();
  }

  get writeQueueSize(): number {
    return this.#unwritten?.length ?? 0;
  }

  /** The node at the other end of an accepted connection. */
  get peerName(): string {
    return this.#endpoint.peer?.host.process.name ?? '';
  }

  /** Whether the peer is the mock of an outside host. */
  get isRouted(): boolean {
    const { host, remote } = this.#endpoint;
    return remote !== undefined && host.network.ports.routedAddress(remote.address) !== undefined;
  }

  /** Hands an accepted connection to another process of the node. This handle must not be used again. */
  moveTo(host: Host): SocketHandle {
    const endpoint = this.#endpoint;
    if (endpoint.host.open.delete(endpoint)) host.open.add(endpoint);
    endpoint.host = host;
    return new SocketHandle(endpoint, this.isPipe);
  }

  bind(address: string, port: number | undefined): number {
    this.#endpoint.local = addressInfo(address, port || this.#endpoint.host.network.ports.ephemeral());
    return 0;
  }

  bind6(address: string, port: number | undefined): number {
    return this.bind(address, port);
  }

  connect(request: Request, address: string, port?: number): number {
    const endpoint = this.#endpoint;
    if (!this.#process.isAlive) return 0;
    if (port !== undefined) {
      if (!isLoopback(address))
        endpoint.host.refuse(`connects to ${hostAndPort(address, port)}, outside the cluster`, routingAdvice(address));
      const own = address.includes(':') ? '::1' : '127.0.0.1';
      const specific = (given = own): string => (given === '0.0.0.0' || given === '::' ? own : given);
      const { local } = endpoint;
      endpoint.local = addressInfo(specific(local?.address), local?.port ?? endpoint.host.network.ports.ephemeral());
      endpoint.remote = addressInfo(specific(address), port);
    }
    this.#connecting = this.#pending(request);
    endpoint.connect(port ?? address);
    this.#update();
    return 0;
  }

  connect6(request: Request, address: string, port: number): number {
    return this.connect(request, address, port);
  }

  getsockname(out: Partial<AddressInfo>): number {
    Object.assign(out, this.#endpoint.local);
    return 0;
  }

  getpeername(out: Partial<AddressInfo>): number {
    Object.assign(out, this.#endpoint.remote);
    return 0;
  }

  readStart(): number {
    this.#isReading = true;
    this.#update();
    return 0;
  }

  readStop(): number {
    this.#isReading = false;
    this.#update();
    return 0;
  }

  useUserBuffer(buffer: Uint8Array): void {
    this.#userBuffer = buffer;
  }

  writeBuffer(request: Request | null, data: Uint8Array): WriteResult {
    const bytes = Buffer.allocUnsafeSlow(data.length);
    bytes.set(data);
    return this.#write(request, bytes);
  }

  writeHandshake(bytes: Buffer): void {
    this.bytesWritten += bytes.length;
    this.#endpoint.writeHandshake(bytes);
  }

  writeUtf8String(request: Request | null, text: string): WriteResult {
    return this.writev(request, [text, 'utf8'], false);
  }

  writeLatin1String(request: Request | null, text: string): WriteResult {
    return this.writev(request, [text, 'latin1'], false);
  }

  writeAsciiString(request: Request | null, text: string): WriteResult {
    return this.writev(request, [text, 'latin1'], false);
  }

  writeUcs2String(request: Request | null, text: string): WriteResult {
    return this.writev(request, [text, 'utf16le'], false);
  }

  /** Unless all are buffers, each chunk is followed by its encoding. */
  writev(request: Request | null, chunks: readonly (Uint8Array | string)[], areAllBuffers: boolean): WriteResult {
    const step = areAllBuffers ? 1 : 2;
    let size = 0;
    for (let at = 0; at < chunks.length; at += step) {
      const chunk = chunks[at]!;
      size += typeof chunk === 'string' ? Buffer.byteLength(chunk, chunks[at + 1] as BufferEncoding) : chunk.length;
    }
    const bytes = Buffer.allocUnsafeSlow(size);
    let filled = 0;
    for (let at = 0; at < chunks.length; at += step) {
      const chunk = chunks[at]!;
      if (typeof chunk === 'string') filled += bytes.write(chunk, filled, chunks[at + 1] as BufferEncoding);
      else {
        bytes.set(chunk, filled);
        filled += chunk.length;
      }
    }
    // The length of malformed base64 or hex is overestimated.
    return this.#write(request, filled === size ? bytes : bytes.subarray(0, filled));
  }

  shutdown(request: Request): number {
    if (this.#endpoint.state === 'new' || !this.#process.isAlive) return uv.UV_ENOTCONN;
    const { inContext } = this.#pending(request);
    this.#endpoint.shutdown();
    // libuv reports this after the I/O phase and before the immediates.
    this.#process.loop.immediate(() => inContext(() => request.oncomplete(0)));
    return 0;
  }

  close(callback?: () => void): void {
    if (this.#endpoint.state !== 'closed') this.#endpoint.release();
    const cancelled = [this.#connecting, this.#writing];
    this.#connecting = this.#writing = this.#unwritten = undefined;
    this.readStop();
    // A client library may have kept this socket since its simulation ended.
    if (!this.#process.isAlive && !this.#process.isNode && callback !== undefined) process.nextTick(callback);
    this.#process.loop.closing(() => {
      for (const pending of cancelled) if (pending !== undefined) this.#complete(pending, uv.UV_ECANCELED);
      if (callback !== undefined) this.#inContext(callback);
    });
  }

  reset(callback: () => void): number {
    this.#endpoint.release(true);
    this.close(callback);
    return 0;
  }

  ref(): void {
    this.#isReferenced = true;
    this.#update();
  }

  unref(): void {
    this.#isReferenced = false;
    this.#update();
  }

  hasRef(): boolean {
    return this.#isReferenced;
  }

  /** `http.Agent` calls this when it reuses the socket. */
  asyncReset(): void {
    this.#inContext = this.#process.captureContext();
  }

  /** For `async_hooks`, 0 means that native code has triggered a resource. */
  getAsyncId(): number {
    return 0;
  }

  getProviderType(): number {
    return 0;
  }

  #write(request: Request | null, bytes: Buffer): WriteResult {
    const count = this.#endpoint.write(bytes);
    const isAsync = count >= 0 && count < bytes.length;
    this.bytesWritten += bytes.length;
    if (isAsync) {
      this.#writing = this.#pending(request ?? Object.assign(new streams.WriteWrap(), { writeStatus: null }));
      this.#unwritten = bytes.subarray(count);
      this.#update();
    }
    streamBaseState[kBytesWritten] = bytes.length;
    streamBaseState[kLastWriteWasAsync] = isAsync ? 1 : 0;
    if (request !== null || !isAsync) return Math.min(count, 0);
    streamBaseState[streams.kLastWriteErr!] = 0;
    return this.#writing!.request;
  }

  #pending(request: Request): Pending {
    return { request, inContext: this.#process.captureContext() };
  }

  #complete({ request, inContext }: Pending, status: number): void {
    inContext(() => request.oncomplete(status, this, request, true, true));
  }

  /** Keeps the event loop alive as libuv does, and queues a poll if there is something to report. */
  #update(): void {
    const { loop } = this.#process;
    const endpoint = this.#endpoint;
    const isConnecting = this.#connecting !== undefined;
    const isWriting = this.#writing !== undefined;
    const holdsLoop = isConnecting || isWriting || (this.#isReading && this.#isReferenced);
    if (holdsLoop && !this.#holdsLoop) loop.ref();
    else if (!holdsLoop && this.#holdsLoop) loop.unref();
    this.#holdsLoop = holdsLoop;
    if (this.#isPollQueued) return;
    this.#isPollQueued = isConnecting
      ? endpoint.state !== 'connecting'
      : (this.#isReading && endpoint.isReadable) || (isWriting && endpoint.isWritable);
    if (this.#isPollQueued) loop.io(this.#poll);
  }

  /** Reports one event, because ticks and microtasks must run before the next. */
  readonly #poll = (): void => {
    const endpoint = this.#endpoint;
    const connecting = this.#connecting;
    if (connecting !== undefined) {
      this.#connecting = undefined;
      this.#complete(connecting, endpoint.peer === undefined ? uv.UV_ECONNREFUSED : 0);
    } else if (this.#writing !== undefined && endpoint.state === 'open' && endpoint.isWritable) this.#continueWrite();
    else if (this.#isReading && endpoint.isReadable) this.#inContext(this.#read);
    else if (this.#writing !== undefined && endpoint.isWritable) this.#continueWrite();
    this.#isPollQueued = false;
    this.#update();
  };

  readonly #read = (): void => {
    const userBuffer = this.#userBuffer;
    const result = this.#endpoint.read(userBuffer?.length);
    if (typeof result === 'number') {
      this.#isReading = false;
      streamBaseState[kReadBytesOrError] = result;
      this.onread!();
      return;
    }
    this.bytesRead += result.length;
    userBuffer?.set(result);
    streamBaseState[kReadBytesOrError] = result.length;
    streamBaseState[kArrayBufferOffset] = 0;
    this.#userBuffer = this.onread!(result.buffer) ?? userBuffer;
  };

  #continueWrite(): void {
    const writing = this.#writing!;
    const bytes = this.#unwritten!;
    const count = this.#endpoint.write(bytes);
    if (count >= 0 && count < bytes.length) {
      this.#unwritten = bytes.subarray(count);
      return;
    }
    this.#writing = this.#unwritten = undefined;
    this.#complete(writing, Math.min(count, 0));
  }
}

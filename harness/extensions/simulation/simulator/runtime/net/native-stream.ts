import type { EventEmitter } from 'node:events';
import process from 'node:process';
import { patchFunction } from '../builtins/copies.ts';
import { currentProcess } from '../current.ts';
import { JSStream, type Request, type StreamHandle, streams, uv, type WriteResult } from './bindings.ts';

/** The native protocol that consumes a stream. */
export interface Protocol {
  readonly headerBytes: number;
  /** How many bytes of a frame follow its header. */
  bodyBytes(header: Buffer): number;
  /** Whether a synchronous write completes only with the immediates. */
  readonly defersCompletion: boolean;
  write(request: Request, bytes: Buffer): WriteResult;
  /** Receives `UV_EOF` or an error number. */
  end(status: number): void;
}

const { streamBaseState, kReadBytesOrError, kArrayBufferOffset, kLastWriteWasAsync } = streams;
let isCalledByNativeCode = false;

/** Native code that was called from JavaScript may discard an exception, so an event must report it before. */
export function guardEvents(prototype: EventEmitter): void {
  patchFunction(prototype, 'emit', (owner, args, emit, self) => {
    if (!isCalledByNativeCode) return emit.apply(self, args);
    let hasListeners: unknown = true;
    isCalledByNativeCode = false;
    owner.guard(() => {
      hasListeners = emit.apply(self, args);
    });
    isCalledByNativeCode = true;
    return hasListeners;
  });
}

function callNativeCode(call: () => void): void {
  isCalledByNativeCode = true;
  try {
    call();
  } finally {
    isCalledByNativeCode = false;
  }
}

/**
 * Lets Node's native TLS or HTTP/2 code consume a handle. Node runs ticks after each callback of that code, but not if
 * JavaScript is on the stack, as it always is here. So each frame arrives in an I/O callback of its own.
 */
export class NativeStream {
  readonly native = new JSStream();
  readonly #process = currentProcess()!;
  readonly #protocol: Protocol;
  /** Frames or parts of them, and finally the status that ends the stream. */
  readonly #unread: (Buffer | number)[] = [];
  #header: number[] = [];
  #missingBodyBytes = 0;
  #queuedReads = 0;
  #isReading = true;
  #isClosed = false;

  constructor(handle: StreamHandle, protocol: Protocol) {
    this.#protocol = protocol;
    const { close } = handle;
    handle.close = (callback) => {
      this.#isClosed = true;
      close.call(handle, callback);
    };
    handle.onread = (bytes) => {
      const count = streamBaseState[kReadBytesOrError]!;
      if (count > 0) this.receive(Buffer.from(bytes!, streamBaseState[kArrayBufferOffset], count));
      else if (count < 0) this.#unread.push(count);
      this.#queueReads();
    };
    const setReading = (isReading: boolean): number => {
      this.#isReading = isReading;
      this.#queueReads();
      return isReading && !this.#isClosed ? handle.readStart() : handle.readStop();
    };
    Object.assign(this.native, {
      isClosing: () => this.#isClosed,
      // Receives what arrives after the protocol has let go of the stream.
      onread: () => undefined,
      onreadstart: () => setReading(true),
      onreadstop: () => setReading(false),
      onwrite: (request: Request, chunks: Buffer[]) => this.#write(request, Buffer.concat(chunks)),
      onshutdown: (request: Request) => {
        const oncomplete = (status: number) => callNativeCode(() => this.native.finishShutdown(request, status));
        return handle.shutdown(Object.assign(new streams.ShutdownWrap(), { oncomplete }));
      },
    });
  }

  receive(bytes: Buffer): void {
    for (let start = 0, at = 0; at < bytes.length; start = at) {
      const { headerBytes, bodyBytes } = this.#protocol;
      while (this.#missingBodyBytes === 0 && this.#header.length < headerBytes && at < bytes.length)
        this.#header.push(bytes[at++]!);
      if (this.#header.length === headerBytes) this.#missingBodyBytes = bodyBytes(Buffer.from(this.#header.splice(0)));
      const count = Math.min(this.#missingBodyBytes, bytes.length - at);
      this.#missingBodyBytes -= count;
      at += count;
      this.#unread.push(bytes.subarray(start, at));
    }
    this.#queueReads();
  }

  #queueReads(): void {
    for (; this.#isReading && this.#queuedReads < this.#unread.length; this.#queuedReads++)
      this.#process.loop.io(this.#read);
  }

  readonly #read = (): void => {
    this.#queuedReads--;
    if (!this.#isReading || this.#isClosed) return;
    const next = this.#unread.shift()!;
    callNativeCode(() => (typeof next === 'number' ? this.#protocol.end(next) : this.native.readBuffer(next)));
  };

  #write(request: Request, bytes: Buffer): WriteResult {
    if (this.#isClosed || !this.#process.isAlive) return uv.UV_EPIPE;
    const oncomplete = (status: number) => callNativeCode(() => this.native.finishWrite(request, status));
    const status = this.#protocol.write(Object.assign(new streams.WriteWrap(), { oncomplete, bytes }), bytes);
    if (status !== 0 || streamBaseState[kLastWriteWasAsync] === 1) return status;
    if (this.#protocol.defersCompletion) this.#process.loop.immediate(() => oncomplete(0));
    else process.nextTick(oncomplete, 0);
    return 0;
  }
}

/** Reports the end of a stream to the `net.Socket` that has set `onread`. */
export function reportEnd(handle: StreamHandle, status: number, onread = handle.onread): void {
  streamBaseState[kReadBytesOrError] = status;
  onread!.call(handle);
}

import { readSync } from 'node:fs';
import type net from 'node:net';

/** Backpressure: reading from a connection pauses while its queue is larger than this. */
const maxQueueBytes = 256 * 1024;

/** A connection's view of the link that carries one of its directions. */
export interface LinkView {
  isCut(): boolean;
  /** Whether a disconnect of one end must be hidden from the other. */
  hidesDisconnects(): boolean;
  /** `oppositeMs` is when the bytes queued in the connection's other direction will have been delivered. */
  dueMs(bytes: number, nowMs: number, oppositeMs: number): number;
  forwarded(bytes: number): void;
}

/** One direction of a proxied connection: it queues the bytes until its link delivers them. */
export class Pipe {
  readonly link: LinkView;
  readonly #from: net.Socket;
  readonly #to: net.Socket;
  readonly #opposite: Pipe | undefined;
  readonly #queue: { readonly bytes: Buffer; dueMs: number }[] = [];
  #queuedBytes = 0;
  #timer: NodeJS.Timeout | undefined;
  #fromEnded = false;
  /** Passes on the reset of `from`, which follows the queued bytes. */
  #reset: (() => void) | undefined;
  #toBlocked = false;

  /** `accepts` is called for each chunk, which is dropped if it returns false. */
  constructor(from: net.Socket, to: net.Socket, link: LinkView, accepts: () => boolean, opposite?: Pipe) {
    this.#opposite = opposite;
    this.#from = from;
    this.#to = to;
    this.link = link;
    from.on('data', (bytes) => {
      if (accepts()) this.#arrive(bytes as Buffer);
    });
    from.on('end', () => {
      const error = pendingErrorOf(from);
      if (error !== undefined) return void from.destroy(error);
      this.#fromEnded = true;
      this.#pump();
    });
    // The socket first writes what it has buffered.
    to.once('connect', () => setImmediate(() => this.#pump()));
    to.on('drain', () => {
      this.#toBlocked = false;
      this.#pump();
    });
  }

  get bufferedBytes(): number {
    return this.#queuedBytes + this.#from.readableLength;
  }

  cutChanged(): void {
    if (this.link.isCut()) {
      this.stop();
      this.#from.pause();
    } else {
      this.#pump();
    }
  }

  /** `from` has failed. Calls `reset` once the bytes before that are delivered, and the link lets it through. */
  fail(reset: () => void): void {
    this.#reset = reset;
    this.#pump();
  }

  flush(): void {
    for (const chunk of this.#queue) chunk.dueMs = 0;
    this.#pump();
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  #arrive(bytes: Buffer): void {
    // Only the head of the queue is examined, so a chunk that is due earlier still waits for those ahead of it.
    const opposite = this.#opposite === undefined ? [] : this.#opposite.#queue;
    const dueMs = this.link.dueMs(bytes.length, performance.now(), opposite.at(-1)?.dueMs ?? 0);
    this.#queue.push({ bytes, dueMs });
    this.#queuedBytes += bytes.length;
    this.#pump();
  }

  /** Forwards what is due, then waits for the next. */
  #pump(): void {
    clearTimeout(this.#timer);
    if (this.#to.destroyed) this.#reset?.();
    if (this.#to.destroyed || this.link.isCut()) return;
    const nowMs = performance.now();
    // Its timer may fire later than this one, although its bytes are due first.
    if (this.#opposite !== undefined && this.#opposite.#queue.length > 0) this.#opposite.#pump();
    for (let head = this.#queue[0]; head !== undefined && !this.#toBlocked; head = this.#queue[0]) {
      if (head.dueMs > nowMs) {
        this.#timer = setTimeout(() => this.#pump(), Math.ceil(head.dueMs - nowMs));
        break;
      }
      this.#queue.shift();
      this.#queuedBytes -= head.bytes.length;
      this.link.forwarded(head.bytes.length);
      this.#toBlocked = !this.#to.write(head.bytes);
    }
    // A reset does not wait for a receiver that has stopped reading.
    const mayReset = !this.#to.connecting && (this.#queue.length === 0 || this.#to.writableLength > 0);
    if (!this.link.hidesDisconnects()) {
      if (this.#fromEnded && this.#queue.length === 0) this.#to.end();
      if (mayReset) this.#reset?.();
    }
    if (this.#queuedBytes > maxQueueBytes) this.#from.pause();
    else if (!this.#fromEnded) this.#from.resume();
  }
}

/** libuv reports a clean end if a reset arrives together with data. The kernel then still has the error. */
function pendingErrorOf(socket: net.Socket): Error | undefined {
  const { fd = -1 } = (socket as { _handle?: { fd?: number } | null })._handle ?? {};
  try {
    if (fd >= 0) readSync(fd, Buffer.alloc(1));
    return undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ECONNRESET' ? (error as Error) : undefined;
  }
}

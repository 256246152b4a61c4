/**
 * One direction between two nodes: a TCP proxy that `from` dials instead of `to`. It models the effects of a bad
 * network on a byte stream:
 *
 * - cut: nothing is read or forwarded, open connections stay open and new ones hang. After the heal, the buffered bytes
 *   are delivered: late messages are legal, and expose bugs;
 * - delay and jitter: bytes are delayed but stay in order;
 * - loss: a chunk waits for its retransmission and blocks everything behind it, as in TCP;
 * - bandwidth: shared by all connections of the link.
 *
 * If nodes send only on connections that they opened, the reverse direction carries only probe replies. These are not
 * shaped, but never overtake the request, as a server's greeting otherwise would. If nodes use a connection in both
 * directions (`admit`), the reverse traffic belongs to the opposite link and is subject to its faults.
 */
import net from 'node:net';
import { type LinkQuality, retransmissionMs } from '../../nemesis/cluster.ts';
import type { Address } from '../client/http-transport.ts';
import { ConnectionDisruptor } from './connection-disruptor.ts';

const maxConsecutiveLosses = 5;
/** Backpressure: reading from a connection pauses while its queue is larger than this. */
const maxQueueBytes = 256 * 1024;
/** Servers may send preliminary messages. This leaves time for the actual reply before disconnecting. */
const disconnectDelayMs = 100;

interface LinkCounters {
  readonly connections: number;
  readonly forwardedBytes: number;
  /** Bytes currently buffered in the proxy, excluding kernel buffers. */
  readonly bufferedBytes: number;
}

/** A connection's view of the link that carries one of its directions. */
interface LinkView {
  isCut(): boolean;
  /** Whether a disconnect of one end must be hidden from the other. */
  hidesDisconnects(): boolean;
  /** `oppositeMs` is when the bytes queued in the connection's other direction will have been delivered. */
  dueMs(bytes: number, nowMs: number, oppositeMs: number): number;
  forwarded(bytes: number): void;
}

/** Observes the bytes of one connection as they reach the proxy, before any fault. Must not throw. */
export type Tap = (side: 'client' | 'server', chunk: Buffer) => void;

/** Opens the far side of the connection from `near`. */
export type Dial = (near: net.Socket, options: Address & net.SocketConstructorOpts) => net.Socket;

const dialPlainly: Dial = (_, options) => net.connect({ ...options, noDelay: true });

export class LinkProxy {
  readonly disruptor: ConnectionDisruptor;
  /** Called for each connection other than a probe. */
  createTap: (() => Tap) | undefined;
  /** Likewise. */
  dial = dialPlainly;
  readonly #server: net.Server;
  readonly #flows = new Set<Flow>();
  readonly #random: () => number;
  readonly #forward: LinkView;
  /** Carries probe replies on connections that are otherwise used in one direction. */
  readonly #replies: LinkView;
  /** The open connections that are not probes. */
  readonly #admitted = new Set<Flow>();
  #pastActivity = 0;
  #connections = 0;
  #forwardedBytes = 0;
  #target: Address | undefined;
  #relayTarget: Route['target'] | undefined;
  #cut = false;
  #quality: LinkQuality = {};
  #freeAtMs = 0;

  private constructor(server: net.Server, random: () => number) {
    this.#server = server;
    this.#random = random;
    this.disruptor = new ConnectionDisruptor(random);
    const isCut = (): boolean => this.#cut;
    this.#forward = {
      isCut,
      hidesDisconnects: isCut,
      dueMs: (bytes, nowMs) => this.#dueMs(bytes, nowMs),
      forwarded: (bytes) => {
        this.#forwardedBytes += bytes;
      },
    };
    this.#replies = {
      isCut: () => false,
      hidesDisconnects: isCut,
      dueMs: (_, nowMs, oppositeMs) => Math.max(nowMs, oppositeMs),
      forwarded: () => undefined,
    };
    server.on('connection', (socket) => {
      if (this.#relayTarget === undefined) this.#carry(socket, this.#replies, [this], () => this.#target);
      else this.admit(socket, this, this.#relayTarget);
    });
  }

  /** Listens on an ephemeral port, so that runs never clash. */
  static async open(host: string, random: () => number): Promise<LinkProxy> {
    const server = net.createServer({ allowHalfOpen: true, pauseOnConnect: true, noDelay: true });
    const proxy = new LinkProxy(server, random);
    await listenOnFreePort(server, host);
    return proxy;
  }

  get port(): number {
    return (this.#server.address() as net.AddressInfo).port;
  }

  get counters(): LinkCounters {
    const bufferedBytes = [...this.#flows].reduce((sum, flow) => sum + flow.bufferedBytesOn(this.#forward), 0);
    return { connections: this.#connections, forwardedBytes: this.#forwardedBytes, bufferedBytes };
  }

  /** Rises with each connection other than a probe, and each byte that either of its ends sends, also into a cut. */
  get activity(): number {
    return [...this.#admitted].reduce((sum, flow) => sum + 1 + flow.bytesRead, this.#pastActivity);
  }

  /** Sets the destination of new connections. Undefined while `to` is down: they are refused, as a dead node would. */
  setTarget(target: Address | undefined): void {
    this.#target = target;
  }

  /**
   * Takes over a paused connection from `from` to a port of `to`. Traffic in the other direction goes through
   * `reverse`.
   */
  admit(socket: net.Socket, reverse: LinkProxy, target: Route['target']): void {
    this.#carry(socket, reverse.#forward, [this, reverse], target, this.disruptor, this.createTap?.(), this.dial);
  }

  /** Admits the connections to this proxy's own port, and carries both of their directions. */
  relayTo(target: Route['target']): void {
    this.#relayTarget = target;
  }

  cut(on: boolean): void {
    if (this.#cut === on) return;
    this.#cut = on;
    for (const flow of this.#flows) flow.cutChanged();
  }

  /** Queued bytes keep their delivery time, unless shaping is removed: then they are flushed immediately. */
  shape(quality: LinkQuality): void {
    this.#quality = quality;
    this.#freeAtMs = 0;
    if (Object.keys(quality).length > 0) return;
    for (const flow of this.#flows) flow.flush(this.#forward);
  }

  /** Drops the next reply. `break` then closes its connection; `die` closes all connections and refuses new ones. */
  loseNextReply(loss: 'break' | 'die' | 'silence'): void {
    this.disruptor.dropNextReply(() => {
      if (loss === 'silence') return;
      // The server itself may close the connection before the delay has passed.
      if (loss === 'die') this.#server.close();
      setTimeout(() => {
        for (const flow of this.#flows) if (loss === 'die' || flow.isHanging) flow.end();
      }, disconnectDelayMs);
    });
  }

  async close(): Promise<void> {
    this.disruptor.stop('reset');
    for (const flow of this.#flows) flow.end();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  #carry(
    socket: net.Socket,
    reverse: LinkView,
    links: readonly LinkProxy[],
    target: Route['target'],
    disruptor?: ConnectionDisruptor,
    tap?: Tap,
    dial = dialPlainly,
  ): void {
    this.#connections++;
    const flow: Flow = new Flow(socket, {
      forward: this.#forward,
      reverse,
      target,
      tap,
      dial,
      onReply: () => disruptor?.onReply(),
      ended: () => {
        if (this.#admitted.delete(flow)) this.#pastActivity += 1 + flow.bytesRead;
        disruptor?.connections.delete(flow);
        for (const link of links) link.#flows.delete(flow);
      },
    });
    for (const link of links) link.#flows.add(flow);
    if (reverse !== this.#replies) this.#admitted.add(flow);
    disruptor?.connections.add(flow);
    flow.connect();
  }

  /** The delivery time of bytes that arrive now, before accounting for the bytes queued ahead of them. */
  #dueMs(bytes: number, nowMs: number): number {
    const { delayMs = 0, jitterMs = 0, loss = 0, bytesPerSecond } = this.#quality;
    let dueMs = nowMs;
    if (bytesPerSecond !== undefined) {
      this.#freeAtMs = Math.max(this.#freeAtMs, nowMs) + (1000 * bytes) / bytesPerSecond;
      dueMs = this.#freeAtMs;
    }
    dueMs += delayMs + jitterMs * this.#random();
    for (let lost = 0; lost < maxConsecutiveLosses && this.#random() < loss; lost++) dueMs += retransmissionMs;
    return dueMs;
  }
}

export const listenOnFreePort = (server: net.Server, host: string): Promise<void> =>
  new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(0, host, resolve);
  });

interface Route {
  readonly forward: LinkView;
  readonly reverse: LinkView;
  readonly tap: Tap | undefined;
  readonly dial: Dial;
  target(): Address | undefined;
  onReply: ConnectionDisruptor['onReply'];
  ended(): void;
}

/** One connection between two nodes. */
class Flow {
  readonly #near: net.Socket;
  readonly #route: Route;
  #far: net.Socket | undefined;
  #pipes: readonly Pipe[] = [];
  /** One end has disconnected, and the other must not notice until this link is healed. */
  #hiddenBy: LinkView | undefined;
  #closed = false;
  /** The near end has sent bytes since the far end last did, so the far end's next bytes start a reply. */
  #isReplyDue = false;
  isHanging = false;

  constructor(near: net.Socket, route: Route) {
    this.#near = near;
    this.#route = route;
    near.pause();
    this.#watch(near, route.forward);
  }

  get bytesRead(): number {
    return this.#near.bytesRead + (this.#far?.bytesRead ?? 0);
  }

  bufferedBytesOn(link: LinkView): number {
    const waiting = this.#far === undefined && link === this.#route.forward ? this.#near.readableLength : 0;
    return this.#pipes.reduce((sum, pipe) => sum + (pipe.link === link ? pipe.bufferedBytes : 0), waiting);
  }

  /** A connection that arrives during a cut hangs until the heal. */
  connect(): void {
    const { forward, reverse, target, tap, dial } = this.#route;
    if (this.#closed || this.#far !== undefined || forward.isCut()) return;
    const address = target();
    if (address === undefined) {
      this.end();
      return;
    }
    const far = dial(this.#near, { ...address, allowHalfOpen: true });
    this.#far = far;
    this.#watch(far, reverse);
    if (tap !== undefined) {
      this.#near.on('data', (chunk: Buffer) => tap('client', chunk));
      far.on('data', (chunk: Buffer) => tap('server', chunk));
    }
    const outbound = new Pipe(this.#near, far, forward, () => {
      this.#isReplyDue = true;
      return true;
    });
    this.#pipes = [outbound, new Pipe(far, this.#near, reverse, () => this.#deliversReply(), outbound)];
    this.#near.resume();
  }

  cutChanged(): void {
    if (this.#hiddenBy !== undefined && !this.#hiddenBy.hidesDisconnects()) this.end();
    else if (this.#far === undefined) this.connect();
    else for (const pipe of this.#pipes) pipe.cutChanged();
  }

  flush(link: LinkView): void {
    for (const pipe of this.#pipes) if (pipe.link === link) pipe.flush();
  }

  /** Ends the connection with a TCP reset to both ends. */
  reset(): void {
    // libuv cannot reset a socket that is still connecting or is shutting down.
    for (const socket of [this.#near, this.#far])
      if (socket !== undefined && !socket.destroyed && !socket.connecting && !socket.writableEnded)
        socket.resetAndDestroy();
    this.end();
  }

  #deliversReply(): boolean {
    if (this.isHanging) return false;
    const outcome = this.#isReplyDue ? this.#route.onReply() : undefined;
    this.#isReplyDue = false;
    if (outcome === 'reset') this.reset();
    this.isHanging = outcome === 'hang';
    return outcome === undefined;
  }

  end(): void {
    if (this.#closed) return;
    this.#closed = true;
    for (const pipe of this.#pipes) pipe.stop();
    this.#near.destroy();
    this.#far?.destroy();
    this.#route.ended();
  }

  /**
   * A socket error closes the other socket as soon as the link lets the reset through. After a clean close, data may
   * still be in flight, so the pipes finish the connection.
   */
  #watch(socket: net.Socket, link: LinkView): void {
    const gone = (): void => {
      if (link.hidesDisconnects()) this.#hiddenBy ??= link;
      else this.end();
    };
    socket.on('error', gone);
    socket.on('close', () => {
      const other = socket === this.#near ? this.#far : this.#near;
      if (socket.errored !== null || other === undefined || other.destroyed) gone();
    });
  }
}

/** One direction of a connection. */
class Pipe {
  readonly link: LinkView;
  readonly #from: net.Socket;
  readonly #to: net.Socket;
  readonly #opposite: Pipe | undefined;
  readonly #queue: { readonly bytes: Buffer; dueMs: number }[] = [];
  #queuedBytes = 0;
  #timer: NodeJS.Timeout | undefined;
  #fromEnded = false;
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
      this.#fromEnded = true;
      this.#pump();
    });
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
    if (this.#to.destroyed || this.link.isCut()) return;
    const nowMs = performance.now();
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
    if (this.#fromEnded && this.#queue.length === 0 && !this.link.hidesDisconnects()) this.#to.end();
    if (this.#queuedBytes > maxQueueBytes) this.#from.pause();
    else if (!this.#fromEnded) this.#from.resume();
  }
}

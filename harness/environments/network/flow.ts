import type net from 'node:net';
import type { Address } from '../../client/http-transport.ts';
import type { ConnectionDisruptor } from './connection-disruptor.ts';
import { type LinkView, Pipe } from './pipe.ts';

/** Observes the bytes of one connection as they reach the proxy, before any fault. Must not throw. */
export type Tap = (side: 'client' | 'server', chunk: Buffer) => void;

/** Opens the far side of the connection from `near`. */
export type Dial = (near: net.Socket, options: Address & net.SocketConstructorOpts) => net.Socket;

export interface Route {
  readonly forward: LinkView;
  readonly reverse: LinkView;
  readonly tap: Tap | undefined;
  readonly dial: Dial;
  target(): Address | undefined;
  onReply: ConnectionDisruptor['onReply'];
  ended(): void;
}

/** One connection between two nodes, through a `LinkProxy`. */
export class Flow {
  readonly #near: net.Socket;
  readonly #route: Route;
  #far: net.Socket | undefined;
  #pipes: readonly Pipe[] = [];
  #closed = false;
  /** The near end has sent bytes since the far end last did, so the far end's next bytes start a reply. */
  #isReplyDue = false;
  isHanging = false;

  constructor(near: net.Socket, route: Route) {
    this.#near = near;
    this.#route = route;
    near.pause();
    this.#watch(near);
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
      this.reset();
      return;
    }
    const far = dial(this.#near, { ...address, allowHalfOpen: true });
    this.#far = far;
    this.#watch(far);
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
    if (this.#far === undefined) this.connect();
    else for (const pipe of this.#pipes) pipe.cutChanged();
  }

  flush(link: LinkView): void {
    for (const pipe of this.#pipes) if (pipe.link === link) pipe.flush();
  }

  /** Ends the connection with a TCP reset to both ends. */
  reset(): void {
    for (const socket of [this.#near, this.#far])
      if (socket !== undefined && canReset(socket)) socket.resetAndDestroy();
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

  /** After a clean close, data may still be in flight, so the pipes finish the connection. */
  #watch(socket: net.Socket): void {
    socket.on('error', () => {
      const pipe = this.#pipes[socket === this.#near ? 0 : 1];
      pipe?.fail(() => this.reset());
    });
    socket.on('close', () => {
      const other = socket === this.#near ? this.#far : this.#near;
      if (other === undefined || other.destroyed) this.end();
    });
  }
}

/** libuv cannot reset a socket that is still connecting or is shutting down. */
const canReset = ({ destroyed, connecting, writableEnded, writableFinished }: net.Socket): boolean =>
  !destroyed && !connecting && writableEnded === writableFinished;

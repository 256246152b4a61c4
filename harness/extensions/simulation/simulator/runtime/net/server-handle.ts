import type { AddressInfo } from 'node:net';
import { addressInfo, type Port } from './addresses.ts';
import { uv } from './bindings.ts';
import { Endpoint } from './endpoint.ts';
import type { Host } from './host.ts';
import { SocketHandle } from './socket-handle.ts';

/** Replaces libuv's handle under a real `net.Server`. */
export class ServerHandle {
  readonly host: Host;
  readonly address: string;
  readonly port: Port;
  /** Also accepts IPv4 connections on `::`. */
  readonly isDualStack: boolean;
  /** Absent for a Unix socket, which is how Node recognizes one. */
  readonly getsockname: ((out: Partial<AddressInfo>) => number) | undefined;
  /** Set by Node. */
  onconnection: ((status: number, handle: SocketHandle) => void) | undefined;
  readonly #inContext: (callback: () => void) => void;
  /** Connections that the kernel has established and the program has not accepted. */
  readonly #backlog: Endpoint[] = [];
  #isListening = false;
  #isReferenced = true;

  constructor(host: Host, address: string, port: Port, isIpv6Only: boolean) {
    this.host = host;
    this.address = address;
    const bound = port === 0 ? host.network.ports.ephemeral() : port;
    this.port = bound;
    this.isDualStack = address === '::' && !isIpv6Only;
    this.#inContext = host.process.captureContext();
    if (typeof bound === 'string') return;
    this.getsockname = (out) => {
      Object.assign(out, addressInfo(address, bound));
      return 0;
    };
  }

  listen(): number {
    if (!this.host.process.isAlive) return 0;
    if (!this.host.network.ports.add(this)) return uv.UV_EADDRINUSE;
    this.host.open.add(this);
    this.#set(true, this.#isReferenced);
    return 0;
  }

  /** The kernel's part, which also happens while the process is paused. */
  establish(dialer: Endpoint): void {
    const endpoint = new Endpoint(this.host);
    const seen = (info: AddressInfo | undefined): AddressInfo | undefined =>
      this.isDualStack && info?.family === 'IPv4' ? addressInfo(`::ffff:${info.address}`, info.port) : info;
    endpoint.local = seen(dialer.remote);
    endpoint.remote = seen(dialer.local);
    endpoint.accept(dialer);
    this.#backlog.push(endpoint);
    this.host.process.loop.io(this.#accept);
  }

  close(): void {
    this.release();
  }

  release(): void {
    this.host.network.ports.delete(this);
    this.host.open.delete(this);
    this.#set(false, this.#isReferenced);
    for (const endpoint of this.#backlog.splice(0)) endpoint.release(true);
  }

  ref(): void {
    this.#set(this.#isListening, true);
  }

  unref(): void {
    this.#set(this.#isListening, false);
  }

  /** A Unix socket has no file, so its mode has no effect. */
  fchmod(): number {
    return 0;
  }

  readonly #accept = (): void => {
    const endpoint = this.#backlog.shift();
    if (endpoint === undefined) return;
    // As in Node, the socket does not inherit the server's asynchronous context.
    const handle = new SocketHandle(endpoint, typeof this.port === 'string');
    this.#inContext(() => this.onconnection!(0, handle));
  };

  #set(isListening: boolean, isReferenced: boolean): void {
    const { loop } = this.host.process;
    if (this.#isListening && this.#isReferenced) loop.unref();
    if (isListening && isReferenced) loop.ref();
    this.#isListening = isListening;
    this.#isReferenced = isReferenced;
  }
}

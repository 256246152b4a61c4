import net from 'node:net';
import type { Address } from '../client/http-transport.ts';
import { LinkProxy, listenOnFreePort } from './link-proxy.ts';

const serverOptions = { allowHalfOpen: true, pauseOnConnect: true, noDelay: true };

export interface Links {
  readonly forward: LinkProxy;
  readonly reverse: LinkProxy;
}

/** Finds the links between the connecting process and the node: null if there are none, undefined if unknown. */
export type LinksOf = (caller: net.Socket) => Links | null | undefined | Promise<Links | null | undefined>;

/** Carries the connections of one node to `target`. Resolves to a loopback port of the target's IP version. */
export const openRelay = (links: Links, target: Address): Promise<number> =>
  listenFor(links, net.isIPv6(target.host) ? '::1' : '127.0.0.1', () => target);

async function listenFor(
  { forward, reverse }: Links,
  host: string,
  target: () => Address | undefined,
): Promise<number> {
  const server = net.createServer(serverOptions, (socket) => forward.admit(socket, reverse, target));
  await listenOnFreePort(server, host);
  return (server.address() as net.AddressInfo).port;
}

/**
 * The single address that all peers use for one port of a node. Routes each connection through the links between its
 * two ends. Connections from unrelated processes are never cut.
 */
export class Gate {
  readonly #server: net.Server;
  /** Carries connections whose owner is hidden, or disconnected before it was identified. */
  readonly #unidentified: LinkProxy;
  /** Carries the connections that no link affects. */
  readonly #open: LinkProxy;
  #target: Address | undefined;

  private constructor(server: net.Server, open: LinkProxy, unidentified: LinkProxy, linksOf: LinksOf) {
    this.#server = server;
    this.#open = open;
    this.#unidentified = unidentified;
    server.on('connection', async (socket) => {
      socket.on('error', () => undefined); // it may break before it is admitted
      const links = await linksOf(socket);
      if (socket.destroyed) return;
      const fallback = links === undefined ? unidentified : open;
      const { forward, reverse } = links ?? { forward: fallback, reverse: fallback };
      forward.admit(socket, reverse, () => this.#target);
    });
  }

  static async open(host: string, linksOf: LinksOf): Promise<Gate> {
    const server = net.createServer(serverOptions);
    const openProxy = (): Promise<LinkProxy> => LinkProxy.open(host, () => 0);
    const gate = new Gate(server, await openProxy(), await openProxy(), linksOf);
    await listenOnFreePort(server, host);
    return gate;
  }

  get port(): number {
    return (this.#server.address() as net.AddressInfo).port;
  }

  /** Resolves to another port of this gate, for a caller that is already known. */
  openRelay(links: Links | null): Promise<number> {
    const { address } = this.#server.address() as net.AddressInfo;
    return listenFor(links ?? { forward: this.#open, reverse: this.#open }, address, () => this.#target);
  }

  /** Sets the destination of new connections. While it is undefined, they are refused. */
  setTarget(target: Address | undefined): void {
    this.#target = target;
  }

  /** Set while any link of the node is cut: unidentified connections stall, since they may belong to that link. */
  cut(on: boolean): void {
    this.#unidentified.cut(on);
  }
}

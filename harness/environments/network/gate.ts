import net from 'node:net';
import type { Address } from '../../client/http-transport.ts';
import { LinkProxy } from './link-proxy.ts';
import { listenOnFreePort, proxyServerOptions, SwitchedListener } from './switched-listener.ts';

export interface Links {
  readonly forward: LinkProxy;
  readonly reverse: LinkProxy;
}

/** Finds the links between the connecting process and the node: null if there are none, undefined if unknown. */
export type LinksOf = (caller: net.Socket) => Links | null | undefined | Promise<Links | null | undefined>;

/** Carries the connections of one node to `target`. Resolves to a loopback port of the target's IP version. */
export async function openRelay({ forward, reverse }: Links, target: Address): Promise<number> {
  const server = net.createServer(proxyServerOptions, (socket) => forward.admit(socket, reverse, () => target));
  await listenOnFreePort(server, net.isIPv6(target.host) ? '::1' : '127.0.0.1');
  return (server.address() as net.AddressInfo).port;
}

/**
 * The single address that all peers use for one port of a node. Routes each connection through the links between its
 * two ends. Connections from unrelated processes are never cut.
 */
export class Gate {
  readonly #listener: SwitchedListener;
  readonly #relays: SwitchedListener[] = [];
  /** Carries connections whose owner is hidden, or disconnected before it was identified. */
  readonly #unidentified: LinkProxy;
  /** Carries the connections that no link affects. */
  readonly #open: LinkProxy;
  #target: Address | undefined;
  #isCut = false;

  private constructor(listener: SwitchedListener, open: LinkProxy, unidentified: LinkProxy, linksOf: LinksOf) {
    this.#listener = listener;
    this.#open = open;
    this.#unidentified = unidentified;
    listener.onConnection = async (socket) => {
      socket.on('error', () => undefined); // it may break before it is admitted
      const links = await linksOf(socket);
      if (socket.destroyed) return;
      const fallback = links === undefined ? unidentified : open;
      const { forward, reverse } = links ?? { forward: fallback, reverse: fallback };
      forward.admit(socket, reverse, () => this.#target);
    };
    this.#updateListeners();
  }

  static async open(host: string, linksOf: LinksOf): Promise<Gate> {
    const openProxy = (): Promise<LinkProxy> => LinkProxy.open(host, () => 0);
    return new Gate(await SwitchedListener.open(host), await openProxy(), await openProxy(), linksOf);
  }

  get port(): number {
    return this.#listener.port;
  }

  /** Resolves to another port of this gate, for a caller that is already known. */
  async openRelay(links: Links | null): Promise<number> {
    const { forward, reverse } = links ?? { forward: this.#open, reverse: this.#open };
    const relay = await SwitchedListener.open(this.#listener.host);
    relay.onConnection = (socket) => forward.admit(socket, reverse, () => this.#target);
    this.#relays.push(relay);
    this.#updateListeners();
    return relay.port;
  }

  /** Sets the destination of new connections. While it is undefined, they are refused. */
  setTarget(target: Address | undefined): void {
    this.#target = target;
    this.#updateListeners();
  }

  /** Set while any link of the node is cut: unidentified connections stall, since they may belong to that link. */
  cut(on: boolean): void {
    this.#unidentified.cut(on);
    this.#isCut = on;
    this.#updateListeners();
  }

  /** No refusal gets through a cut, and the caller is known only once its connection is accepted. */
  #updateListeners(): void {
    for (const listener of [this.#listener, ...this.#relays])
      listener.setListening(this.#isCut || this.#target !== undefined);
  }
}

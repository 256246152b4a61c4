/** A proxy between an application and its databases and mocks, whose listener decides when each statement runs. */
import net from 'node:net';
import type { Duplex } from 'node:stream';
import type { Link } from '../../../../../nemesis/cluster.ts';
import type { Upstream } from '../../../../../system-under-test/contract/topology.ts';
import { linkName } from '../../../../environments/network/link-capabilities.ts';
import { servers } from '../../../../environments/services/catalogue.ts';
import { defined } from '../../../../support/defined.ts';
import type { Protocol, ProxyListener } from '../statements/exchange.ts';
import { Relay } from './relay.ts';

export { protocolOf } from './protocols.ts';

/** Some drivers fall back from TLS on a new connection. */
const fallbackMs = 500;
const requiresTls = "the client requires TLS. Set sslmode=disable or sslmode=prefer, or remove the driver's ssl option";

export class StatementProxy {
  readonly #listener: ProxyListener;
  readonly #relays = new Set<Relay>();
  readonly #links = new Map<string, Link>();
  readonly #linksWithLogin = new Set<string>();
  #isClosed = false;

  constructor(listener: ProxyListener) {
    this.#listener = listener;
  }

  accept(route: Link, protocol: Protocol, client: Duplex, { host, port, login }: Upstream): void {
    const link = this.#links.get(linkName(route)) ?? route;
    this.#links.set(linkName(link), link);
    const listener = this.#listener;
    const server =
      login === undefined || protocol === 'http'
        ? net.connect({ host, port, noDelay: true })
        : defined(
            servers[protocol].connectWithLogin?.(client, { host, port }, login),
            'only a server that supports it has a proxy login',
          );
    const sockets = { client, server };
    const relay: Relay = new Relay(link, protocol, sockets, {
      onExchange: (exchange) => listener.onExchange(exchange),
      onReply: (exchange) => listener.onReply(exchange),
      onUnreadable: (connection, why) => listener.onUnreadable(connection, why),
      onChange: () => this.#onChange(relay),
    });
    this.#relays.add(relay);
    listener.onChange(relay);
    if (this.#isClosed || client.destroyed) relay.close();
  }

  close(): void {
    this.#isClosed = true;
    for (const relay of this.#relays) relay.close();
  }

  #onChange(relay: Relay): void {
    const name = linkName(relay.link);
    if (relay.sessionId !== undefined) this.#linksWithLogin.add(name);
    if (relay.isClosed) this.#relays.delete(relay);
    if (relay.isClosed && relay.insistsOnTls)
      setTimeout(() => {
        const isRetrying = [...this.#relays].some(({ link }) => linkName(link) === name);
        if (!isRetrying && !this.#linksWithLogin.has(name)) this.#listener.onUnreadable(relay, requiresTls);
      }, fallbackMs).unref();
    this.#listener.onChange(relay);
  }
}

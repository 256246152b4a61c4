/** On a shared loopback address, routes the ports that nodes have chosen themselves, and so keeps them off the switch. */
import { isWildcard } from '../socket-table.ts';
import type { HostListener } from './host-sockets.ts';
import { type HostLayout, hostsOf, isEphemeral } from './layout.ts';
import type { Namespace } from './namespace.ts';
import { type PortRoute, portRoutesScript } from './scripts.ts';

export class PortRoutes {
  readonly #layout: HostLayout;
  readonly #namespaceOf: (host: number) => Pick<Namespace, 'run'>;
  /** By host. A route outlives its listener, since that host's kernel then refuses the packets. */
  readonly #routes = new Map<number, Map<string, PortRoute>>();
  #applied: Promise<unknown> = Promise.resolve();

  constructor(layout: HostLayout, namespaceOf: (host: number) => Pick<Namespace, 'run'>) {
    this.#layout = layout;
    this.#namespaceOf = namespaceOf;
    for (const host of hostsOf(layout)) this.#routes.set(host, new Map());
  }

  /** Resolves once the kernel has the routes. Of several listeners at one address, a host prefers its own. */
  async update(listeners: readonly HostListener[]): Promise<void> {
    const { ports, subnet } = this.#layout;
    const chosen = listeners.filter(
      (one) =>
        !ports[one.owner - 1]?.includes(one.port) &&
        (isWildcard(one) || (one.host.startsWith('127.') && !one.host.startsWith(`${subnet}.`))),
    );
    const byAddress = Map.groupBy(chosen, (one) => `${one.protocol} ${addressOf(one)} ${one.port}`);
    const changes = Array.from(this.#routes, ([host, routes]) => {
      const added: PortRoute[] = [];
      const removed: PortRoute[] = [];
      for (const [key, alike] of byAddress) {
        const old = routes.get(key);
        const listener = [host, old?.to].flatMap((owner) => alike.filter((one) => one.owner === owner))[0] ?? alike[0];
        if (listener === undefined || listener.owner === old?.to) continue;
        const route = {
          protocol: listener.protocol,
          host: addressOf(listener),
          port: listener.port,
          to: listener.owner,
        };
        routes.set(key, route);
        added.push(route);
        if (old !== undefined) removed.push(old);
      }
      if (added.length === 0) return undefined;
      const reserved = [...new Set(Array.from(routes.values(), ({ port }) => port))].filter(isEphemeral);
      return this.#namespaceOf(host).run(portRoutesScript(host, { added, removed }, reserved));
    });
    if (changes.some((change) => change !== undefined)) this.#applied = Promise.all([this.#applied, ...changes]);
    await this.#applied;
  }
}

const addressOf = (listener: HostListener): string => (isWildcard(listener) ? '127.0.0.0/8' : listener.host);

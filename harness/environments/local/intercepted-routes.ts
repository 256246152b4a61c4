/** Implements `ClusterPlan.intercept`: listeners in the harness replace the supervisor's gates to services and mocks. */

import net from 'node:net';
import type { Link } from '../../../nemesis/cluster.ts';
import type { Upstream } from '../../../system-under-test/contract/topology.ts';
import type { ClusterPlan } from '../cluster/environment.ts';
import { routesToServices } from '../cluster/topology-links.ts';
import { linkName } from '../network/link-capabilities.ts';
import { listenOnFreePort } from '../network/switched-listener.ts';

export class InterceptedRoutes {
  readonly used = new Set<Link>();
  readonly #servers = new Map<string, net.Server>();
  readonly #sockets = new Set<net.Socket>();

  async open({ system, intercept }: ClusterPlan, host: string, upstreamOf: (link: Link) => Upstream): Promise<void> {
    if (intercept === undefined) return;
    for (const { link } of routesToServices(system.topology)) {
      const upstream = upstreamOf(link);
      const server = net.createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
        this.used.add(link);
        this.#sockets.add(socket.on('close', () => this.#sockets.delete(socket)));
        intercept(link, socket, upstream);
      });
      this.#servers.set(linkName(link), server);
      await listenOnFreePort(server, host);
    }
  }

  portOf(link: Link): number | undefined {
    return (this.#servers.get(linkName(link))?.address() as net.AddressInfo | undefined)?.port;
  }

  close(): void {
    for (const server of this.#servers.values()) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}

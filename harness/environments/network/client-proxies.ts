import { clientsEnd, type Link, type NodeName } from '../../../nemesis/cluster.ts';
import { stream } from '../../../nemesis/random.ts';
import type { Address } from '../../client/http-transport.ts';
import { LinkProxy } from './link-proxy.ts';
import { controlProxies, type ProxiedLink, type ProxyControl } from './proxy-control.ts';

const host = '127.0.0.1';

/** Proxies between the clients and the nodes. They add a hop, so only runs with connection faults open them. */
export class ClientProxies {
  readonly #directAddressOf: (node: NodeName) => Address | undefined;
  readonly #links: ProxiedLink[] = [];

  constructor(addressOf: (node: NodeName) => Address | undefined) {
    this.#directAddressOf = addressOf;
  }

  async open(nodes: readonly NodeName[], seed: number): Promise<void> {
    for (const node of nodes) {
      const proxy = await LinkProxy.open(host, stream(seed, `clients of ${node}`));
      proxy.relayTo(() => this.#directAddressOf(node));
      this.#links.push({ link: { from: clientsEnd, to: node }, proxy });
    }
  }

  /** Undefined while the node is down, so that a request to it still fails definitely. */
  readonly addressOf = (node: NodeName): Address | undefined => {
    const direct = this.#directAddressOf(node);
    const proxied = this.#links.find(({ link }) => link.to === node);
    return direct && proxied ? { ...direct, host, port: proxied.proxy.port } : direct;
  };

  get routes(): readonly Link[] {
    return this.#links.map(({ link }) => link);
  }

  readonly control: ProxyControl = async (request) => controlProxies(this.#links, request);

  async close(): Promise<void> {
    await Promise.all(this.#links.map(({ proxy }) => proxy.close()));
  }
}

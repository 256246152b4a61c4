import type { Address } from '../../../client/http-transport.ts';
import { ofNode } from '../../engine/inside/helper-group.ts';
import { acknowledgements, Chains, type PacketCount, prefix } from '../../network/chains.ts';

/** The firewall rules of a container that faultline owns. They end with it, so legacy tables are acceptable. */
export class Firewall {
  #chains = new Chains(4);
  /** Match the TCP packets that pass through a proxy. */
  #proxied: readonly string[] = [];

  /** @throws with the output of iptables if neither nftables nor the legacy tables are usable here. */
  async open(): Promise<void> {
    await this.#chains.replace('filter', [], true).catch(async (nftError: Error) => {
      this.#chains = new Chains(4, 'legacy');
      await this.#chains.replace('filter', [], true).catch((error: Error) => {
        throw new Error(`${nftError.message}; ${error.message}`);
      });
    });
  }

  /** Transparently redirects the node's outbound connections to each address through a local port. */
  redirect(routes: readonly { readonly to: Address; readonly through: number }[]): Promise<void> {
    const rules = routes.map(
      ({ to, through }) =>
        `-A ${prefix}OUTPUT -p tcp -d ${to.host} --dport ${to.port} ${ofNode} -j REDIRECT --to-ports ${through}`,
    );
    return this.#chains.replace('nat', rules);
  }

  /** Counts the node's packets to these addresses, apart from those of connections to the proxied ports. */
  countDirectPackets(addresses: readonly string[], proxiedPorts: readonly number[]): Promise<void> {
    this.#proxied = proxiedPorts.flatMap((port) => [`-p tcp --sport ${port}`, `-p tcp --dport ${port}`]);
    return this.#chains.count(addresses, ofNode, this.#proxied);
  }

  directPackets(): Promise<PacketCount[]> {
    return this.#chains.packetCounts();
  }

  /**
   * Replaces the set of addresses whose packets are dropped. Replies on outbound connections do not go to the peer port,
   * so with `port` one direction can be cut independently, provided that nodes send only on connections they opened.
   * From the addresses in `oneWay`, only the data that no proxy can stall is dropped.
   */
  dropFrom(addresses: readonly string[], port?: number, oneWay: readonly string[] = []): Promise<void> {
    const match = port === undefined ? '' : `-p tcp --dport ${port} `;
    const rules = addresses.map((address) => `-A ${prefix}INPUT -s ${address} ${match}-j DROP`);
    for (const address of oneWay) {
      const start = `-A ${prefix}INPUT -s ${address}`;
      const passed = [...this.#proxied, ...acknowledgements];
      rules.push(...passed.map((one) => `${start} ${one} -j RETURN`), `${start} -j DROP`);
    }
    return this.#chains.replace('filter', rules);
  }
}

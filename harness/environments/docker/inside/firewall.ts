import type { Address } from '../../../client/http-transport.ts';
import { Chains, prefix } from '../../network/chains.ts';

/** The firewall rules of a container that faultline owns. They end with it, so legacy tables are acceptable. */
export class Firewall {
  #chains = new Chains(4);

  /** @throws with the output of iptables if neither nftables nor the legacy tables are usable here. */
  async open(): Promise<void> {
    await this.#chains.replace('filter', [], true).catch(async (nftError: Error) => {
      this.#chains = new Chains(4, 'legacy');
      await this.#chains.replace('filter', [], true).catch((error: Error) => {
        throw new Error(`${nftError.message}; ${error.message}`);
      });
    });
  }

  /** Transparently redirects this user's outbound connections to each address through a local port. */
  redirect(uid: number, routes: readonly { readonly to: Address; readonly through: number }[]): Promise<void> {
    const rules = routes.map(
      ({ to, through }) =>
        `-A ${prefix}OUTPUT -p tcp -d ${to.host} --dport ${to.port} -m owner --uid-owner ${uid} -j REDIRECT --to-ports ${through}`,
    );
    return this.#chains.replace('nat', rules);
  }

  /**
   * Replaces the set of addresses whose packets are dropped. Replies on outbound connections do not go to the peer port,
   * so with `port` one direction can be cut independently, provided that nodes send only on connections they opened.
   */
  dropFrom(addresses: readonly string[], port?: number): Promise<void> {
    const match = port === undefined ? '' : `-p tcp --dport ${port} `;
    const rules = addresses.map((address) => `-A ${prefix}INPUT -s ${address} ${match}-j DROP`);
    return this.#chains.replace('filter', rules, true);
  }
}

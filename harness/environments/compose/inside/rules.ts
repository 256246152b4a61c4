/**
 * The firewall rules of faultline in a namespace that belongs to the user. They are always nftables rules, because a
 * legacy table could not be removed again.
 */

import { isIP } from 'node:net';
import { ofNode } from '../../engine/inside/helper-group.ts';
import { acknowledgements, type Family, Chains as FamilyChains, prefix } from '../../network/chains.ts';

export type { Family };

export interface AddressRules {
  readonly address: string;
  readonly isCutFrom: boolean;
  readonly isCutTo: boolean;
  /** Ports that the node may reach only through a proxy. Without `through`, connections are refused. */
  readonly ports: readonly { readonly port: number; readonly through: number | undefined }[];
}

/** A container's place in one of its networks. */
export interface Attachment {
  readonly address: string;
  readonly subnet: string;
  readonly gateway: string;
}

/** Redirects the connections of other containers. The host's come from the gateway or from outside the subnet. */
export const inboundRedirects = ({ address, subnet, gateway }: Attachment, port: number, to: number): string[] => [
  `-A ${prefix}PREROUTING -s ${gateway} -j RETURN`,
  `-A ${prefix}PREROUTING -s ${subnet} -d ${address} -p tcp --dport ${port} -j REDIRECT --to-ports ${to}`,
];

/** Removes the rules of this helper or of an earlier one. */
export const removeRules = (family: Family): Promise<void> => new Chains(family).remove();

export class Chains extends FamilyChains {
  /** Call it once, instead of `apply`. */
  addInbound(rules: readonly string[]): Promise<void> {
    return this.replace('nat', [`-N ${prefix}PREROUTING`, `-I PREROUTING -j ${prefix}PREROUTING`, ...rules]);
  }

  async apply(all: readonly AddressRules[]): Promise<void> {
    const own = all.filter(({ address }) => isIP(address) === this.family);
    await this.replace('nat', own.flatMap(redirects));
    await this.replace('filter', [...own.flatMap(drops), ...own.flatMap(rejections)]);
    await this.count(
      own.map(({ address }) => address),
      ofNode,
    );
  }
}

/**
 * Both ends drop, so that a cut holds while one of them restarts. The sender drops only TCP, because a dropped datagram
 * would fail its send with EPERM. A one-way cut passes the packets without data that the other direction depends on.
 */
function drops({ address, isCutFrom, isCutTo }: AddressRules): string[] {
  const discovery = ['solicitation', 'advertisement'].map((type) => `-p ipv6-icmp --icmpv6-type neighbour-${type}`);
  const passed = isCutFrom && isCutTo ? [] : [...acknowledgements, ...(isIP(address) === 6 ? discovery : [])];
  const cut = (start: string, dropped: string): string[] => [
    ...passed.map((match) => `${start} ${match} -j RETURN`),
    `${start} ${dropped}`,
  ];
  return [
    ...(isCutFrom ? cut(`-A ${prefix}INPUT -s ${address}`, '-j DROP') : []),
    ...(isCutTo ? cut(`-A ${prefix}OUTPUT -d ${address}`, '-p tcp -j DROP') : []),
  ];
}

const fromNode = (address: string, port: number): string =>
  `-A ${prefix}OUTPUT -d ${address} -p tcp --dport ${port} ${ofNode}`;

const redirects = ({ address, ports }: AddressRules): string[] =>
  ports.flatMap(({ port, through }) =>
    through ? [`${fromNode(address, port)} -j REDIRECT --to-ports ${through}`] : [],
  );

/** Redirected packets have another destination by now. This leaves connections that are older than the redirection. */
const rejections = ({ address, ports }: AddressRules): string[] =>
  ports.map(({ port }) => `${fromNode(address, port)} -m conntrack --ctdir ORIGINAL -j REJECT --reject-with tcp-reset`);

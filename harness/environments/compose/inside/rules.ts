/**
 * The firewall rules of faultline in a namespace that belongs to the user. They are always nftables rules, which work
 * beside legacy ones. iptables-legacy would need NET_RAW, and cannot delete a table that it has created.
 */
import { isIP } from 'node:net';
import { iptables, tableInput } from '../../docker/inside/firewall.ts';

export type Family = 4 | 6;

const prefix = 'FAULTLINE-';
/** An empty chain that marks a table as created by faultline, so that a later helper can also delete it. */
const marker = `${prefix}TABLE`;
const hooks = { filter: ['INPUT', 'OUTPUT'], nat: ['OUTPUT'] };
type Table = keyof typeof hooks;

/** Distinguishes the helper's connections from those of the node, which may have any uid. */
export const helperGid = 64917;
/** An IPv6 header and a TCP header with all options. Data segments without PSH are larger. */
const maxAckBytes = 100;

export interface AddressRules {
  readonly address: string;
  readonly isCutFrom: boolean;
  readonly isCutTo: boolean;
  /** Ports that the node may reach only through a proxy. Without `through`, connections are refused. */
  readonly ports: readonly { readonly port: number; readonly through: number | undefined }[];
}

const run = (family: Family, tool: 'save' | 'restore', args: readonly string[], input?: string): Promise<string> =>
  iptables(`${family === 4 ? 'iptables' : 'ip6tables'}-nft-${tool}`, args, input);

async function readTables(family: Family): Promise<Map<string, string[]>> {
  const sections = (await run(family, 'save', [])).matchAll(/^\*(\w+)\n(.*?)\nCOMMIT$/gms);
  return new Map([...sections].map(([, table, lines]) => [table!, lines!.split('\n')]));
}

/** Removes the rules of this helper or of an earlier one. */
export async function removeRules(family: Family): Promise<void> {
  for (const [table, lines] of await readTables(family)) {
    const chains = lines.filter((line) => line.startsWith(`:${prefix}`)).map((line) => line.slice(1).split(' ')[0]!);
    if (chains.length === 0) continue;
    const isOnlyOurs = lines.every((line) => line.includes(prefix) || /^:\w+ ACCEPT /.test(line));
    const removals = [
      ...lines.filter((line) => line.includes(` -j ${prefix}`)).map((line) => line.replace('-A', '-D')),
      ...chains.flatMap((chain) => [`-F ${chain}`, `-X ${chain}`]),
    ];
    // Without --noflush, empty input deletes the table.
    if (chains.includes(marker) && isOnlyOurs) await run(family, 'restore', [], tableInput(table, []));
    else await run(family, 'restore', ['--noflush'], tableInput(table, removals));
  }
}

/** The chains of one address family. A table is left alone until it needs a rule. */
export class Chains {
  readonly #family: Family;
  readonly #applied = new Map<Table, string>();

  constructor(family: Family) {
    this.#family = family;
  }

  async apply(all: readonly AddressRules[]): Promise<void> {
    const own = all.filter(({ address }) => isIP(address) === this.#family);
    await this.replace('nat', own.flatMap(redirects));
    await this.replace('filter', [...own.flatMap(drops), ...own.flatMap(rejections)]);
  }

  async replace(table: Table, rules: readonly string[], isForced = false): Promise<void> {
    if (!isForced && rules.join() === (this.#applied.get(table) ?? '')) return;
    const lines = hooks[table].map((hook) => `:${prefix}${hook} - [0:0]`); // declaring a chain flushes it
    if (!this.#applied.has(table)) {
      if (!(await readTables(this.#family)).has(table)) lines.push(`:${marker} - [0:0]`);
      lines.push(...hooks[table].map((hook) => `-I ${hook} -j ${prefix}${hook}`));
    }
    await run(this.#family, 'restore', ['--noflush'], tableInput(table, [...lines, ...rules]));
    this.#applied.set(table, rules.join());
  }
}

/**
 * Both ends drop, so that a cut holds while one of them restarts. The sender drops only TCP, because a dropped datagram
 * would fail its send with EPERM. A one-way cut passes the packets without data that the other direction depends on.
 */
function drops({ address, isCutFrom, isCutTo }: AddressRules): string[] {
  const acks = [
    `-p tcp --tcp-flags SYN,FIN,RST,PSH,ACK ACK -m length --length 0:${maxAckBytes}`,
    '-p tcp --tcp-flags SYN,ACK SYN,ACK',
  ];
  const discovery = ['solicitation', 'advertisement'].map((type) => `-p ipv6-icmp --icmpv6-type neighbour-${type}`);
  const passed = isCutFrom && isCutTo ? [] : [...acks, ...(isIP(address) === 6 ? discovery : [])];
  const cut = (start: string, dropped: string): string[] => [
    ...passed.map((match) => `${start} ${match} -j RETURN`),
    `${start} ${dropped}`,
  ];
  return [
    ...(isCutFrom ? cut(`-A ${prefix}INPUT -s ${address}`, '-j DROP') : []),
    ...(isCutTo ? cut(`-A ${prefix}OUTPUT -d ${address}`, '-p tcp -j DROP') : []),
  ];
}

/** --socket-exists exempts the last packets of the helper's closed sockets, which have no owner any more. */
const fromNode = (address: string, port: number): string =>
  `-A ${prefix}OUTPUT -d ${address} -p tcp --dport ${port} -m owner --socket-exists ! --gid-owner ${helperGid}`;

const redirects = ({ address, ports }: AddressRules): string[] =>
  ports.flatMap(({ port, through }) =>
    through ? [`${fromNode(address, port)} -j REDIRECT --to-ports ${through}`] : [],
  );

/** Redirected packets have another destination by now. This leaves connections that are older than the redirection. */
const rejections = ({ address, ports }: AddressRules): string[] =>
  ports.map(({ port }) => `${fromNode(address, port)} -m conntrack --ctdir ORIGINAL -j REJECT --reject-with tcp-reset`);

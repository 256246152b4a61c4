/** The firewall and the proxies of one host. */

import type { Link, NodeName } from '../../../../../nemesis/cluster.ts';
import { stream } from '../../../../../nemesis/random.ts';
import type { Address } from '../../../../client/http-transport.ts';
import { defined } from '../../../../support/defined.ts';
import { peerPortsOf } from '../../../cluster/ports.ts';
import { startEchoServer } from '../../../network/echo-server.ts';
import { Gate } from '../../../network/gate.ts';
import { linkName } from '../../../network/link-capabilities.ts';
import { sendProbe } from '../../../network/link-probe.ts';
import { LinkProxy } from '../../../network/link-proxy.ts';
import { controlProxies, type ProxiedLink } from '../../../network/proxy-control.ts';
import { echoPort, type LinkCalls, type NodeAssignment, peerPort } from '../../host.ts';
import { Firewall } from '../firewall.ts';

const loopback = '127.0.0.1';

type Assignment = Pick<NodeAssignment, 'name' | 'seed' | 'addresses' | 'program' | 'usesProxies' | 'privileges'>;

export class HostLinks {
  readonly #role: Assignment;
  readonly #firewall = new Firewall();
  /** All outbound links and, for systems that use a connection in both directions, the inbound ones. */
  readonly #proxies = new Map<string, LinkProxy>();
  readonly #outbound: ProxiedLink[] = [];
  readonly #gates: { readonly peer: NodeName; readonly gate: Gate; readonly to: Address }[] = [];
  readonly #down = new Set<NodeName>();
  #dropped: readonly NodeName[] = [];
  #stalled: readonly NodeName[] = [];

  constructor(role: Assignment) {
    this.#role = role;
  }

  async open(): Promise<void> {
    const { name, addresses, program, usesProxies, privileges } = this.#role;
    if (privileges.firewall) await this.#firewall.open();
    if (program?.probesEcho) await startEchoServer('0.0.0.0', echoPort);
    const redirects = [];
    for (const [peer, host] of Object.entries(addresses)) {
      if (peer === name) continue;
      const outbound = await this.#openProxy({ from: name, to: peer });
      outbound.setTarget({ host, port: program?.probesEcho ? echoPort : (program?.ports.peerPort ?? peerPort) });
      this.#outbound.push({ link: { from: name, to: peer }, proxy: outbound });
      if (program === undefined || !usesProxies) continue;
      // Third-party systems dial the peer directly, and the peer may send on the same connection.
      const inbound = await this.#openProxy({ from: peer, to: name });
      for (const port of peerPortsOf(program.ports)) {
        const gate = await Gate.open(loopback, () => ({ forward: outbound, reverse: inbound }));
        const to = { host, port };
        gate.setTarget(to);
        this.#gates.push({ peer, gate, to });
        redirects.push({ to, through: gate.port });
      }
    }
    if (program === undefined || !privileges.firewall) return;
    const peers = Object.values(addresses).filter((address) => address !== addresses[name]);
    await this.#firewall.redirect(redirects);
    await this.#firewall.countDirectPackets(peers, [echoPort, ...peerPortsOf(program.ports)]);
  }

  /** The address at which a node of a reference system dials this peer. */
  peerAddressOf(peer: NodeName): string {
    const { usesProxies, addresses } = this.#role;
    return usesProxies ? `${loopback}:${this.#portTo(peer)}` : `${addresses[peer]}:${peerPort}`;
  }

  readonly calls: LinkCalls = {
    dropFrom: async (senders, oneWay) => {
      const { addresses, program } = this.#role;
      const addressOf = (node: NodeName): string => defined(addresses[node], 'every node has a host');
      const port = program === undefined ? peerPort : undefined;
      this.#dropped = senders;
      this.#updateGates();
      await this.#firewall.dropFrom(senders.map(addressOf), port, oneWay.map(addressOf));
    },
    directTraffic: async () => {
      const { name, addresses } = this.#role;
      return (await this.#firewall.directPackets()).map(({ address, protocol, packets }) => ({
        from: name,
        to: Object.keys(addresses).find((node) => addresses[node] === address)!,
        protocol,
        activity: packets,
      }));
    },
    setDown: async (peer, isDown) => {
      if (isDown) this.#down.add(peer);
      else this.#down.delete(peer);
      this.#updateGates();
    },
    stall: async (links) => {
      const { name: own } = this.#role;
      this.#stalled = links.flatMap(({ from, to }) => (from === own ? [to] : to === own ? [from] : []));
      this.#updateGates();
      const stalled = new Set(links.map(linkName));
      for (const [name, proxy] of this.#proxies) proxy.cut(stalled.has(name));
    },
    shape: async (links, quality) => {
      for (const link of links) this.#proxies.get(linkName(link))?.shape(quality);
    },
    control: async (request) => controlProxies(this.#outbound, request),
    probe: (receiver, request) => sendProbe({ ...request, address: { host: loopback, port: this.#portTo(receiver) } }),
  };

  /** No refusal gets through a cut. */
  #updateGates(): void {
    for (const { peer, gate, to } of this.#gates) {
      const isCut = this.#dropped.includes(peer) || this.#stalled.includes(peer);
      gate.setTarget(this.#down.has(peer) && !isCut ? undefined : to);
    }
  }

  /** Delay and loss are applied in a proxy, because few kernels have netem. */
  async #openProxy(link: Link): Promise<LinkProxy> {
    const proxy = await LinkProxy.open(loopback, stream(this.#role.seed, `link ${linkName(link)}`));
    this.#proxies.set(linkName(link), proxy);
    return proxy;
  }

  #portTo(peer: NodeName): number {
    const proxy = this.#proxies.get(linkName({ from: this.#role.name, to: peer }));
    return defined(proxy, 'every outbound link has a proxy').port;
  }
}

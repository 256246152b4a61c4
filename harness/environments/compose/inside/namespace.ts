import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, isIP } from 'node:net';
import type { Link, LinkQuality, NodeName } from '../../../../nemesis/cluster.ts';
import { stream } from '../../../../nemesis/random.ts';
import type { Endpoint } from '../../../../system-under-test/contract/topology.ts';
import { defined } from '../../../support/defined.ts';
import { writeMessage } from '../../engine/serve.ts';
import { TunnelEntrance, type TunnelMessage, tunnelExit } from '../../engine/tunnel.ts';
import type { DirectTraffic } from '../../network/direct-traffic.ts';
import { startEchoServer } from '../../network/echo-server.ts';
import { Gate } from '../../network/gate.ts';
import { linkName } from '../../network/link-capabilities.ts';
import { type ProbeRequest, type ProbeResult, sendProbe } from '../../network/link-probe.ts';
import { LinkProxy } from '../../network/link-proxy.ts';
import { controlProxies, type ProxiedLink, type ProxyReport, type ProxyRequest } from '../../network/proxy-control.ts';
import { Datagrams } from './datagrams.ts';
import { type AddressRules, type Attachment, Chains, type Family, inboundRedirects, removeRules } from './rules.ts';
import { readSockets, type Sockets } from './sockets.ts';

export interface Assignment {
  readonly node: NodeName;
  /** The nodes to which connections are proxied. */
  readonly proxied: readonly NodeName[];
  readonly seed: number;
  readonly families: readonly Family[];
}

export interface ProbePorts {
  readonly echo: number;
  readonly datagrams: Readonly<Partial<Record<number, number>>>;
}

export interface PeerAddress extends Omit<AddressRules, 'ports'> {
  readonly peer: NodeName;
  readonly ports: readonly { readonly port: number; readonly isListening: boolean }[];
}

const loopback = '127.0.0.1';
/** CAP_NET_ADMIN in linux/capability.h. */
const netAdminBit = 1n << 12n;

/** The network helper's methods: the firewall and the proxies in the network namespace of one node. */
export class Namespace {
  readonly #chains = new Map<Family, Chains>();
  readonly #links = new Map<string, LinkProxy>();
  readonly #outbound: ProxiedLink[] = [];
  readonly #gates = new Map<string, Gate>();
  readonly #datagrams = new Datagrams();
  readonly #tunnel = new TunnelEntrance(writeMessage);
  readonly #forward = tunnelExit(writeMessage);
  /** The peer that has, or last had, each address. */
  readonly #peers = new Map<string, NodeName>();
  #node = '';
  #echoPort = 0;
  #isClosed = false;
  #queue: Promise<unknown> = Promise.resolve();

  /** Takes the namespace over, and removes the rules of a helper that was killed. False if a helper is running in it. */
  claim(): Promise<boolean> {
    return this.#serially(async () => {
      const [, effective] = /^CapEff:\s*(\w+)/m.exec(readFileSync('/proc/self/status', 'latin1'))!;
      if ((BigInt(`0x${effective}`) & netAdminBit) === 0n)
        throw new Error(
          'the engine did not grant it the NET_ADMIN capability: use an engine that allows `docker run --cap-add NET_ADMIN`',
        );
      // Abstract sockets belong to the network namespace, and end with their process (unix(7)).
      const lock = createServer((socket) => socket.destroy()).listen('\0faultline-network-helper');
      if (!(await once(lock, 'listening').catch(() => false))) return false;
      // Fails if the kernel has no IPv6.
      await Promise.all([removeRules(4), removeRules(6).catch(() => undefined)]);
      return true;
    });
  }

  configure({ node, proxied, seed, families }: Assignment): Promise<ProbePorts> {
    return this.#serially(async () => {
      this.#node = node;
      const datagrams: Record<number, number> = {};
      for (const family of families) {
        const chains = new Chains(family);
        this.#chains.set(family, chains);
        await chains.replace('filter', [], true); // fails now if the kernel has no nftables
        datagrams[family] = await this.#datagrams.listen(family);
      }
      for (const peer of proxied) {
        const link = { from: node, to: peer };
        for (const name of [link, { from: peer, to: node }].map(linkName))
          this.#links.set(name, await LinkProxy.open(loopback, stream(seed, `link ${name}`)));
        this.#outbound.push({ link, proxy: this.#proxy(node, peer) });
      }
      if (proxied.length > 0) this.#echoPort = await startEchoServer(families.includes(6) ? '::' : '0.0.0.0');
      return { echo: this.#echoPort, datagrams };
    });
  }

  /** Replaces all rules. */
  apply(addresses: readonly PeerAddress[]): Promise<void> {
    return this.#serially(async () => {
      const rules: AddressRules[] = [];
      for (const { peer, ...rule } of addresses) {
        this.#peers.set(rule.address, peer);
        const ports = [];
        for (const { port, isListening } of rule.ports)
          ports.push({ port, through: isListening ? await this.#gateTo(peer, rule.address, port) : undefined });
        rules.push({ ...rule, ports });
      }
      for (const chains of this.#chains.values()) await chains.apply(rules);
    });
  }

  /** Tunnels the connections of other containers to `port` to the harness. It takes the place of `configure`. */
  intercept(port: number, attachments: readonly Attachment[]): Promise<void> {
    return this.#serially(async () => {
      for (const family of [4, 6] as const) {
        const rules: string[] = [];
        for (const one of attachments.filter(({ address }) => isIP(address) === family))
          rules.push(...inboundRedirects(one, port, await this.#tunnel.listen(one.address)));
        if (rules.length === 0) continue;
        const chains = new Chains(family);
        this.#chains.set(family, chains);
        await chains.addInbound(rules);
      }
    });
  }

  async tunnel(message: TunnelMessage): Promise<void> {
    this.#tunnel.receive(message);
  }

  /** Carries the connections of the harness to other containers. */
  async forward(message: TunnelMessage): Promise<void> {
    this.#forward(message);
  }

  async shape(links: readonly Link[], quality: LinkQuality): Promise<void> {
    for (const link of links) this.#links.get(linkName(link))?.shape(quality);
  }

  async control(request: ProxyRequest): Promise<ProxyReport> {
    return controlProxies(this.#outbound, request);
  }

  async directTraffic(): Promise<DirectTraffic[]> {
    const counts = await Promise.all([...this.#chains.values()].map((chains) => chains.packetCounts()));
    return counts.flat().map(({ address, protocol, packets }) => ({
      from: this.#node,
      to: this.#peers.get(address)!,
      protocol,
      activity: packets,
    }));
  }

  async sockets(): Promise<Sockets> {
    const { listening, remote } = await readSockets();
    const isForPeers = ({ host, port }: Endpoint): boolean => port !== this.#echoPort && !/^(127\.|::1$)/.test(host);
    return { listening: listening.filter(isForPeers), remote };
  }

  /** Probes the peer's echo server through the link's proxy. */
  probe(peer: NodeName, request: ProbeRequest): Promise<ProbeResult> {
    const proxy = this.#proxy(this.#node, peer);
    proxy.setTarget(request.address);
    return sendProbe({ ...request, address: { host: loopback, port: proxy.port } });
  }

  sendDatagram = (to: Endpoint, text: string): Promise<void> => this.#datagrams.send(to, text);
  receivesDatagram = (text: string, timeoutMs: number): Promise<boolean> => this.#datagrams.receives(text, timeoutMs);

  async heartbeat(): Promise<void> {}

  close(): Promise<void> {
    const closed = this.#serially(async () => {
      // A proxied connection must be reset while its address translation still exists.
      for (const chains of this.#chains.values()) await chains.replace('nat', []).catch(() => undefined);
      for (const { proxy } of this.#outbound) proxy.disruptor.start({ kind: 'reset' });
      await Promise.all([...this.#chains.keys()].map(removeRules));
    });
    this.#isClosed = true;
    return closed;
  }

  #proxy(from: NodeName, to: NodeName): LinkProxy {
    return defined(this.#links.get(linkName({ from, to })), 'a proxied peer has a proxy in each direction');
  }

  async #gateTo(peer: NodeName, host: string, port: number): Promise<number> {
    const key = `${peer} ${host} ${port}`;
    if (!this.#gates.has(key)) {
      const links = { forward: this.#proxy(this.#node, peer), reverse: this.#proxy(peer, this.#node) };
      const gate = await Gate.open(isIP(host) === 6 ? '::1' : loopback, () => links);
      gate.setTarget({ host, port });
      this.#gates.set(key, gate);
    }
    return this.#gates.get(key)!.port;
  }

  #serially<T>(work: () => Promise<T>): Promise<T> {
    if (this.#isClosed) return Promise.reject(new Error('the network helper is exiting'));
    const result = this.#queue.then(work);
    this.#queue = result.catch(() => undefined);
    return result;
  }
}

/**
 * Partitions and slow links between hosts. Dropping packets in one direction also drops the ACKs of the other, so a
 * request cannot measure one direction. Instead, the receiver counts the packets that it drops and those that pass.
 */
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { setTimeout as wait } from 'node:timers/promises';
import {
  type HitCheck,
  type Link,
  type LinkProbe,
  type LinkQualities,
  type LinkQuality,
  type Partitioning,
  retransmissionMs,
} from '../../../nemesis/cluster.ts';
import { noTraffic } from '../cluster/misses.ts';
import { linkName } from '../network/link-capabilities.ts';
import { type Host, obstacleOf } from './host.ts';

/** What the rules need to know about a host. */
export type Peer = Pick<Host, 'node' | 'addresses' | 'sharesKernel'> & {
  readonly session: Pick<Host['session'], 'name' | 'client' | 'serverPort' | 'request'>;
};

const probeDelaysMs = [0, 100, 500];
const maxPingBytes = 65_000;

export class HostLinks {
  readonly #hosts: readonly Peer[];
  readonly #clientPort: number;
  /** The host that the harness runs on, if any. */
  readonly harnessHost: Peer | undefined;
  /** Replacing rules resets their counters, so cuts and probes take turns. */
  #queue: Promise<unknown> = Promise.resolve();
  #hasRules = false;

  constructor(hosts: readonly Peer[], clientPort: number) {
    this.#hosts = hosts;
    this.#clientPort = clientPort;
    const own = [
      ...Object.values(networkInterfaces()).flatMap((list = []) => list.map(({ address }) => address)),
      ...hosts.map(({ session }) => session.client),
    ];
    this.harnessHost = hosts.find((host) => host.sharesKernel && this.#addressesOf(host).some((a) => own.includes(a)));
  }

  /** Why there can be no partitions; undefined if there can. */
  async firewallObstacle(): Promise<string | undefined> {
    const nameless = this.#hosts.find((host) => this.#addressesOf(host).length === 0);
    if (nameless !== undefined) return `${nameless.session.name} has no IP address of its own`;
    const error = await obstacleOf(this.#onAll((host) => host.session.request('firewall')));
    return error && `${error}. The host needs nftables or iptables, and the capability NET_ADMIN.`;
  }

  netemObstacle(): Promise<string | undefined> {
    const others = (host: Peer) => this.#peersOf(host).flatMap((peer) => this.#addressesOf(peer));
    return obstacleOf(this.#onAll((host) => host.session.request('netem', ...others(host))));
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#queue.then(work);
    this.#queue = result.catch(() => undefined);
    return result;
  }

  get partitioning(): Partitioning {
    return {
      cut: (links) => this.#inTurn(() => this.#cut(links)),
      probe: (links) => this.#inTurn(() => this.#probe(links)),
    };
  }

  /** Looks for packets other than probes since the rules were last replaced, as each cut does. */
  readonly observe = async (links: readonly Link[]): Promise<HitCheck> => {
    await this.#inTurn(async () => this.#hasRules || this.#install([]));
    return async () => {
      const counts = await this.#inTurn(() => this.#counters());
      if (links.some(({ from, to }) => counts.get(`use:${from}>${to}`) || counts.get(`use:${to}>${from}`)))
        return undefined;
      return noTraffic(
        links,
        "make the nodes use the hosts' own addresses, without a relay or an SSH tunnel between them",
      );
    };
  };

  get linkQualities(): LinkQualities {
    const shaped = new Map<string, LinkQuality>();
    const apply = async (): Promise<void> => {
      await this.#onAll((host) => {
        const entries = this.#peersOf(host).flatMap((peer) =>
          this.#shaping(host, peer, shaped.get(linkName({ from: host.node, to: peer.node }))),
        );
        return host.session.request('shape', ...entries.flat());
      });
    };
    return {
      shape(links, quality) {
        for (const link of links) shaped.set(linkName(link), quality);
        return apply();
      },
      unshape() {
        shaped.clear();
        return apply();
      },
      probe: (links, payloadBytes = 0) => this.#ping(links, payloadBytes),
    };
  }

  /** An address that several hosts have, such as that of Docker's bridge, identifies none of them. */
  #addressesOf(host: Peer): string[] {
    const shared = this.#peersOf(host).flatMap(({ addresses }) => addresses);
    return host.addresses.filter((address) => isIP(address) !== 0 && !shared.includes(address));
  }

  #peersOf(host: Peer): Peer[] {
    return this.#hosts.filter((other) => other !== host);
  }

  #targetsOf(sender: Peer, links: readonly Link[]): Peer[] {
    return this.#hosts.filter(({ node }) => links.some(({ from, to }) => from === sender.node && to === node));
  }

  /** Waits for all hosts even if one fails, so that a heal never overtakes its fault. */
  async #onAll<T>(work: (host: Peer) => Promise<T>): Promise<T[]> {
    const results = this.#hosts.map(work);
    await Promise.allSettled(results);
    return Promise.all(results);
  }

  /** The TCP ports that no fault touches: those of SSH, and the client port for the harness. */
  #exemptions(from: Peer, to: Peer): (readonly ['sport' | 'dport', number])[] {
    const ssh = [...new Set([22, from.session.serverPort, to.session.serverPort])];
    return [
      ...ssh.flatMap((port) => [['sport', port] as const, ['dport', port] as const]),
      ...(from === this.harnessHost ? [['dport', this.#clientPort] as const] : []),
      ...(to === this.harnessHost ? [['sport', this.#clientPort] as const] : []),
    ];
  }

  async #cut(links: readonly Link[]): Promise<void> {
    if (!this.#hasRules && links.length === 0) return;
    await this.#install(links);
  }

  async #install(links: readonly Link[]): Promise<void> {
    this.#hasRules = true;
    await this.#onAll((host) => {
      const rules = this.#peersOf(host).flatMap((peer) => {
        const actions = [
          ...this.#exemptions(peer, host),
          ['use', 0] as const,
          ...(this.#targetsOf(peer, links).includes(host) ? [['drop', 0] as const] : []),
          ['pass', 0] as const,
        ];
        return this.#addressesOf(peer).flatMap((source) =>
          this.#addressesOf(host)
            .filter((destination) => isIP(destination) === isIP(source))
            .flatMap((destination) =>
              actions.flatMap(([action, port]) => [action, peer.node, source, destination, port]),
            ),
        );
      });
      return host.session.request('rules', ...rules);
    });
  }

  /** Packet counts by `ACTION:FROM>TO`. */
  async #counters(): Promise<Map<string, number>> {
    const counts = new Map<string, number>();
    await this.#onAll(async ({ node, session }) => {
      for (const line of await session.request('counters')) {
        const [rule, packets] = line.split(' ');
        counts.set(`${rule}>${node}`, (counts.get(`${rule}>${node}`) ?? 0) + Number(packets));
      }
    });
    return counts;
  }

  async #probe(links: readonly Link[]): Promise<LinkProbe[]> {
    if (!this.#hasRules) await this.#install([]);
    const before = await this.#counters();
    let probes: LinkProbe[] = [];
    for (const delayMs of probeDelaysMs) {
      await this.#onAll((host) =>
        host.session.request('send', ...this.#targetsOf(host, links).flatMap((peer) => this.#addressesOf(peer))),
      );
      await wait(delayMs);
      const after = await this.#counters();
      probes = links.map((link) => {
        const [passed, dropped] = ['pass', 'drop']
          .map((action) => `${action}:${linkName(link)}`)
          .map((rule) => (after.get(rule) ?? 0) - (before.get(rule) ?? 0)) as [number, number];
        const state = passed > 0 ? 'through' : dropped > 0 ? 'cut' : 'unmeasurable';
        return { link, state, how: `${link.to} accepted ${passed} and dropped ${dropped} packets from ${link.from}` };
      });
      if (probes.every(({ state }) => state !== 'unmeasurable')) break;
    }
    return probes;
  }

  #shaping(from: Peer, to: Peer, quality: LinkQuality | undefined): (string | number)[][] {
    if (quality === undefined) return [];
    const { delayMs = 0, jitterMs = 0, loss = 0, bytesPerSecond = 0 } = quality;
    // netem's jitter extends to both sides of the delay, ours only above it. A rate of 0 is unlimited.
    const netem = [delayMs + jitterMs / 2, jitterMs / 2, Number((100 * loss).toFixed(3)), 8 * bytesPerSecond];
    return this.#addressesOf(to).flatMap((address) => [
      ...this.#exemptions(from, to).map(([side, port]) => [side, address, port, 0, 0, 0]),
      ['slow', address, ...netem],
    ]);
  }

  async #ping(links: readonly Link[], payloadBytes: number): Promise<LinkProbe[]> {
    const bytes = Math.min(maxPingBytes, Math.max(56, payloadBytes));
    const times = new Map<string, number>();
    await this.#onAll(async (host) => {
      const targets = new Map(this.#targetsOf(host, links).map((peer) => [this.#addressesOf(peer)[0]!, peer.node]));
      for (const line of await host.session.request('ping', bytes, ...targets.keys())) {
        const [address = '', sequence, ms] = line.split(' ');
        // ping repeats a lost packet after the same time as TCP.
        const roundTripMs = (Number(sequence) - 1) * retransmissionMs + Number(ms);
        times.set(`${host.node}>${targets.get(address)}`, roundTripMs);
      }
    });
    return links.map((link) => {
      const roundTripMs = times.get(linkName(link));
      return roundTripMs === undefined
        ? { link, state: 'cut', how: 'no reply to ping' }
        : { link, state: 'through', roundTripMs, how: `replied in ${roundTripMs.toFixed(1)} ms` };
    });
  }
}

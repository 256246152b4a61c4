/** Applies the faults of links and connections. It sees only the links that have one; the kernel forwards the others. */
import { setTimeout as wait } from 'node:timers/promises';
import type { Link, LinkQuality, NodeName } from '../../../../nemesis/cluster.ts';
import { allLinks } from '../../../../nemesis/faults/partition-shapes.ts';
import { stream } from '../../../../nemesis/random.ts';
import { defined } from '../../../support/defined.ts';
import { linkName } from '../link-capabilities.ts';
import type { ProbeResult } from '../link-probe.ts';
import { controlProxies, type ProxyReport, type ProxyRequest } from '../proxy-control.ts';
import { addressed, released, type Segment, segmentIn, senderOf, typeOf, withChecksum } from './frames.ts';
import type { HostSockets } from './host-sockets.ts';
import { probeType, supervisorHost } from './layout.ts';
import type { Namespace } from './namespace.ts';
import { PacketConnections } from './packet-connections.ts';
import { maxLatenessMs, PacketLink } from './packet-link.ts';
import { isDatagramProbe, Probes } from './probes.ts';
import { divertScript, type HostPair } from './scripts.ts';
import type { Tunnel } from './tunnel.ts';

const resetPollMs = 5;
const maxResetPolls = 40;

export interface PacketSwitchOptions {
  readonly nodes: readonly NodeName[];
  readonly seed: number;
  /** See `PacketLinkOptions`. */
  readonly passesHandshakes: boolean;
  readonly hub: Pick<Namespace, 'run'>;
  readonly tunnel: Tunnel;
  readonly sockets: Pick<HostSockets, 'listensAt' | 'connectionsBetween'>;
  /** Receives the frames whose receiver the kernel does not know. */
  onUnrouted(frame: Buffer): void;
}

interface Path {
  readonly link: Link;
  readonly hosts: HostPair;
  readonly packets: PacketLink;
  /** Those that `link.from` has opened. */
  readonly connections: PacketConnections;
  isDiverted: boolean;
}

export class PacketSwitch {
  readonly #options: PacketSwitchOptions;
  readonly #paths = new Map<string, Path>();
  readonly #probes: Probes;

  constructor(options: PacketSwitchOptions) {
    const { nodes, seed, passesHandshakes, tunnel } = options;
    this.#options = options;
    this.#probes = new Probes((to, frame) => tunnel.send(to, frame));
    for (const link of allLinks(nodes)) {
      const [from, to] = this.#hostsOf(link);
      const random = stream(seed, `link ${linkName(link)}`);
      const packets = new PacketLink({
        random,
        passesHandshakes,
        isOppositeCut: () => this.#pathAt([to, from]).packets.isCut,
        deliver: (frame) => this.#deliver(to, frame),
      });
      const connections = new PacketConnections(random, (side, frame) =>
        side === 'client'
          ? this.#deliver(from, addressed(frame, to, from))
          : this.#deliver(to, addressed(frame, from, to)),
      );
      this.#paths.set(`${from} ${to}`, { link, hosts: [from, to], packets, connections, isDiverted: false });
    }
    tunnel.onFrame = (to, frame) => this.#onFrame(to, frame);
  }

  get hasFaults(): boolean {
    return [...this.#paths.values()].some(({ isDiverted }) => isDiverted);
  }

  /** Cuts exactly these links. */
  cut(links: readonly Link[]): Promise<void> {
    const names = new Set(links.map(linkName));
    for (const { link, packets } of this.#paths.values()) packets.cut(names.has(linkName(link)));
    return this.#divert();
  }

  shape(links: readonly Link[], quality: LinkQuality): Promise<void> {
    for (const link of links) this.#pathAt(this.#hostsOf(link)).packets.shape(quality);
    return this.#divert();
  }

  async control(request: ProxyRequest): Promise<ProxyReport> {
    const paths = [...this.#paths.values()];
    if (request.do === 'disrupt') {
      const names = request.links.map(linkName);
      const chosen = paths.filter(({ link }) => names.includes(linkName(link)));
      await this.#divert(chosen);
      for (const { hosts, connections } of chosen)
        for (const { local, remote } of this.#options.sockets.connectionsBetween(hosts)) connections.add(local, remote);
    }
    const disruptors = paths.map(({ link, connections: { disruptor } }) => ({
      link,
      proxy: { disruptor, activity: 0, forwardedBytes: 0, wasTestedByConnecting: false },
    }));
    const report = controlProxies(disruptors, request);
    if (request.do === 'restore') await this.#endDisruptions(paths);
    return report;
  }

  probe(link: Link, bytes: number, timeoutMs: number): Promise<ProbeResult> {
    return this.#probes.send(this.#hostsOf(link), bytes, timeoutMs);
  }

  volley(link: Link, probes: number): Promise<number[]> {
    const hosts = this.#hostsOf(link);
    return this.#probes.volley(hosts, probes, this.#pathAt(hosts).isDiverted ? maxLatenessMs : 0);
  }

  /** How many datagrams of the nodes have met a fault on these links. */
  datagramsOn(links: readonly Link[]): number {
    return links.reduce((sum, link) => sum + this.#pathAt(this.#hostsOf(link)).packets.datagrams, 0);
  }

  /** Resets need the replies of both ends, so their links stay diverted until those have come. */
  async #endDisruptions(paths: readonly Path[]): Promise<void> {
    for (let poll = 0; poll < maxResetPolls && paths.some(({ connections }) => connections.isResetting); poll++)
      await wait(resetPollMs);
    for (const { connections } of paths) if (!connections.disruptor.isActive) connections.clear();
    await this.#divert();
  }

  /** `starting` are the routes that are about to be disrupted. */
  #divert(starting: readonly Path[] = []): Promise<void> {
    const isDisrupted = (path: Path): boolean => starting.includes(path) || path.connections.disruptor.isActive;
    const diverted: HostPair[] = [];
    const restored: HostPair[] = [];
    for (const path of this.#paths.values()) {
      const [from, to] = path.hosts;
      const isNeeded = path.packets.hasFault || isDisrupted(path) || isDisrupted(this.#pathAt([to, from]));
      if (isNeeded !== path.isDiverted) (isNeeded ? diverted : restored).push(path.hosts);
      path.isDiverted = isNeeded;
    }
    // Even without a change, an earlier one must have been applied.
    return this.#options.hub.run(diverted.length + restored.length > 0 ? divertScript(diverted, restored) : ':');
  }

  #onFrame(to: number, frame: Buffer): void {
    const path = this.#paths.get(`${senderOf(frame)} ${to}`);
    if (path !== undefined) this.#forward(path, frame);
    else if (typeOf(frame) === probeType) this.#probes.onArrival(frame);
    else if (to === supervisorHost) this.#options.onUnrouted(frame);
  }

  #forward(path: Path, frame: Buffer): void {
    const { packets } = path;
    const segment = segmentIn(frame);
    if (segment !== undefined) {
      if (this.#passesDisruptions(path, segment)) packets.sendSegment(frame, segment);
    } else if (typeOf(frame) !== probeType) {
      packets.datagrams++;
      packets.sendDatagram(frame);
    } else if (isDatagramProbe(frame)) packets.sendDatagram(frame);
    else packets.sendReliably(frame);
  }

  #passesDisruptions({ hosts: [from, to], connections }: Path, segment: Segment): boolean {
    const { sockets } = this.#options;
    const opposite = this.#pathAt([to, from]).connections;
    const isWatched = (one: PacketConnections): boolean => one.disruptor.isActive || one.isResetting;
    if (isWatched(connections) && sockets.listensAt(to, segment.destination.port))
      return connections.passes(segment, 'client');
    if (isWatched(opposite) && sockets.listensAt(from, segment.source.port)) return opposite.passes(segment, 'server');
    return true;
  }

  #deliver(to: number, frame: Buffer): void {
    this.#options.tunnel.send(to, released(withChecksum(frame)));
  }

  #hostsOf({ from, to }: Link): HostPair {
    const { nodes } = this.#options;
    return [nodes.indexOf(from) + 1, nodes.indexOf(to) + 1];
  }

  #pathAt([from, to]: HostPair): Path {
    return defined(this.#paths.get(`${from} ${to}`), 'a link joins two different nodes');
  }
}

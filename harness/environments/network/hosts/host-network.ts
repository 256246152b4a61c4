/**
 * A network in which each node is a host. It runs in the supervisor, which the harness has started in a namespace of its own,
 * and it ends with that process.
 */
import type { Link, LinkQuality, NodeName } from '../../../../nemesis/cluster.ts';
import { allLinks } from '../../../../nemesis/faults/partition-shapes.ts';
import { defined } from '../../../support/defined.ts';
import type { ProbeResult } from '../link-probe.ts';
import type { ProxyReport, ProxyRequest } from '../proxy-control.ts';
import {
  addressed,
  flags,
  type Packet,
  packetIn,
  prohibitedFrame,
  quotedPacketIn,
  segmentIn,
  senderOf,
  withChecksum,
} from './frames.ts';
import { HostSockets } from './host-sockets.ts';
import { type HostLayout, hostsOf, isEphemeral, nodeHostsOf, supervisorHost } from './layout.ts';
import { MachineServers } from './machine-servers.ts';
import { Namespace } from './namespace.ts';
import { PacketSwitch } from './packet-switch.ts';
import { PortRoutes } from './port-routes.ts';
import { type BindOnMachine, type PublishedPort, PublishedPorts } from './published-ports.ts';
import { hostScript, hubScript, type Protocol, smallSocketTables } from './scripts.ts';
import { Tunnel } from './tunnel.ts';
import { describeUnixSockets, readUnixSockets, type UnixSocket } from './unix-sockets.ts';

export interface HostNetworkConfig extends HostLayout {
  /** See `PacketLinkOptions`. */
  readonly passesHandshakes: boolean;
}

/** Only the first of each kind is reported. */
export interface Sighting {
  /**
   * - `bypass`: the nodes use a route that no link fault affects. `possible bypass`: they could;
   * - `datagrams`: they use UDP;
   * - `unpublished`: another program has a node's address on the machine, and gets its clients;
   * - `failure`: the network itself is broken.
   */
  readonly kind: 'bypass' | 'possible bypass' | 'datagrams' | 'unpublished' | 'failure';
  readonly what: string;
}

/** A refused packet to an address outside the run. */
export interface OutsideAttempt {
  /** Undefined for the supervisor's host. */
  readonly node: NodeName | undefined;
  readonly protocol: Protocol;
  readonly host: string;
  readonly port: number;
  /** A server of this machine listens there. */
  readonly isOnMachine: boolean;
}

export type HostReport = Sighting | { readonly kind: 'outside'; readonly attempt: OutsideAttempt };

export interface HostNetworkOptions {
  readonly config: HostNetworkConfig;
  readonly seed: number;
  /** A process in the machine's own namespace. */
  readonly machinePid: number;
  readonly bindOnMachine: BindOnMachine;
  report(report: HostReport): void;
}

/** A process in each namespace. */
export interface HostPids {
  readonly hub: number;
  readonly nodes: readonly number[];
}

/** What the harness can call. */
export interface HostCalls {
  cut(links: readonly Link[]): Promise<void>;
  shape(links: readonly Link[], quality: LinkQuality): Promise<void>;
  unshape(): Promise<void>;
  control(request: ProxyRequest): Promise<ProxyReport>;
  probe(link: Link, bytes: number, timeoutMs: number): Promise<ProbeResult>;
  volley(link: Link, probes: number): Promise<number[]>;
  datagramsOn(links: readonly Link[]): Promise<number>;
  /** Publishes the node's ports as they are now. It then looks at them often, until they match `isUp`. */
  publish(node: NodeName, isUp: boolean): Promise<void>;
  /** Reports what there is to see now. */
  inspect(): Promise<void>;
}

const pollMs = { changing: 10, steady: 250 };
/** As long as a start waits for its node to listen. */
const changingMs = 3000;

/** Not the broadcast address, since that would have to reach every host. */
const isOnLoopback = ({ host }: Packet['destination']): boolean =>
  host.startsWith('127.') && host !== '127.255.255.255';

export class HostNetwork {
  readonly calls: HostCalls;
  readonly #options: HostNetworkOptions;
  readonly #hub: Namespace;
  readonly #hosts: readonly Namespace[];
  readonly #tunnel: Tunnel;
  readonly #sockets: HostSockets;
  readonly #switch: PacketSwitch;
  readonly #routes: PortRoutes;
  readonly #published: PublishedPorts;
  readonly #machine: MachineServers;
  readonly #attempts = new Set<string>();
  readonly #reported = new Set<Sighting['kind']>();
  readonly #changes = new Map<number, { readonly isUp: boolean; readonly untilMs: number }>();
  #hasUnixServers = false;
  /** By path, the last listener that was seen. */
  readonly #unixServers = new Map<string, UnixSocket>();
  #inspectedMs = 0;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  private constructor(options: HostNetworkOptions, hub: Namespace, hosts: readonly Namespace[], tunnel: Tunnel) {
    const { config, seed, bindOnMachine } = options;
    this.#options = options;
    this.#hub = hub;
    this.#hosts = hosts;
    this.#tunnel = tunnel;
    const sockets = new HostSockets(config, (host) => this.#namespaceOf(host).pid);
    const packets = new PacketSwitch({
      ...config,
      seed,
      hub,
      tunnel,
      sockets,
      onUnrouted: (frame) => this.#route(frame),
    });
    this.#sockets = sockets;
    this.#switch = packets;
    this.#routes = new PortRoutes(config, (host) => this.#namespaceOf(host));
    this.#published = new PublishedPorts(config, bindOnMachine, (port, code) => this.#onUnpublished(port, code));
    this.#machine = new MachineServers(options.machinePid);
    const andPoll = (change: Promise<void>): Promise<void> => change.then(() => this.#schedule());
    this.calls = {
      cut: (links) => andPoll(packets.cut(links)),
      shape: (links, quality) => andPoll(packets.shape(links, quality)),
      unshape: () => packets.shape(allLinks(config.nodes), {}),
      control: (request) => packets.control(request),
      probe: (link, bytes, timeoutMs) => packets.probe(link, bytes, timeoutMs),
      volley: (link, probes) => packets.volley(link, probes),
      datagramsOn: async (links) => packets.datagramsOn(links),
      publish: (node, isUp) => {
        const host = config.nodes.indexOf(node) + 1;
        this.#changes.set(host, { isUp, untilMs: performance.now() + changingMs });
        return andPoll(this.#publish([host]));
      },
      inspect: () => this.#inspect(),
    };
  }

  static async open(options: HostNetworkOptions): Promise<HostNetwork> {
    const { config } = options;
    const own = new Namespace([]);
    await own.run(smallSocketTables);
    const hub = new Namespace(['unshare', '--net']);
    const hosts = [own, ...config.nodes.map(() => new Namespace(['unshare', '--net']))];
    await Promise.all(hosts.map((host) => host.run(':')));
    await hub.run(
      hubScript(
        config,
        hosts.map(({ pid }) => pid),
      ),
    );
    await Promise.all(hosts.map((host, number) => host.run(hostScript(config, number))));
    const network = new HostNetwork(options, hub, hosts, await Tunnel.open());
    await network.#routeMachineServers();
    return network;
  }

  get pids(): HostPids {
    return { hub: this.#hub.pid, nodes: this.#hosts.slice(1).map(({ pid }) => pid) };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await Promise.all([this.#hub, ...this.#hosts].map((namespace) => namespace.close()));
  }

  #namespaceOf(host: number): Namespace {
    return defined(this.#hosts[host], 'every host has a namespace');
  }

  #changingHosts(): number[] {
    for (const [host, { isUp, untilMs }] of this.#changes) {
      const ports = this.#options.config.ports[host - 1] ?? [];
      const isDone = ports.every((port) => this.#sockets.listensAt(host, port) === isUp);
      if (isDone || performance.now() >= untilMs) this.#changes.delete(host);
    }
    return [...this.#changes.keys()];
  }

  /** The kernel announces no new socket. A connection to a Unix socket leaves no trace, so a fault samples them often. */
  #schedule(): void {
    clearTimeout(this.#timer);
    if (this.#isClosed) return;
    const samplesUnix = this.#hasUnixServers && this.#switch.hasFaults;
    const isHurried = samplesUnix || this.#changingHosts().length > 0;
    const dueMs = this.#inspectedMs + pollMs.steady - performance.now();
    this.#timer = setTimeout(() => this.#poll(), isHurried ? pollMs.changing : Math.max(0, dueMs));
  }

  #poll(): void {
    const isDue = performance.now() - this.#inspectedMs >= pollMs.steady - 1;
    if (!isDue && this.#hasUnixServers) this.#inspectUnixSockets();
    this.#inBackground(isDue ? this.#inspect() : this.#publish(this.#changingHosts()));
    this.#schedule();
  }

  #inBackground(work: Promise<void>): void {
    work.catch((error: Error) => this.#isClosed || this.#report('failure', error.message));
  }

  async #publish(hosts: readonly number[]): Promise<void> {
    for (const host of hosts) this.#sockets.scan(host);
    this.#machine.exclude(this.#sockets.listeners);
    if (this.#sockets.hasDatagrams) this.#report('datagrams', 'the nodes use UDP');
    if (this.#options.config.sharesLoopback) await this.#routes.update(this.#sockets.listeners);
    await this.#published.update(this.#sockets.listeners);
  }

  async #routeMachineServers(): Promise<void> {
    if (this.#options.config.sharesLoopback) await this.#routes.update(this.#machine.inEphemeralRange());
  }

  async #inspect(): Promise<void> {
    const { config } = this.#options;
    this.#inspectedMs = performance.now();
    this.#inspectUnixSockets();
    await Promise.all([this.#publish(nodeHostsOf(config.nodes)), this.#routeMachineServers()]);
  }

  get #nodeNamespaces(): { node: NodeName; pid: number }[] {
    return this.#options.config.nodes.map((node, at) => ({ node, pid: this.#namespaceOf(at + 1).pid }));
  }

  #inspectUnixSockets(): void {
    const sockets = readUnixSockets(this.#nodeNamespaces);
    const { server, bypass } = describeUnixSockets(sockets, this.#unixServers.values());
    for (const socket of sockets) if (socket.listens) this.#unixServers.set(socket.path, socket);
    this.#hasUnixServers = server !== undefined;
    this.#report('possible bypass', server);
    this.#report('bypass', bypass);
  }

  /** Another run may have the same fixed port, for its metrics. A port that a node was given or drew must be its own. */
  #onUnpublished({ protocol, host, port }: PublishedPort, code: string): void {
    const { ports, sharesLoopback } = this.#options.config;
    if (protocol === 'tcp' && sharesLoopback && (isEphemeral(port) || ports.flat().includes(port)))
      this.#report('unpublished', `clients could not reach a node at ${host}:${port}, which is in use (${code})`);
  }

  #route(frame: Buffer): void {
    const sender = senderOf(frame);
    const send = (to: number, sent: Buffer): void => this.#tunnel.send(to, withChecksum(addressed(sent, sender, to)));
    const packet = packetIn(frame);
    if (packet !== undefined && !isOnLoopback(packet.destination)) {
      this.#onOutside(sender, packet, this.#machine.listensAt(packet.protocol, packet.destination));
      send(sender, prohibitedFrame(frame, packet));
    } else {
      // Without a receiver, the sender's own kernel refuses the packet.
      send(this.#receiverOf(frame, sender) ?? sender, frame);
    }
  }

  /** Finds the socket for a packet, as the kernel of a single machine would. */
  #receiverOf(frame: Buffer, sender: number): number | undefined {
    const hosts = [sender, ...hostsOf(this.#options.config).filter((host) => host !== sender)];
    const quoted = quotedPacketIn(frame);
    if (quoted !== undefined) return this.#sockets.ownerAmong(hosts, quoted.protocol, quoted.source);
    const packet = packetIn(frame);
    if (packet === undefined) return undefined;
    const owner = this.#sockets.ownerAmong(hosts, packet.protocol, packet.destination);
    if (owner !== undefined && owner !== supervisorHost) this.#inBackground(this.#publish([owner]));
    const opens = packet.protocol === 'udp' || segmentIn(frame)?.flags === flags.syn;
    if (owner === undefined && opens && this.#machine.listensAt(packet.protocol, packet.destination))
      this.#onOutside(sender, packet, true);
    return owner;
  }

  #onOutside(sender: number, { protocol, destination: { host, port } }: Packet, isOnMachine: boolean): void {
    const node = this.#options.config.nodes[sender - 1];
    const attempt = { node, protocol, host, port, isOnMachine };
    const key = JSON.stringify(attempt);
    if (this.#attempts.has(key)) return;
    this.#attempts.add(key);
    this.#options.report({ kind: 'outside', attempt });
  }

  #report(kind: Sighting['kind'], what: string | undefined): void {
    if (what === undefined || this.#reported.has(kind)) return;
    this.#reported.add(kind);
    this.#options.report({ kind, what });
  }
}

/** Finds the routes between local nodes that avoid the link proxies. */
import { setTimeout as wait } from 'node:timers/promises';
import type { Link, NodeName } from '../../../nemesis/cluster.ts';
import { textOf } from '../../support/process-scan.ts';
import { isWildcard } from '../network/socket-table.ts';
import { type NodeSockets, type OwnedSocket, readNamedUnixSockets, readNodeSockets } from './node-sockets.ts';

export interface DirectRoute {
  /** Undefined if it may be any node. */
  readonly from: NodeName | undefined;
  readonly to: NodeName;
  readonly protocol: 'tcp' | 'udp' | 'unix';
  readonly what: string;
}

export interface DirectRoutesOptions {
  readonly nodes: readonly NodeName[];
  processes(): Parameters<typeof readNodeSockets>[0];
  /** The ports that the harness has chosen for the node. */
  assignedPorts(node: NodeName): readonly number[];
  /** Whether a client whose source ports are not recorded may connect to this port. */
  hasUnrecordedClients(node: NodeName, port: number): boolean;
  /** Those of the source ports that neither the harness nor its proxies have used. */
  foreignPorts(ports: readonly number[]): Promise<readonly number[]>;
}

/** Fewer may be a node's checks of its own port. */
const minShortConnections = 10;
/** A closed connection to a Unix socket leaves no trace, so those sockets are sampled. */
const unixSampleIntervalMs = 2;
const minUnixSightings = 3;

export class DirectRoutes {
  readonly #options: DirectRoutesOptions;
  readonly #routes = new Map<string, DirectRoute>();
  readonly #doubts = new Map<DirectRoute['protocol'], string>();
  /** The ports and paths to which their own node connects. */
  readonly #internal = new Set<number | string>();
  /** The ports that were in use at the first scan, perhaps by an earlier run or a start script. */
  #earlierPorts: ReadonlySet<number> | undefined;
  /** By path: the Unix sockets whose callers are unknown, and how often each was seen with a connection. */
  readonly #sampled = new Map<string, { readonly to: NodeName; sightings: number }>();
  #sampling: Promise<void> | undefined;
  #isClosed = false;

  constructor(options: DirectRoutesOptions) {
    this.#options = options;
  }

  /** Every route that a scan has found. */
  get routes(): readonly DirectRoute[] {
    return [...this.#routes.values()];
  }

  /** Describes sockets that other nodes may use unnoticed. */
  get doubts(): ReadonlyMap<DirectRoute['protocol'], string> {
    return this.#doubts;
  }

  async scan(): Promise<void> {
    const { nodes, processes, assignedPorts } = this.#options;
    const sockets = await readNodeSockets(processes(), nodes.flatMap(assignedPorts));
    const listeners = new Map(
      sockets.tcp.flatMap(({ state, local, node }) => (state === 'listening' && node ? [[local.port, node]] : [])),
    );
    this.#findConnections(sockets, listeners);
    await this.#findClosedConnections(sockets, listeners);
    this.#findDatagramSockets(sockets);
    this.#findUnixSockets(sockets);
  }

  close(): void {
    this.#isClosed = true;
  }

  #add(route: DirectRoute): void {
    const key = `${route.from} ${route.to} ${route.protocol}`;
    if (!this.#routes.has(key)) this.#routes.set(key, route);
  }

  #findConnections({ tcp }: NodeSockets, listeners: ReadonlyMap<number, NodeName>): void {
    for (const socket of tcp) {
      const { node: from, remote } = socket;
      const to = listeners.get(remote.port);
      if (from === undefined || to === undefined || !staysOnHost(socket) || listeners.has(socket.local.port)) continue;
      if (from === to) this.#internal.add(remote.port);
      else this.#add({ from, to, protocol: 'tcp', what: `${from} connects directly to port ${remote.port} of ${to}` });
    }
  }

  /** A connection for one request is rarely open during a scan, but it stays in the table for a minute. */
  async #findClosedConnections(
    { tcp, multiProcess }: NodeSockets,
    listeners: ReadonlyMap<number, NodeName>,
  ): Promise<void> {
    this.#earlierPorts ??= new Set(tcp.flatMap(({ local, remote }) => [local.port, remote.port]));
    const closed = tcp.filter((socket) => socket.state === 'closed' && staysOnHost(socket));
    for (const [port, to] of listeners) {
      if (multiProcess.has(to)) this.#internal.add(port);
      if (this.#internal.has(port) || this.#options.hasUnrecordedClients(to, port)) continue;
      const sources = closed
        .filter(({ local, remote }) => local.port === port || remote.port === port)
        .map(({ local, remote }) => (local.port === port ? remote.port : local.port))
        .filter((source) => !this.#earlierPorts!.has(source));
      if (sources.length < minShortConnections) continue;
      const { size } = new Set(await this.#options.foreignPorts(sources));
      if (size < minShortConnections) continue;
      const what = `${size} connections to port ${port} of ${to} came from neither a proxy nor a client`;
      this.#add({ from: undefined, to, protocol: 'tcp', what });
    }
  }

  /** The kernel does not show who sends to a UDP socket, so any node may, if the socket is a server's. */
  #findDatagramSockets({ udp }: NodeSockets): void {
    const firstEphemeralPort = Number.parseInt(textOf('/proc/sys/net/ipv4/ip_local_port_range'), 10);
    for (const { node: to, local, remote } of udp) {
      if (to === undefined) continue;
      for (const { node: from } of udp.filter((one) => one.remote.port === local.port && staysOnHost(one)))
        if (from !== undefined && from !== to) this.#add(connectedUdpRoute({ from, to }, local.port));
      if (remote.port !== 0) continue;
      // A socket that only sends, such as that of a metrics client, gets any address and an ephemeral port.
      const isServer =
        !isWildcard(local) || local.port < firstEphemeralPort || this.#options.assignedPorts(to).includes(local.port);
      if (isServer)
        this.#add({ from: undefined, to, protocol: 'udp', what: `${to} listens on UDP port ${local.port}` });
      else this.#doubts.set('udp', `${to} has a UDP socket`);
    }
  }

  #findUnixSockets({ unix, multiProcess }: NodeSockets): void {
    for (const { node: to, path, callers } of unix) {
      for (const from of callers) {
        if (from === to) this.#internal.add(path);
        else this.#add({ from, to, protocol: 'unix', what: `${from} connects to the Unix socket ${path} of ${to}` });
      }
      if (multiProcess.has(to)) this.#internal.add(path);
      if (this.#internal.has(path) || callers.length > 0) this.#sampled.delete(path);
      else if (!this.#sampled.has(path)) {
        this.#doubts.set('unix', `${to} listens on the Unix socket ${path}`);
        this.#sampled.set(path, { to, sightings: 0 });
        this.#sampling ??= this.#sampleUnixSockets().catch(() => undefined); // the doubt remains
      }
    }
  }

  async #sampleUnixSockets(): Promise<void> {
    let connected: readonly string[] = [];
    while (!this.#isClosed) {
      const paths = (await readNamedUnixSockets()).map(({ path }) => path);
      const before = connected;
      connected = [...this.#sampled.keys()].filter((path) => paths.indexOf(path) !== paths.lastIndexOf(path));
      for (const path of connected.filter((one) => !before.includes(one))) {
        const socket = this.#sampled.get(path)!;
        const what = `${socket.to} accepts connections on the Unix socket ${path}`;
        if (++socket.sightings >= minUnixSightings)
          this.#add({ from: undefined, to: socket.to, protocol: 'unix', what });
      }
      await wait(unixSampleIntervalMs, undefined, { ref: false });
    }
  }
}

export const connectedUdpRoute = ({ from, to }: Link, port: number): DirectRoute => ({
  from,
  to,
  protocol: 'udp',
  what: `${from} connects a UDP socket to port ${port} of ${to}`,
});

export const staysOnHost = ({ local, remote }: Pick<OwnedSocket, 'local' | 'remote'>): boolean =>
  local.host === remote.host || remote.host.startsWith('127.');

import type { Connections, Link } from '../../../../../../nemesis/cluster.ts';
import { ConnectionDisruptor } from '../../../../../environments/network/connection-disruptor.ts';
import { randomFrom } from '../../../../../support/random.ts';
import type { LatencyProfile } from '../../core/latency-profile.ts';
import { SimulatedNetwork } from '../../core/simulated-network.ts';
import type { Simulation } from '../../core/simulation.ts';
import type { Refusal } from '../refusal.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { Connection } from './connection.ts';
import type { Endpoint, Segment } from './endpoint.ts';
import { shareDispatcher } from './fetch.ts';
import { Host } from './host.ts';
import { PortTable } from './port-table.ts';
import type { ServerHandle } from './server-handle.ts';

export interface TcpNetworkOptions {
  readonly runtime: { readonly clients: SimulatedProcess; abort(error: Error): void };
  readonly simulation: Simulation;
  readonly seed: number;
  readonly latencyProfile: LatencyProfile;
  /** The node to which each port is assigned. */
  readonly ports: ReadonlyMap<number, string>;
}

/** The latency of a connection within one process. */
const localLatencyMs = 0.01;
/** The IP and TCP headers of a segment. */
const headerBytes = 52;
/** How long a process may take to listen on a port that is not assigned, after another has dialed it. */
export const unknownPortGraceMs = 5000;

/** TCP between simulated processes, over the links of a `SimulatedNetwork`. */
export class TcpNetwork {
  readonly links: SimulatedNetwork;
  readonly ports: PortTable<ServerHandle>;
  readonly #options: TcpNetworkOptions;
  readonly #disruptors = new Map<string, { readonly link: Link; readonly disruptor: ConnectionDisruptor }>();
  readonly #usedLinks = new Map<string, Link>();

  constructor(options: TcpNetworkOptions) {
    const { simulation, seed, latencyProfile, runtime } = options;
    this.#options = options;
    this.ports = new PortTable(options.ports);
    const deliver = (from: string, to: string, segment: unknown): void => this.#deliver(from, to, segment as Segment);
    this.links = new SimulatedNetwork({ simulation, seed, latencyProfile, deliver });
    this.attach(runtime.clients);
    shareDispatcher(runtime.clients);
  }

  attach(process: SimulatedProcess): void {
    new Host(process, this);
  }

  isListening(node: string): boolean {
    return this.ports.isListening(node);
  }

  /** The links over which a connection has been opened. */
  get usedLinks(): readonly Link[] {
    return [...this.#usedLinks.values()];
  }

  /** Must be used in the clients' process, whose clock and timers the disruptors use. */
  connections(routes: readonly Link[]): Connections {
    const { simulation } = this.#options;
    return {
      routes: () => routes,
      disrupt: (chosen, disruption) =>
        simulation.atOnce(() => {
          for (const { disruptor } of this.#disruptors.values()) disruptor.forget(disruption.kind);
          for (const { from, to } of chosen) this.#disruptor(from, to).start(disruption);
        }),
      restore: (kind) =>
        simulation.atOnce(() => {
          for (const { disruptor } of this.#disruptors.values()) disruptor.stop(kind);
        }),
      events: async (kind) =>
        [...this.#disruptors.values()].flatMap(({ link, disruptor }) =>
          disruptor.agesMs(kind).map((agoMs) => ({ ...link, agoMs })),
        ),
    };
  }

  transmit(segment: Segment): void {
    const { host, peer, target, remote } = segment.from;
    const from = host.process.name;
    const to = peer?.host.process.name ?? this.ports.owner(target!, remote?.address) ?? from;
    segment.sequence = segment.from.sentSegments++;
    this.#carry(from, to, segment);
  }

  abort(refusal: Refusal): void {
    this.#options.runtime.abort(refusal);
  }

  /** A port on which nothing ever listens belongs to a service outside the cluster, such as a database. */
  expectListener({ process }: Host, port: number, refusal: Refusal): void {
    if (!process.isAlive) return;
    process.softRefusal = refusal;
    this.#options.simulation.after(unknownPortGraceMs, () => {
      if (this.ports.owner(port) === undefined) this.abort(refusal);
      else if (process.softRefusal === refusal) process.softRefusal = undefined;
    });
  }

  #carry(from: string, to: string, segment: Segment): void {
    if (from === to) this.#options.simulation.after(localLatencyMs, () => this.#deliver(from, to, segment));
    else this.links.send(from, to, segment, headerBytes + (segment.nominalBytes ?? segment.bytes?.length ?? 0));
  }

  #deliver(from: string, to: string, segment: Segment): void {
    const sender = segment.from;
    if (segment.kind === 'syn') this.#answer(from, to, sender);
    else if (sender.peer !== undefined) sender.peer.receive(segment);
    else if (segment.kind === 'reset') sender.onReset();
  }

  #answer(from: string, to: string, dialer: Endpoint): void {
    if (dialer.state !== 'connecting' || dialer.isAnswered) return;
    dialer.isAnswered = true;
    const listener = this.ports.listener(dialer.target!, dialer.remote?.address);
    if (listener === undefined) {
      // There is no other end, so the refusal names the dialer itself.
      this.#carry(to, from, { kind: 'reset', from: dialer, bytes: undefined, sequence: 0 });
      return;
    }
    listener.establish(dialer);
    const { name } = listener.host.process;
    if (name === from) return;
    this.#usedLinks.set(`${from}>${name}`, { from, to: name });
    dialer.connection = new Connection(dialer, this.#disruptor(from, name));
  }

  #disruptor(from: string, to: string): ConnectionDisruptor {
    const key = `${from}>${to}`;
    if (!this.#disruptors.has(key)) {
      const disruptor = new ConnectionDisruptor(randomFrom(this.#options.seed, `${key} replies`));
      this.#disruptors.set(key, { link: { from, to }, disruptor });
    }
    return this.#disruptors.get(key)!.disruptor;
  }
}

import type { Link, LinkProbe, LinkQuality } from '../../../nemesis/cluster.ts';
import { randomFrom } from '../../support/random.ts';
import type { LatencyProfile } from './latency-profile.ts';
import { SimulatedLink } from './simulated-link.ts';
import type { Simulation } from './simulation.ts';

const probeTimeoutMs = 300;
/** Most duplicated and reordered messages arrive within this time. */
const volleyMs = 200;

type Deliver = (from: string, to: string, message: unknown) => void;

export interface SimulatedNetworkContext {
  readonly simulation: Simulation;
  readonly latencyProfile: LatencyProfile;
  readonly seed: number;
  /** Delivers a message to the named node, if it exists. */
  readonly deliver: Deliver;
}

/** The directed links between nodes. */
export class SimulatedNetwork {
  readonly #simulation: Simulation;
  readonly #latencyProfile: LatencyProfile;
  readonly #seed: number;
  readonly #deliver: Deliver;
  /** By sender, then by receiver. */
  readonly #links = new Map<string, Map<string, SimulatedLink>>();

  constructor({ simulation, latencyProfile, seed, deliver }: SimulatedNetworkContext) {
    this.#simulation = simulation;
    this.#latencyProfile = latencyProfile;
    this.#seed = seed;
    this.#deliver = deliver;
  }

  send(from: string, to: string, message: unknown, bytes?: number): void {
    this.#link(from, to).send(message, bytes);
  }

  /** Cuts exactly these links and heals all others. */
  cut(links: readonly Link[]): void {
    const toCut = new Set(links.map(({ from, to }) => this.#link(from, to)));
    for (const link of this.#all()) {
      if (toCut.has(link)) link.cut();
      else link.heal();
    }
  }

  shape(links: readonly Link[], quality: LinkQuality): void {
    for (const { from, to } of links) this.#link(from, to).shape(quality);
  }

  unshape(): void {
    for (const link of this.#all()) link.unshape();
  }

  /** Measures one direction only: the reply does not travel over any link. */
  async probe(requested: Link, payloadBytes: number): Promise<LinkProbe> {
    const link = this.#link(requested.from, requested.to);
    const sentMs = this.#simulation.nowMs();
    const timeoutMs = probeTimeoutMs + slackOf(link.quality, payloadBytes);
    return new Promise((resolve) => {
      const timeout = this.#simulation.after(timeoutMs, () => {
        resolve({ link: requested, state: 'cut', how: `no reply within ${timeoutMs} ms` });
      });
      const arrive = (): void => {
        timeout.cancel();
        const roundTripMs = this.#simulation.nowMs() - sentMs;
        resolve({ link: requested, state: 'through', roundTripMs, how: `replied in ${roundTripMs.toFixed(1)} ms` });
      };
      link.probe([{ content: ' '.repeat(payloadBytes), arrive }]);
    });
  }

  /** Sends a burst of numbered probes, and resolves to the numbers that arrive within `volleyMs`, in arrival order. */
  volley({ from, to }: Link, probes: number): Promise<readonly number[]> {
    const arrived: number[] = [];
    const numbered = Array.from({ length: probes }, (_, at) => ({
      content: '',
      arrive: () => void arrived.push(at + 1),
    }));
    this.#link(from, to).probe(numbered);
    return new Promise((resolve) => this.#simulation.after(volleyMs, () => resolve([...arrived])));
  }

  #all(): SimulatedLink[] {
    return [...this.#links.values()].flatMap((links) => [...links.values()]);
  }

  #link(from: string, to: string): SimulatedLink {
    return this.#links.get(from)?.get(to) ?? this.#createLink(from, to);
  }

  #createLink(from: string, to: string): SimulatedLink {
    const link = new SimulatedLink({
      simulation: this.#simulation,
      latency: this.#latencyProfile.latency(from, to),
      deliver: (message) => this.#deliver(from, to, message),
      random: (purpose) => randomFrom(this.#seed, `${from}>${to} ${purpose}`),
    });
    const links = this.#links.get(from) ?? new Map<string, SimulatedLink>();
    this.#links.set(from, links.set(to, link));
    return link;
  }
}

/** Extra probe time, so that a slow link is not mistaken for a cut one. */
function slackOf(quality: LinkQuality, payloadBytes: number): number {
  const { delayMs = 0, jitterMs = 0, loss = 0, reordering = 0, bytesPerSecond } = quality;
  const queueMs = bytesPerSecond === undefined ? 0 : 1000 + (1000 * payloadBytes) / bytesPerSecond;
  return delayMs + jitterMs + queueMs + (loss > 0 || reordering > 0 ? 1000 : 0);
}

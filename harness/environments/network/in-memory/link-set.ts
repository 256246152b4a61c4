import type { ActivityCounter, Link, LinkProbe, LinkQuality } from '../../../../nemesis/cluster.ts';
import type { Time } from '../../../support/time.ts';

const probeTimeoutMs = 300;
/** Most duplicated and reordered messages arrive within this time. */
const volleyMs = 200;
/** The maximum extra delay of a duplicated or reordered message. */
export const maxOutOfBandDelayMs = 1000;

export interface Packet {
  readonly content: unknown;
  /** Determines the transfer time on a bandwidth-limited link. The default is the JSON length of the content. */
  readonly bytes?: number | undefined;
  readonly arrive: (content: unknown) => void;
}

/** One direction between two nodes. */
export interface NetworkLink {
  readonly quality: LinkQuality;
  send(message: unknown, bytes?: number): void;
  /** Probes are subject to the same faults as messages, and never affect them. */
  probe(probes: readonly Packet[]): void;
  cut(): void;
  heal(): void;
  shape(quality: LinkQuality): void;
  unshape(): void;
}

export type LinkClock = Pick<Time, 'after'> & { nowMs(): number };

/** The directed links of a network that exists inside the harness, and the measurements of their faults. */
export class LinkSet {
  readonly #time: LinkClock;
  readonly #createLink: (from: string, to: string) => NetworkLink;
  /** By sender, then by receiver. */
  readonly #links = new Map<string, Map<string, NetworkLink>>();
  readonly #cut = new Set<NetworkLink>();
  /** The messages that were sent over each link while it was not cut. */
  readonly #sent = new Map<NetworkLink, number>();

  constructor(time: LinkClock, createLink: (from: string, to: string) => NetworkLink) {
    this.#time = time;
    this.#createLink = createLink;
  }

  send(from: string, to: string, message: unknown, bytes?: number): void {
    const link = this.#link(from, to);
    if (!this.#cut.has(link)) this.#sent.set(link, (this.#sent.get(link) ?? 0) + 1);
    link.send(message, bytes);
  }

  get traffic(): ActivityCounter[] {
    const counters: ActivityCounter[] = [];
    for (const [from, links] of this.#links)
      for (const [to, link] of links) counters.push({ kind: 'traffic', from, to, count: this.#sent.get(link) ?? 0 });
    return counters;
  }

  /** Cuts exactly these links and heals all others. */
  cut(links: readonly Link[]): void {
    this.#cut.clear();
    for (const { from, to } of links) this.#cut.add(this.#link(from, to));
    for (const link of this.#all()) {
      if (this.#cut.has(link)) link.cut();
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
    const sentMs = this.#time.nowMs();
    const timeoutMs = probeTimeoutMs + slackOf(link.quality, payloadBytes);
    return new Promise((resolve) => {
      const timeout = this.#time.after(timeoutMs, () => {
        resolve({ link: requested, state: 'cut', how: `no reply within ${timeoutMs} ms` });
      });
      const arrive = (): void => {
        timeout.cancel();
        const roundTripMs = this.#time.nowMs() - sentMs;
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
    return new Promise((resolve) => this.#time.after(volleyMs, () => resolve([...arrived])));
  }

  #all(): NetworkLink[] {
    return [...this.#links.values()].flatMap((links) => [...links.values()]);
  }

  #link(from: string, to: string): NetworkLink {
    return this.#links.get(from)?.get(to) ?? this.#add(from, to);
  }

  #add(from: string, to: string): NetworkLink {
    const link = this.#createLink(from, to);
    const links = this.#links.get(from) ?? new Map<string, NetworkLink>();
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

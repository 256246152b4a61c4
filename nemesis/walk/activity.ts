/**
 * Notices which nodes and links take part in an operation, without knowing its protocol. A source is a link, the syncs of
 * a node, or one kind of line in a node's log. It stands out if it was quiet before the operation, or much quieter.
 */
import type { NodeName } from '../cluster.ts';
import type { Stage } from '../fault.ts';

/** The ends of a link, or one node twice. */
export interface Sighting {
  readonly from: NodeName;
  readonly to: NodeName;
}

/** A busy source stands out once it exceeds its peak by this factor, as a link does that carries a snapshot. */
const burstFactor = 4;
const maxLinePrefix = 120;
const maxSources = 2000;

interface Source extends Sighting {
  count: number;
  /** The count at the previous poll. */
  polled: number;
  /** Its largest increase between two polls while it was calibrated. */
  peak: number;
}

/** Lines that differ only in their times, numbers and identifiers are of one kind. */
const kindOfLine = (line: string): string => line.slice(0, maxLinePrefix).replaceAll(/\S*\d\S*/g, '#');

export class ActivityWatch {
  readonly #stage: Stage;
  readonly #pollMs: number;
  readonly #sources = new Map<string, Source>();
  readonly #closed = new AbortController();

  /** The caller must close it. */
  constructor(stage: Stage, pollMs: number) {
    this.#stage = stage;
    this.#pollMs = pollMs;
    stage.logs?.follow?.((node, line) => {
      if (this.#sources.size < maxSources) this.#sourceOf(`${node} logs ${kindOfLine(line)}`, node, node).count++;
    }, this.#closed.signal);
  }

  close(): void {
    this.#closed.abort('closed');
  }

  /** Learns what is usual. */
  async calibrate(forMs: number): Promise<void> {
    const { time, signal } = this.#stage;
    await this.#poll();
    for (const endMs = time.nowMs() + forMs; time.nowMs() < endMs && !signal.aborted; ) {
      await time.sleep(this.#pollMs, signal);
      for (const [source, increase] of await this.#poll()) source.peak = Math.max(source.peak, increase);
    }
  }

  /** Waits for one poll, and returns the sources that stand out in it. */
  async next(): Promise<Sighting[]> {
    await this.#stage.time.sleep(this.#pollMs, this.#stage.signal);
    const increases = await this.#poll();
    return increases.filter(([{ peak }, increase]) => increase > burstFactor * peak).map(([source]) => source);
  }

  async #poll(): Promise<[Source, increase: number][]> {
    for (const { kind, from, to, count } of (await this.#stage.cluster.activity?.()) ?? [])
      this.#sourceOf(`${kind} ${from} ${to}`, from, to).count = count;
    const increases: [Source, number][] = [];
    for (const source of this.#sources.values()) {
      if (source.count > source.polled) increases.push([source, source.count - source.polled]);
      source.polled = source.count;
    }
    return increases;
  }

  #sourceOf(name: string, from: NodeName, to: NodeName): Source {
    const source = this.#sources.get(name) ?? { from, to, count: 0, polled: 0, peak: 0 };
    this.#sources.set(name, source);
    return source;
  }
}

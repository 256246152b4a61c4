import type { Health, Statuses } from '../../../system-under-test/contract/health.ts';
import { nsPerMs, sleep, type Time } from '../../support/time.ts';
import { leaderIn } from '../readiness.ts';

export interface LeaderSighting {
  readonly node: string;
  readonly atNs: number;
}

export interface StoppedReplica {
  readonly node: string;
  /** When it first reported its last index. */
  readonly atNs: number;
}

const sampleEveryMs = 1000;

/** What the nodes reported during a run: who led, and when each replica last applied an entry. */
export class StatusLog {
  readonly #leaders: (LeaderSighting & { readonly term: number | undefined })[] = [];
  readonly #applied = new Map<string, { readonly index: number; readonly atNs: number }>();

  /** The first leader, and each change. A node that is elected again in a later term is a change. */
  get leaders(): readonly LeaderSighting[] {
    return this.#leaders;
  }

  get hasIndexes(): boolean {
    return this.#applied.size > 0;
  }

  record(health: Health, statuses: Statuses, atNs: number): void {
    const leader = leaderIn(health, statuses);
    if (leader !== undefined) this.#recordLeader(leader, statuses.get(leader)?.term, atNs);
    for (const [node, status] of statuses) {
      const index = status?.applied;
      if (index !== undefined && index !== this.#applied.get(node)?.index) this.#applied.set(node, { index, atNs });
    }
  }

  #recordLeader(node: string, term: number | undefined, atNs: number): void {
    const last = this.#leaders.at(-1);
    // A deposed leader may be the only one to claim the role for a moment.
    const isDeposed = (term ?? 0) < (last?.term ?? 0);
    if (!isDeposed && (last?.node !== node || last.term !== term)) this.#leaders.push({ node, term, atNs });
  }

  /** Records the statuses once a second, until `stop` is aborted. */
  async sample(health: Health, query: () => Promise<Statuses>, time: Time, stop: AbortSignal): Promise<void> {
    for (await sleep(time, sampleEveryMs, stop); !stop.aborted; await sleep(time, sampleEveryMs, stop)) {
      const atNs = Math.round(time.nowNs());
      // The wait for recovery reports an error that persists.
      const statuses = await query().catch(() => undefined);
      if (statuses !== undefined && !stop.aborted) this.record(health, statuses, atNs);
    }
  }

  /** The nodes that are behind the others in `statuses`, and have applied nothing for a while. */
  stoppedIn(statuses: Statuses, nowNs: number): StoppedReplica[] {
    const highest = Math.max(...Array.from(statuses.values(), (status) => status?.applied ?? 0));
    return [...this.#applied]
      .filter(([node]) => statuses.get(node) !== undefined)
      .filter(([, { index, atNs }]) => index < highest && nowNs - atNs >= sampleEveryMs * nsPerMs)
      .map(([node, { atNs }]) => ({ node, atNs }))
      .sort((a, b) => a.atNs - b.atNs);
  }
}

/** Observes whether the actions of a replay hit the system, by the same means as the faults of a run. */
import { type Action, definitionOf } from '../../../nemesis/actions/action.ts';
import { isPossible } from '../../../nemesis/actions/replay.ts';
import type { Cluster, HitCheck, Miss } from '../../../nemesis/cluster.ts';
import { startObserving } from '../../../nemesis/confirm-hit.ts';
import { observeAll } from '../../../nemesis/fault.ts';
import type { RoleTracker } from './role-tracker.ts';

export class ReplayHits {
  readonly #cluster: Cluster;
  /** By kind of action, or by the name of an admin action. Each is called once, at the end. */
  readonly #checks = new Map<string, HitCheck[]>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  get isEmpty(): boolean {
    return this.#checks.size === 0;
  }

  /** Links are observed throughout, because traffic may be rare. Undefined if there is nothing to wait for. */
  observeLinks(actions: readonly Action[], roles: RoleTracker | undefined): Promise<void> | undefined {
    const observation = observeAll(
      (['cut', 'shape'] as const).map((effect) => {
        const recorded = actions.flatMap((action) => (action.kind === effect ? action.links : []));
        const links = (roles?.possibleLinks(recorded) ?? recorded).map(([from, to]) => ({ from, to }));
        return links.length === 0 ? undefined : this.#cluster.hits?.links?.(links, effect);
      }),
    );
    return observation && startObserving(observation).then((check) => this.#add('link faults', check));
  }

  /** See `ReplayOptions.observe`. It does not delay the action. */
  readonly observe = (action: Action): ((error: Error | undefined) => void) | undefined => {
    const { hits, administration } = this.#cluster;
    const subject = action.kind === 'administer' ? `admin action ${action.order}` : action.kind;
    if (!isPossible(action, this.#cluster)) {
      this.#add(subject, async () => impossible(subject));
      return undefined;
    }
    const observation = hits && definitionOf(action.kind).observe?.({ ...hits, ...hits.urgent }, action);
    const check = observation && startObserving(observation);
    if (check === undefined && !(action.kind === 'administer' && administration?.isUserDefined?.())) return undefined;
    return (error) => {
      if (error !== undefined) return this.#add(subject, async () => failed(subject, error));
      // A survivor of a kill shows only now, and the use of a disk or a clock only later.
      const early = check?.then((start) => start());
      this.#add(subject, async () => {
        const miss = await early;
        return miss === undefined || miss.kind === 'bypassed' ? miss : (await check)?.();
      });
    };
  };

  /** As in a run, one hit proves a kind of action, unless the system bypassed another. */
  async misses(): Promise<Map<string, Miss>> {
    const misses = new Map<string, Miss>();
    for (const [subject, checks] of this.#checks) {
      const results = await Promise.all(checks.map((check) => check()));
      const unconfirmed = results.includes(undefined) ? undefined : results.find((one) => one?.kind === 'unconfirmed');
      const miss = results.find((one) => one?.kind === 'bypassed') ?? unconfirmed;
      if (miss !== undefined) misses.set(subject, miss);
    }
    return misses;
  }

  #add(subject: string, check: HitCheck): void {
    const checks = this.#checks.get(subject) ?? [];
    checks.push(check);
    this.#checks.set(subject, checks);
  }
}

const impossible = (subject: string): Miss => ({
  kind: 'unconfirmed',
  what: `${subject} is not possible here`,
  remedy: 'replay it with the system and the environment of the recorded run',
});

const failed = (subject: string, { message }: Error): Miss => ({
  kind: 'unconfirmed',
  what: `${subject} failed: ${message}`,
  remedy: 'fix the cause of that error in the system or its definition',
});

/** Finds the kinds of operation that keep failing while others succeed, as writes do on a read-only server. */

/** Both the failures and the successes of other operations, since the last success of the failing ones. */
const minCount = 10;

/** A kind of operation, at one node or at all. */
export interface Streak {
  readonly f: string;
  readonly node?: string;
  hasSucceeded: boolean;
  /** Since the last success. */
  failures: number;
  /** All successes of the run before the first of these failures. */
  successesBefore: number;
  /** When the first of them ended. */
  sinceNs: number;
}

export class StalledOperations {
  readonly #streaks = new Map<string, Streak>();
  #successes = 0;

  /** `node` is undefined unless that node must serve the operation. */
  record(f: string, node: string | undefined, isOk: boolean, nowNs = 0): void {
    this.#extend(f, { f }, isOk, nowNs);
    if (node !== undefined) this.#extend(`${f} ${node}`, { f, node }, isOk, nowNs);
    if (isOk) this.#successes++;
  }

  #extend(key: string, subject: Pick<Streak, 'f' | 'node'>, isOk: boolean, nowNs: number): void {
    let streak = this.#streaks.get(key);
    if (streak === undefined) {
      streak = { ...subject, hasSucceeded: false, failures: 0, successesBefore: 0, sinceNs: 0 };
      this.#streaks.set(key, streak);
    }
    if (streak.failures === 0) Object.assign(streak, { successesBefore: this.#successes, sinceNs: nowNs });
    streak.failures = isOk ? 0 : streak.failures + 1;
    streak.hasSucceeded ||= isOk;
  }

  /** Since when something has failed that may be expected to work. Infinite if nothing fails. */
  get failingSinceNs(): number {
    const failing = [...this.#streaks.values()].filter(
      ({ node, failures, hasSucceeded }) => failures > 0 && (node === undefined || hasSucceeded),
    );
    return Math.min(...failing.map(({ sinceNs }) => sinceNs));
  }

  /** The streaks of these kinds of operation, however short. */
  of(kinds: readonly string[]): readonly Readonly<Streak>[] {
    return kinds.flatMap((f) => this.#streaks.get(f) ?? []).filter(({ failures }) => failures > 0);
  }

  /** The streaks go on counting. */
  get stalled(): readonly Readonly<Streak>[] {
    return [...this.#streaks.values()].filter(
      ({ failures, successesBefore }) => Math.min(failures, this.#successes - successesBefore) >= minCount,
    );
  }
}

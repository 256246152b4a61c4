/** Finds the kinds of operation that keep failing while others succeed, as writes do on a read-only server. */

/** Both the failures of one kind and the successes of others, since that kind last succeeded. */
const minCount = 10;

export class StalledOperations {
  readonly #streaks = new Map<string, { failures: number; readonly successesBefore: number }>();
  #successes = 0;

  succeeded(f: string): void {
    this.#streaks.delete(f);
    this.#successes++;
  }

  failed(f: string): void {
    const streak = this.#streaks.get(f) ?? { failures: 0, successesBefore: this.#successes };
    streak.failures++;
    this.#streaks.set(f, streak);
  }

  /** Since the last success. */
  failuresOf(f: string): number {
    return this.#streaks.get(f)?.failures ?? 0;
  }

  isStalled(f: string): boolean {
    const streak = this.#streaks.get(f);
    return streak !== undefined && Math.min(streak.failures, this.#successes - streak.successesBefore) >= minCount;
  }
}

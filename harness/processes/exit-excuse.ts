/** A process may exit while its disk fails, and shortly afterwards, since an orderly shutdown takes time. */
import type { NodeName } from '../../nemesis/cluster.ts';

export const graceMs = 5000;

export class ExitExcuse {
  #untilMs = -Infinity;
  #pausedAtMs: number | undefined;

  get applies(): boolean {
    return this.#nowMs < this.#untilMs;
  }

  begin(): void {
    this.#untilMs = Infinity;
  }

  /** Starts the grace period. Heals are repeated, which must not extend it. */
  end(): void {
    this.#untilMs = Math.min(this.#untilMs, this.#nowMs + graceMs);
  }

  /** A paused process cannot exit, so the pause does not count towards the grace period. */
  pause(): void {
    this.#pausedAtMs ??= performance.now();
  }

  resume(): void {
    if (this.#pausedAtMs !== undefined) this.#untilMs += performance.now() - this.#pausedAtMs;
    this.#pausedAtMs = undefined;
  }

  get #nowMs(): number {
    return this.#pausedAtMs ?? performance.now();
  }
}

export function excusedExitNote(node: NodeName, how: string): string {
  return `${node} terminated with ${how} during a disk fault or within ${graceMs / 1000} s of its end, which does not count as a crash`;
}

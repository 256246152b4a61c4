/** A process may exit while its disk fails, and shortly afterwards, since an orderly shutdown takes time. */

import type { NodeName } from '../../nemesis/cluster.ts';
import { noSpace } from '../support/disk-errors.ts';

export const graceMs = 5000;

export class ExitExcuse {
  #untilMs = -Infinity;
  #pausedAtMs: number | undefined;

  get applies(): boolean {
    return this.#nowMs < this.#untilMs;
  }

  /** The fault has been healed, so its heal will not restart a process that exits now. */
  get isHealed(): boolean {
    return Number.isFinite(this.#untilMs);
  }

  /** A shutdown may outlast the grace period, but then its last error must name the fault as the cause. */
  coversExit(exitMessage: () => string): boolean {
    const hasMetFault = this.#untilMs !== -Infinity;
    return this.applies || (hasMetFault && noSpace.test(exitMessage()));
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

export function excusedExitNote(node: NodeName, how: string, isHealed = false): string {
  const exit = `${node} terminated with ${how}`;
  if (!isHealed) return `${exit} during a disk fault, which does not count as a crash`;
  const rule = `within ${graceMs / 1000} s or with a last error that no space is left`;
  return `${exit} after a disk fault, the assumed cause: an exit ${rule} does not count as a crash`;
}

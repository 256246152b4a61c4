/** When the load of a run ends: at its time limit, unless its faults are late or it still lacks evidence. */
import { nsPerMs } from '../../support/time.ts';
import type { RunState } from '../run-state.ts';
import { untilEnoughOperations } from './missing-evidence.ts';

interface LoadEndOptions {
  /** The time limit. */
  readonly endNs: number;
  /** See `makeUpMsOf`. With 0, the load does not wait for the faults. */
  readonly makeUpMs: number;
  /** Aborted once the load has ended, for any reason. */
  readonly stop: AbortSignal;
  readonly end: () => void;
}

export class LoadEnd {
  readonly #state: RunState;
  readonly #options: LoadEndOptions;
  #timers: { cancel(): void }[] = [];
  #overtime: Disposable | undefined;
  #extensionMs = 0;
  #isDue = false;
  #haveFaultsEnded = false;

  constructor(state: RunState, options: LoadEndOptions) {
    this.#state = state;
    this.#options = options;
    options.stop.addEventListener('abort', () => {
      this.#cancel();
      this.#overtime?.[Symbol.dispose]();
    });
  }

  /** The faults need this much time beyond the limit. */
  extend(extensionMs: number): void {
    const { endNs, makeUpMs, stop } = this.#options;
    const { time } = this.#state.options.environment;
    this.#cancel();
    if (stop.aborted) return;
    this.#extensionMs = extensionMs;
    this.#isDue = false;
    const untilLimitMs = (endNs - time.nowNs()) / nsPerMs;
    this.#timers.push(time.after(Math.max(0, extensionMs + untilLimitMs), () => this.#onDue()));
    if (makeUpMs > 0) this.#timers.push(time.after(Math.max(0, untilLimitMs), () => this.#announceOvertime()));
  }

  faultsEnded(): void {
    this.#haveFaultsEnded = true;
    if (this.#isDue) void this.#endWithEvidence(true);
  }

  #cancel(): void {
    for (const timer of this.#timers.splice(0)) timer.cancel();
  }

  get #dueNs(): number {
    return this.#options.endNs + this.#extensionMs * nsPerMs;
  }

  #announceOvertime(): void {
    const state = this.#state;
    const leftMs = (): number => (this.#dueNs - state.nowNs) / nsPerMs;
    this.#overtime ??= state.waitFor('the last faults, which are behind schedule', leftMs);
  }

  #onDue(): void {
    if (this.#options.makeUpMs === 0) this.#end(this.#extensionMs > 0);
    else if (this.#haveFaultsEnded) void this.#endWithEvidence(this.#extensionMs > 0);
    else this.#isDue = true;
  }

  async #endWithEvidence(isLate: boolean): Promise<void> {
    const { makeUpMs, stop } = this.#options;
    const hasWaited = await untilEnoughOperations(this.#state, this.#dueNs + makeUpMs * nsPerMs, stop);
    if (!stop.aborted) this.#end(isLate || hasWaited);
  }

  #end(isLate: boolean): void {
    if (isLate) this.#state.activeRecording.loadEnded();
    this.#options.end();
  }
}

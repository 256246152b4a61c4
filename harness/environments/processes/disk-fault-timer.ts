import type { ExitFault } from '../../store/observations.ts';

/** Records whether one process has met a full or failing disk, and when that ended. */
export class DiskFaultTimer {
  readonly #nowMs: () => number;
  #hasBegun = false;
  #healedAtMs: number | undefined;

  constructor(nowMs = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  begin(): void {
    this.#hasBegun = true;
    this.#healedAtMs = undefined;
  }

  /** Heals are repeated, and the first one counts. */
  end(): void {
    this.#healedAtMs ??= this.#nowMs();
  }

  /** For an exit at this moment. */
  get faults(): ExitFault[] {
    if (!this.#hasBegun) return [];
    if (this.#healedAtMs === undefined) return [{ kind: 'disk' }];
    return [{ kind: 'healed-disk', agoMs: this.#nowMs() - this.#healedAtMs }];
  }
}

/** No heal is left that would restart the node, so its environment must. */
export const needsRestart = (faults: readonly ExitFault[]): boolean =>
  faults.length > 0 && faults.every(({ kind }) => kind === 'healed-disk');

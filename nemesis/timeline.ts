/** The times of a running schedule, which is postponed when a fault needs longer than its turn. */
export class Timeline {
  /** How much later than planned the remaining turns start. */
  lateMs = 0;
  readonly #plannedEndMs: number;
  readonly #maxExtensionMs: number;
  readonly #onExtension: ((extensionMs: number) => void) | undefined;
  #extensionMs: number;
  #lastEndMs: number | undefined;

  /** Starts with the full extension. */
  constructor(plannedEndMs: number, maxExtensionMs: number, onExtension?: (extensionMs: number) => void) {
    this.#plannedEndMs = plannedEndMs;
    this.#maxExtensionMs = maxExtensionMs;
    this.#extensionMs = maxExtensionMs;
    this.#onExtension = onExtension;
  }

  /** No turn runs past this time. */
  get endMs(): number {
    return this.#lastEndMs ?? this.#plannedEndMs + this.#extensionMs;
  }

  /** For the turns after the schedule. */
  allowUntil(endMs: number): void {
    this.#lastEndMs = endMs;
  }

  /** Allows the full extension until the next call of `postpone`. */
  extend(): void {
    this.#setExtension(this.#maxExtensionMs);
  }

  postpone(byMs: number): void {
    this.lateMs += Math.max(0, byMs);
    this.#setExtension(Math.min(this.lateMs, this.#maxExtensionMs));
  }

  #setExtension(ms: number): void {
    this.#extensionMs = ms;
    this.#onExtension?.(ms);
  }
}

import type { Keys, Stored } from './keys.ts';

const maxRenewedKeys = 100;

/** All keys at one moment, or those that differ from `base`. */
export class Snapshot {
  readonly streams: string[] = [];
  /** The keys that expire first. Every restore renews them, so that they do not vanish during an execution. */
  readonly expiring: readonly string[];
  readonly #keys: Keys;
  readonly #base: Snapshot | undefined;
  readonly #atMs = performance.now();

  constructor(keys: Keys, base?: Snapshot) {
    this.#keys = keys;
    this.#base = base;
    const deadlines: [string, number][] = [];
    for (const name of new Set([...keys.keys(), ...(base?.streams ?? [])]))
      for (const { type, expiresAtMs } of this.get(name)) {
        if (type === 'stream') this.streams.push(name);
        if (expiresAtMs !== undefined) deadlines.push([name, expiresAtMs]);
      }
    deadlines.sort((a, b) => a[1] - b[1]);
    this.expiring = deadlines.slice(0, maxRenewedKeys).map(([name]) => name);
  }

  get names(): string[] {
    return [...this.#keys.keys(), ...(this.#base?.names ?? [])];
  }

  /** Since `base`. */
  get changed(): string[] {
    return this.#base === undefined ? [] : [...this.#keys.keys()];
  }

  get(name: string): readonly Stored[] {
    return this.#keys.get(name) ?? this.#base?.get(name) ?? [];
  }

  /** The milliseconds that were left, or 0 for a key that does not expire. */
  ttlOf({ expiresAtMs }: Stored): number {
    return expiresAtMs === undefined ? 0 : Math.max(1, Math.round(expiresAtMs - this.#atMs));
  }
}

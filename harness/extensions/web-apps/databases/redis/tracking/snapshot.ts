import type { Keys, Stored } from './keys.ts';

const maxRenewedKeys = 100;

/** All keys at one moment, or those that differ from `base`. */
export class Snapshot {
  readonly streams: string[] = [];
  /** The keys that expire first. Every restore renews them, so that they do not vanish during an execution. */
  readonly expiring: readonly string[];
  readonly #keys: Keys;
  readonly #base: Snapshot | undefined;

  constructor(keys: Keys, base?: Snapshot) {
    this.#keys = keys;
    this.#base = base;
    const ttls: [string, number][] = [];
    for (const name of new Set([...keys.keys(), ...(base?.streams ?? [])]))
      for (const { type, ttlMs } of this.get(name)) {
        if (type === 'stream') this.streams.push(name);
        if (ttlMs > 0) ttls.push([name, ttlMs]);
      }
    ttls.sort((a, b) => a[1] - b[1]);
    this.expiring = ttls.slice(0, maxRenewedKeys).map(([name]) => name);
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
}

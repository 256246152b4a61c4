import { defined } from '../../contract/defined.ts';
import type { MicroOperation } from '../service/command.ts';

type Mode = 'shared' | 'exclusive';

interface Claim {
  readonly owner: string;
  readonly mode: Mode;
  /** Undefined once the lock is held. */
  granted: (() => void) | undefined;
}

/**
 * One participant's key locks, granted in FIFO order. Owners acquire their locks one at a time in key order, which
 * prevents deadlock.
 */
export class Locks {
  readonly #claims = new Map<string, Claim[]>();
  readonly #keysOf = new Map<string, string[]>();

  /** Calls `then` once the owner holds every lock that the operations need, unless it calls `release` first. */
  acquire(owner: string, ops: readonly MicroOperation[], then: () => void): void {
    const pending = [...modesOf(ops)].sort(([one], [other]) => (one < other ? -1 : 1));
    const keys: string[] = [];
    this.#keysOf.set(owner, keys);
    const next = (): void => {
      const [key, mode] = pending.shift() ?? [];
      if (key === undefined || mode === undefined) {
        then();
        return;
      }
      keys.push(key);
      this.#claim(key, { owner, mode, granted: next });
    };
    next();
  }

  /** Releases the owner's locks and cancels its pending requests. */
  release(owner: string): void {
    const keys = this.#keysOf.get(owner) ?? [];
    this.#keysOf.delete(owner);
    for (const key of keys) {
      const left = defined(this.#claims.get(key), 'each key of an owner has its claim').filter(
        (claim) => claim.owner !== owner,
      );
      if (left.length === 0) this.#claims.delete(key);
      else this.#claims.set(key, left);
    }
    for (const key of keys) this.#grant(key);
  }

  /** Number of locked keys. */
  get size(): number {
    return this.#claims.size;
  }

  #claim(key: string, claim: Claim): void {
    const claims = this.#claims.get(key);
    if (claims === undefined) this.#claims.set(key, [claim]);
    else claims.push(claim);
    this.#grant(key);
  }

  /** Grants the first claim and, if it is shared, all shared claims directly behind it. */
  #grant(key: string): void {
    const claims = this.#claims.get(key) ?? [];
    const end = claims.findIndex(({ mode }) => mode === 'exclusive');
    const holders = claims.slice(0, end === 0 ? 1 : end < 0 ? claims.length : end);
    for (const claim of holders) {
      const { granted } = claim;
      claim.granted = undefined;
      granted?.();
    }
  }
}

/**
 * A key that will be written is locked exclusively from the start, because two concurrent lock upgrades would deadlock.
 */
function modesOf(ops: readonly MicroOperation[]): ReadonlyMap<string, Mode> {
  const modes = new Map<string, Mode>();
  for (const [kind, key] of ops)
    if (kind !== 'r' || !modes.has(key)) modes.set(key, kind === 'r' ? 'shared' : 'exclusive');
  return modes;
}

import type { Value } from '../../../checkers/history/operation.ts';
import { integer, type Random } from '../../support/random.ts';
import type { Generator } from './generator.ts';

export interface TransactionShape {
  /** The kind of write step. The values written to a key are distinct integers, counting from 1. */
  readonly write: 'append' | 'w';
  readonly maxSteps: number;
  /** The number of keys in use at a time. Each is chosen twice as often as the next, which mixes hot and cold keys. */
  readonly activeKeys: number;
  /**
   * A key is replaced after this many writes, so that lists stay short and indeterminate operations do not accumulate.
   */
  readonly writesPerKey: number;
}

interface KeyInUse {
  readonly name: Value;
  readonly written: number;
}

/**
 * Endless transactions of reads and writes over a few keys, as in Elle. Keys are named `series` and a number, or are
 * the integers from `series` on.
 */
export function transactions(shape: TransactionShape, series: string | number): Generator {
  const fresh = (number: number): KeyInUse => ({
    name: typeof series === 'number' ? series + number : `${series}${number}`,
    written: 0,
  });
  const go = (keys: readonly KeyInUse[], created: number): Generator => ({
    next({ free, random }) {
      let inUse = keys;
      let used = created;
      const steps = Array.from({ length: integer(random, 1, shape.maxSteps + 1) }, (): Value => {
        const at = drawKey(random, inUse.length);
        const { name, written } = inUse[at]!;
        if (random() < 0.5) return ['r', name, null];
        const value = written + 1;
        const after = value < shape.writesPerKey ? { name, written: value } : fresh(used++);
        inUse = inUse.with(at, after);
        return [shape.write, name, value];
      });
      return { kind: 'operation', worker: free[0]!, operation: { f: 'txn', value: steps }, rest: go(inUse, used) };
    },
    update() {
      return this;
    },
  });
  return go(
    Array.from({ length: shape.activeKeys }, (_, number) => fresh(number)),
    shape.activeKeys,
  );
}

function drawKey(random: Random, keys: number): number {
  let at = 0;
  while (at < keys - 1 && random() < 0.5) at++;
  return at;
}

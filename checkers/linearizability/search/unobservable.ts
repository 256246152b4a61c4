import type { Part } from '../part.ts';
import { DROPPED } from './class-table.ts';
import {
  DENIES,
  type EffectColumns,
  EXCHANGES,
  MAY_EXCHANGE,
  NO_VALUE,
  OBSERVES,
  OPAQUE,
  REPLACES,
  WRITES,
} from './effects.ts';

/**
 * R6, before the search: drops unobservable indeterminate operations. A value is *needed* if a definite operation needs
 * it, if it may have replaced a value that an operation denies, or if an indeterminate exchange turns it into a needed
 * value. An indeterminate operation that writes no needed value can be removed from any linearization: nothing needed
 * its value while it was present, and indeterminate exchanges from the preceding value, which would now succeed, can be
 * removed as well.
 *
 * Nothing is dropped unless the model declares the effect of every operation in the part. O(operations).
 */
export function dropUnobservable(part: Pick<Part, 'definite'>, classOf: Int32Array, effects: EffectColumns): void {
  const unknown: number[] = [];
  for (let op = 0; op < classOf.length; op++) {
    const opClass = classOf[op]!;
    if (opClass === DROPPED) continue;
    if (effects.kinds[opClass] === OPAQUE) return;
    if (part.definite[op] === 0) unknown.push(op);
  }
  if (unknown.length === 0) return;
  const needed = neededValues(part, classOf, unknown, effects);
  for (const op of unknown) if (!needed.has(effects.makes[classOf[op]!]!)) classOf[op] = DROPPED;
}

function neededValues(
  part: Pick<Part, 'definite'>,
  classOf: Int32Array,
  unknown: readonly number[],
  effects: EffectColumns,
): ReadonlySet<number> {
  const { kinds, needs, makes } = effects;
  const needed = new Set<number>();
  const refused = new Set<number>();
  for (let op = 0; op < classOf.length; op++) {
    const opClass = classOf[op]!;
    if (opClass === DROPPED || part.definite[op] === 0) continue;
    const kind = kinds[opClass]!;
    if (kind === OBSERVES || kind === EXCHANGES || kind === MAY_EXCHANGE) needed.add(needs[opClass]!);
    if (kind === DENIES || kind === REPLACES || kind === MAY_EXCHANGE) refused.add(needs[opClass]!);
  }
  if (refused.size > 0) {
    for (const op of unknown) {
      const opClass = classOf[op]!;
      const value = makes[opClass]!;
      const isExchange = kinds[opClass] === EXCHANGES || kinds[opClass] === MAY_EXCHANGE;
      if (isExchange && !refused.has(needs[opClass]!)) continue;
      if (value !== NO_VALUE && isOther(refused, value)) needed.add(value);
    }
  }
  closeBackwards(needed, classOf, unknown, effects);
  return needed;
}

/** Whether some value of the set differs from this one. */
const isOther = (values: ReadonlySet<number>, value: number) => values.size > 1 || !values.has(value);

/** Adds the values from which indeterminate exchanges produce needed values. */
function closeBackwards(
  needed: Set<number>,
  classOf: Int32Array,
  unknown: readonly number[],
  { kinds, needs, makes }: EffectColumns,
): void {
  const sources = new Map<number, number[]>();
  for (const op of unknown) {
    const opClass = classOf[op]!;
    if (kinds[opClass] === WRITES || makes[opClass] === NO_VALUE) continue;
    if (kinds[opClass] === REPLACES) needed.add(makes[opClass]!);
    const from = sources.get(makes[opClass]!);
    if (from === undefined) sources.set(makes[opClass]!, [needs[opClass]!]);
    else from.push(needs[opClass]!);
  }
  // Set iteration also visits the values added during the loop.
  for (const value of needed) for (const source of sources.get(value) ?? []) needed.add(source);
}

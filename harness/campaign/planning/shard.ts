import { UsageError } from '../../support/errors.ts';

/** One of several parts of a campaign or seed range, each run on its own host. `index` starts at 1. */
export interface Shard {
  readonly index: number;
  readonly of: number;
}

const maxShards = 10_000;

/** @throws UsageError */
export function parseShard(given: string): Shard {
  const match = /^(\d+)\/(\d+)$/.exec(given.trim());
  const index = Number(match?.[1]);
  const of = Number(match?.[2]);
  if (index >= 1 && index <= of && of <= maxShards) return { index, of };
  if (of > maxShards) throw new UsageError(`--shard: expected a COUNT of at most ${maxShards}, got '${given}'`);
  throw new UsageError(`--shard: expected INDEX/COUNT with INDEX from 1 to COUNT, such as 2/5, got '${given}'`);
}

/**
 * Returns this shard's items in their original order. Every shard computes the same assignment from the list alone: the
 * most expensive item first, each to the least loaded shard.
 */
export function itemsOfShard<Item>(
  items: readonly Item[],
  { index, of }: Shard,
  costOf: (item: Item) => number,
): Item[] {
  const loads = Array.from({ length: of }, () => 0);
  const owners = new Map<Item, number>();
  const byCost = items.map((item) => ({ item, cost: costOf(item) })).sort((a, b) => b.cost - a.cost);
  for (const { item, cost } of byCost) {
    const minLoad = Math.min(...loads);
    const leastLoaded = loads.indexOf(minLoad);
    loads[leastLoaded] = minLoad + cost;
    owners.set(item, leastLoaded);
  }
  return items.filter((item) => owners.get(item) === index - 1);
}

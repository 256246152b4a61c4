import type { Json } from '../contract/json.ts';
import type { Seen } from '../contract/operation.ts';

/** Leaves a list only for several siblings, so that a key without a conflict reads as in any other store. */
export function unwrappingSiblings<Arguments extends unknown[], Result extends Seen>(
  read: (...args: Arguments) => Promise<Result>,
): (...args: Arguments) => Promise<Result> {
  return async (...args) => {
    const seen = await read(...args);
    if (!Array.isArray(seen.value)) return seen;
    const siblings: Json[] = [...new Map(seen.value.map((value) => [JSON.stringify(value), value])).values()];
    return { ...seen, value: siblings.length > 1 ? siblings : (siblings[0] ?? null) };
  };
}

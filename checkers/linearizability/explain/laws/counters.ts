import { plus, roundingMargin } from '../../../models/amounts.ts';
import { type Classified, operationsOf } from './laws.ts';

/** The input type of `models/counter.ts`. */
type CounterInput = { readonly kind: 'read' } | { readonly kind: 'add'; readonly delta: number };

/**
 * If no addition is negative, the counter is never observed above the largest total returned. So for each delta, only
 * as many indeterminate additions as fit below that total are useful, and those invoked first can substitute for the
 * rest. The same holds, mirrored, if no addition is positive.
 */
export function redundantIncrements(classified: Classified): number[] {
  const { definite, unknown } = operationsOf(classified);
  const deltas = [...definite, ...unknown].map((op) => deltaOf(classified, op));
  const sign = deltas.every((delta) => delta >= 0) ? 1 : -1;
  if (deltas.some((delta) => delta * sign < 0)) return [];
  let farthest = 0;
  for (const op of definite) {
    const total = classified.seen[classified.classOf[op]!];
    if (typeof total !== 'number') continue;
    const distance = sign * plus(total, -((classified.subproblem.initial as number | null) ?? 0));
    farthest = Math.max(farthest, distance + roundingMargin(total));
  }
  const used = new Map<number, number>();
  return unknown.filter((op) => {
    const delta = sign * deltaOf(classified, op);
    const sum = plus(used.get(delta) ?? 0, delta);
    used.set(delta, sum);
    return sum > farthest;
  });
}

function deltaOf({ inputs, classOf }: Classified, op: number): number {
  const input = inputs[classOf[op]!] as CounterInput;
  return input.kind === 'add' ? input.delta : 0;
}

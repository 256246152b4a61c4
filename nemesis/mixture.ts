import type { FaultSpec } from './fault-list.ts';
import type { FaultKind } from './faults/kind.ts';
import type { RandomSource } from './random.ts';
import { between, pick } from './random.ts';

/** The probability that a fault is restricted to one variant, which then occurs much more often. */
const singleVariantProbability = 0.35;

/**
 * Draws the faults of one swarm run. Each fault is included at random, with a probability that
 * also varies by run. Omitting faults lets a run reach states that those faults would always prevent (Groce et al.,
 * Swarm testing, ISSTA 2012; TigerBeetle's simulator).
 */
export function drawMixture(random: RandomSource, nodes: number, kinds: readonly FaultKind[]): FaultSpec[] {
  const share = between(random, 0.15, 0.85);
  return kinds
    .filter(() => random() < share)
    .map(({ name, variants: all, survivableVariants }) => {
      const variants = survivableVariants?.(nodes) ?? all;
      const hasOneVariant = variants.length > 0 && random() < singleVariantProbability;
      return hasOneVariant ? { name, variant: pick(random, variants) } : { name };
    });
}

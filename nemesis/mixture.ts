import type { FaultSpec } from './fault-list.ts';
import { faultVariants } from './parse-nemesis.ts';
import type { RandomSource } from './random.ts';
import { between, pick } from './random.ts';

/** The probability that a fault is restricted to one variant, which then occurs much more often. */
const singleVariantProbability = 0.35;

/**
 * Draws the faults of one swarm run. Each fault is included at random, with a probability that
 * also varies by run. Omitting faults lets a run reach states that those faults would always prevent (Groce et al.,
 * Swarm testing, ISSTA 2012; TigerBeetle's simulator).
 */
export function drawMixture(random: RandomSource, nodes: number, isPossible: (fault: string) => boolean): FaultSpec[] {
  const share = between(random, 0.15, 0.85);
  return faultVariants(nodes)
    .filter(([name]) => isPossible(name))
    .filter(() => random() < share)
    .map(([name, variants]) =>
      variants.length > 0 && random() < singleVariantProbability ? { name, variant: pick(random, variants) } : { name },
    );
}

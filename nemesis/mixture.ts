import { faultKindNamed } from './faults/catalogue.ts';
import type { Features } from './faults/kind.ts';
import { faultVariants } from './parse-nemesis.ts';
import type { RandomSource } from './random.ts';
import { between, pick } from './random.ts';

/** The probability that a fault is restricted to one variant, which then occurs much more often. */
const singleVariantProbability = 0.35;

/**
 * Draws the faults of one swarm run, in `--nemesis` syntax. Each fault is included at random, with a probability that
 * also varies by run. Omitting faults lets a run reach states that those faults would always prevent (Groce et al.,
 * Swarm testing, ISSTA 2012; TigerBeetle's simulator).
 */
export function drawMixture(random: RandomSource, nodes: number, features: Features): string {
  const share = between(random, 0.15, 0.85);
  const faults = faultVariants(nodes)
    .filter(([name]) => features[faultKindNamed(name)!.needs])
    .filter(() => random() < share)
    .map(([name, variants]) =>
      variants.length > 0 && random() < singleVariantProbability ? `${name}:${pick(random, variants)}` : name,
    );
  return faults.length === 0 ? 'none' : faults.join(',');
}

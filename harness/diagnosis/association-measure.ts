import { fitOf, type Hypothesis, type Moment, proximityNs } from './association-hypotheses.ts';

export interface ScoredHypothesis {
  readonly hypothesis: Hypothesis;
  /** The p-value: how often any hypothesis would fit as well if the same failure had happened at another time. */
  readonly chance: number;
  /** The number of shifts in the permutation test. */
  readonly shifts: number;
  /** The fraction of the affected operations that fit. */
  readonly share: number;
  /** The mean fraction that fit after a shift. */
  readonly baseRate: number;
}

/** The significance level. */
export const maxChance = 0.05;

/**
 * Scores hypotheses with a permutation test. The strength of a hypothesis is the fraction of the affected operations
 * that it holds for (at least half), minus the distance to the nearest of them in units of `proximityNs`. Its rarity is
 * the fraction of all shifts (see `shiftsOf`) in which it is at least as strong. Its chance is the fraction of shifts
 * in which any hypothesis is at least as rare. As a result a burst counts once, a hypothesis that holds for most
 * operations is never significant, and the result is corrected for multiple comparisons.
 */
export function scoreHypotheses(
  hypotheses: readonly Hypothesis[],
  shifts: readonly (readonly Moment[])[],
): readonly ScoredHypothesis[] {
  const scored = hypotheses.map((hypothesis) => {
    const strengths = shifts.map((moments) => strengthOf(hypothesis, moments));
    const baseRate = strengths.slice(1).reduce((sum, { share }) => sum + share, 0) / Math.max(1, shifts.length - 1);
    return {
      hypothesis,
      share: strengths[0]?.share ?? 0,
      usual: baseRate,
      rarities: raritiesOf(strengths.map(({ strength }) => strength)),
    };
  });
  const rarest = shifts.map((_, move) => Math.min(...scored.map(({ rarities }) => rarities[move]!)));
  return scored.map(
    ({ hypothesis, share, usual: baseRate, rarities: [rarity = 1] }): ScoredHypothesis => ({
      hypothesis,
      share,
      baseRate,
      shifts: shifts.length,
      // Without operations to compare with, nothing stands out.
      chance: shifts.length === 0 ? 1 : rarest.filter((other) => other <= rarity).length / shifts.length,
    }),
  );
}

interface Strength {
  readonly share: number;
  /** Undefined if the hypothesis holds for fewer than half of the operations. */
  readonly strength: number | undefined;
}

function strengthOf(hypothesis: Hypothesis, moments: readonly Moment[]): Strength {
  let fitting = 0;
  let nearestNs = Number.POSITIVE_INFINITY;
  for (const moment of moments) {
    const fit = fitOf(hypothesis, moment);
    if (fit === undefined) continue;
    fitting++;
    nearestNs = Math.min(nearestNs, fit.distanceNs);
  }
  const share = fitting / moments.length;
  return { share, strength: share < 0.5 ? undefined : share - nearestNs / proximityNs };
}

/** For each strength, the fraction of all strengths that are at least as high. */
function raritiesOf(strengths: readonly (number | undefined)[]): number[] {
  const sorted = strengths.filter((strength) => strength !== undefined).sort((a, b) => b - a);
  const asGreat = new Map(sorted.map((strength, at) => [strength, at + 1]));
  return strengths.map((strength) => (strength === undefined ? 1 : asGreat.get(strength)! / strengths.length));
}

/** The faults of a kept finding. Its `needs` has only those that were shown to be needed, and its test may have more. */
import { basicFaultOf } from '../../../nemesis/actions/basic-fault.ts';
import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { listedFaults } from '../../run/recipe.ts';
import type { KeptContent } from './kept-file.ts';

export type WithFaults = Pick<KeptContent, 'needs' | 'replay' | 'recipe'>;

/** The faults that are enough for the finding to show. */
export function faultsOfTest({ needs, replay, recipe }: WithFaults): string[] {
  const injected = recipe ? listedFaults(recipe).map(faultNameIn) : (replay?.schedule.actions.map(basicFaultOf) ?? []);
  return [...new Set([...needs, ...injected])].sort();
}

/**
 * The faults without which a violation is not this finding. If none was shown to be needed, it has still been seen only
 * with those of its test, so it explains no run that lacks them.
 */
export const requiredFaults = (finding: WithFaults): string[] =>
  finding.needs.length > 0 ? finding.needs : faultsOfTest(finding);

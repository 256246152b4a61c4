import { LimitReached } from '../linearizability/limits.ts';
import { type Isolation, implies, isolations } from './isolation.ts';
import type { TransactionAnalysis } from './transactions.ts';

/**
 * Checks of other levels only inform, so their budget is small. Each level gets enough checkpoints for a history that
 * satisfies it easily. Levels that need more draw on one shared reserve.
 */
const checkpointsPerLevel = (transactions: number): number => 50 + transactions / 50;
const reservedCheckpoints = 1000;

/** Without predicates, these equal serializable and parallel snapshot isolation, which are checked first. */
const duplicates: readonly Isolation[] = ['repeatable-read', 'consistent-view'];

/**
 * The strongest levels that a history is proven to satisfy; several if they are incomparable.
 *
 * Some anomalies are searched only for the level being checked, so a level that is not ruled out is checked before it
 * is reported. A level that cannot be decided within the budget is skipped in favour of weaker ones.
 */
export function strongestLevels({ isolation, result, length, proves }: TransactionAnalysis): Isolation[] {
  const satisfied = result.verdict.kind === 'pass' ? [isolation] : [];
  let reserve = reservedCheckpoints;
  // `isolations` lists every level after those that it implies.
  for (const level of isolations.toReversed()) {
    if (duplicates.includes(level) || satisfied.some((stronger) => implies(stronger, level))) continue;
    let own = checkpointsPerLevel(length);
    const step = (): void => {
      if (own-- <= 0 && reserve-- <= 0) throw new LimitReached('too much work');
    };
    if (proves(level, step)) satisfied.push(level);
  }
  return satisfied.filter((level) => !satisfied.some((other) => other !== level && implies(other, level)));
}

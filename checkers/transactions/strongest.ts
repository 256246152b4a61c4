import type { History } from '../history/history.ts';
import { LimitReached } from '../linearizability/limits.ts';
import type { TransactionOptions } from './anomaly-search.ts';
import { forbids, type Isolation, implies, isolationNamed, isolations } from './isolation.ts';
import type { TransactionModel } from './model.ts';
import { searchAnomalies, type TransactionResult } from './transactions.ts';

/** Checks of other levels are only informational, so each gets a budget proportional to the size of the history. */
const maxCheckpoints = (history: History): number => 2000 + history.length / 10;

/**
 * The strongest levels that a history satisfies; several if they are incomparable. `result` is the result of checking
 * with `options`.
 *
 * Some anomalies are searched only for the level being checked, so a level that is not ruled out is checked before it
 * is reported. A level that cannot be decided within the budget is skipped in favour of weaker ones.
 */
export function strongestLevels(
  model: TransactionModel,
  history: History,
  options: TransactionOptions,
  result: TransactionResult,
): Isolation[] {
  if (result.skipped !== undefined) return [];
  const satisfied = result.verdict.kind === 'pass' ? [isolationNamed(options.isolation ?? 'strict-serializable')] : [];
  const anomalies = result.anomalies.map(({ anomaly }) => anomaly);
  const areCyclesKnown = result.verdict.kind === 'pass' && anomalies.length > 0;
  // `isolations` lists every level after those that it implies.
  for (const isolation of isolations.toReversed()) {
    if (
      satisfied.some((level) => implies(level, isolation)) ||
      anomalies.some((anomaly) => forbids(isolation, anomaly))
    )
      continue;
    let remaining = maxCheckpoints(history);
    const checkpoint = (): void => {
      options.checkpoint?.();
      if (remaining-- < 0) throw new LimitReached('too much work');
    };
    const other = searchAnomalies(model, history, { ...options, isolation, checkpoint, areCyclesKnown });
    if (other.verdict.kind === 'pass') satisfied.push(isolation);
    else anomalies.push(...other.anomalies.map(({ anomaly }) => anomaly));
  }
  return satisfied.filter((level) => !satisfied.some((other) => other !== level && implies(other, level)));
}

import type { AnomalySearch, LevelSearcher } from '../anomaly-search.ts';
import type { DependencyExplainer } from '../explain.ts';
import type { Graph } from '../graph.ts';
import { forbids } from '../isolation.ts';
import { findMissedWrite } from '../missed-writes.ts';
import { registerDependencyExplainer } from './explain-dependency.ts';
import { findFinalWriteCycle } from './final-writes.ts';
import { findNoOrder, isQuicklyOrdered } from './no-order.ts';
import { RegisterAnalysis } from './registers.ts';

/**
 * Registers do not reveal their version order. Finding an order that explains every read settles the check. Otherwise,
 * cycles are searched first, because a cycle is a better explanation than the absence of an order.
 */
export function searchRegisters(
  search: AnomalySearch,
  searchCycles: (because: DependencyExplainer) => Graph,
): LevelSearcher {
  const { micro, dependencies, findings, checkpoint } = search;
  const registers = new RegisterAnalysis(micro, dependencies, findings, search.initial);
  const committed = dependencies.committed();
  findFinalWriteCycle(registers, findings, checkpoint);
  checkpoint();
  if (!findings.has() && isQuicklyOrdered(registers, committed, checkpoint)) return () => {};
  registers.findDependencies();
  checkpoint();
  const explain = registerDependencyExplainer(micro, registers);
  const graph = searchCycles(explain);
  return (level) => {
    if (!findings.has((anomaly) => forbids(level.isolation, anomaly))) findNoOrder(level, registers, committed);
    findMissedWrite(level, graph, explain, (row) => registers.source[row]!);
  };
}

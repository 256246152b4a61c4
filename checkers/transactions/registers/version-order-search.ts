import type { AnomalySearch } from '../anomaly-search.ts';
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
export function searchRegisters(search: AnomalySearch, searchCycles: (because: DependencyExplainer) => Graph): void {
  const { micro, dependencies, findings, isolation, checkpoint, areCyclesKnown } = search;
  const registers = new RegisterAnalysis(micro, dependencies, findings, search.initial);
  const committed = dependencies.committed();
  if (!areCyclesKnown) findFinalWriteCycle(registers, findings, checkpoint);
  checkpoint();
  if (!areCyclesKnown && !findings.has() && isQuicklyOrdered(registers, committed, checkpoint)) return;
  registers.findDependencies();
  checkpoint();
  const explain = registerDependencyExplainer(micro, registers);
  const graph = areCyclesKnown ? dependencies.graph() : searchCycles(explain);
  if (!findings.has((anomaly) => forbids(isolation, anomaly)))
    findNoOrder(registers, committed, isolation, findings, checkpoint);
  findMissedWrite(search, graph, explain, (row) => registers.source[row]!);
}

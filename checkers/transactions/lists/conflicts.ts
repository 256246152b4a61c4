import type { LevelSearch } from '../anomaly-search.ts';
import type { FoundCycle } from '../cycles.ts';
import { type DependencyExplainer, describeCycle, reasonsOf } from '../explain.ts';
import type { TransactionLabeler } from '../findings.ts';
import { ANY_RW, type Graph } from '../graph.ts';
import { type Anomaly, type CycleForm, forbids, type Isolation } from '../isolation.ts';
import type { ConflictRule } from './constraint-graph.ts';
import { describeRow } from './describe.ts';
import { findImpliedCycle } from './implied-order.ts';
import type { ListAnalysis } from './lists.ts';
import { findConflict, type GroupConflict } from './snapshot-conflicts.ts';

/** The snapshot isolation levels, with the cycle form of each. */
const snapshots: readonly { readonly level: Isolation; readonly form: CycleForm }[] = [
  { level: 'snapshot-isolation', form: '' },
  { level: 'strong-session-snapshot-isolation', form: '-process' },
  { level: 'strong-snapshot-isolation', form: '-realtime' },
];

/** Budget, in visited nodes, for testing whether a level other than the requested one is also ruled out. */
const maxStepsForOtherLevels = 1_000_000;

/**
 * Finds transactions that wrote the same key and missed each other's writes in a way that a level forbids. Plain
 * snapshot isolation is always tested, so that the result can report whether it is ruled out.
 */
export function findConflicts(
  search: LevelSearch,
  graph: Graph,
  lists: ListAnalysis,
  explain: DependencyExplainer,
): void {
  const { findings, isolation, checkpoint } = search;
  const { micro, unseen } = lists;
  const isUnrefuted = (level: Isolation): boolean => !findings.has((anomaly) => forbids(level, anomaly));

  if ((isolation === 'cursor-stability' || isolation === 'update-atomic') && isUnrefuted(isolation)) {
    const cycle = findImpliedCycle(graph, lists, isolation, checkpoint);
    if (cycle !== undefined) add(cycle, () => '');
  }
  if (unseen.length === 0 || !isUnrefuted('consistent-view')) return;
  const isViewRequested = isolation === 'consistent-view' || isolation === 'parallel-snapshot-isolation';
  if (isViewRequested) searchConflict('view', '', true);
  for (const { level, form } of snapshots) {
    const isRequested = level === isolation;
    // A history that violates snapshot isolation may still satisfy consistent view.
    if (
      isUnrefuted(level) &&
      (isRequested || form === '') &&
      searchConflict('snapshot', form, isRequested) &&
      form === '' &&
      !isViewRequested
    )
      searchConflict('view', '', false);
  }

  /** Searches for a conflict and reports it. Returns true if there is one. */
  function searchConflict(rule: ConflictRule, form: CycleForm, isRequested: boolean): boolean {
    const maxSteps = isRequested ? Number.POSITIVE_INFINITY : maxStepsForOtherLevels;
    const conflict = findConflict(graph, micro.history, unseen, { rule, form, maxSteps, checkpoint });
    if (conflict === undefined) return false;
    const anomaly: Anomaly = rule === 'view' ? 'no-view-order' : `no-snapshot-order${form}`;
    if ('groups' in conflict) {
      findings.add(anomaly, (name) => describeGroups(conflict, name));
      return true;
    }
    const { nodes, kinds, key, pair } = conflict;
    const isDirect = kinds.length === 2 && kinds.every((kind) => (kind & ANY_RW) !== 0);
    add({ anomaly: isDirect ? 'write-conflict' : anomaly, nodes, kinds }, (name) => {
      const both = `${pair.map(name).join(' and ')} both appended to ${micro.keyName(key)}`;
      return `${both}, so the later one must have seen everything that the earlier one wrote; but `;
    });
    return true;
  }

  function add(cycle: FoundCycle, preamble: (name: TransactionLabeler) => string): void {
    const reasons = reasonsOf(cycle, micro.history, explain);
    findings.add(cycle.anomaly, (name) => `${preamble(name)}${describeCycle(reasons)(name)}`, { reasons });
  }

  function describeGroups({ groups }: GroupConflict, name: TransactionLabeler): string {
    const all = [...new Set(groups.flatMap(({ transactions }) => transactions))];
    const descriptions = all.map((op) => {
      const rows = Array.from({ length: micro.first[op + 1]! - micro.first[op]! }, (_, at) => micro.first[op]! + at);
      return `${name(op)} ${rows.map((row) => describeRow(micro, row)).join(' and ')}`;
    });
    const keys = groups.map(({ key }) => micro.keyName(key)).join(' and ');
    return `${descriptions.join('; ')}. In whatever order they appended to ${keys}, one of them missed what it must have seen`;
  }
}

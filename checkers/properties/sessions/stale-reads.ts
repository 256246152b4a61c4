import type { Budget } from '../../framework/budget.ts';
import type { PropertyViolation } from '../../framework/violations.ts';
import { ABSENT } from '../../history/history.ts';
import { CAUSAL, shortestPath, untimedGraph } from '../../transactions/causal-order.ts';
import { components } from '../../transactions/components.ts';
import { EdgeList, type Graph, WW } from '../../transactions/graph.ts';
import { INITIAL } from '../../transactions/registers/accesses.ts';
import { inducedSubgraph } from '../../transactions/subgraphs.ts';
import { RegisterHistory } from './register-history.ts';
import type { Requirement } from './required-writes.ts';
import type { StepsCheck } from './session-property.ts';
import { preventPass, withoutDisturbedReads } from './session-steps.ts';

/** A read returned a write other than the required one, so its session orders the required write first. */
interface Preference {
  readonly read: number;
  readonly required: number;
}

/**
 * Checks that no read of a register returns a value older than a write that it must see. "Older" is causal order (the bad
 * patterns WriteCOInitRead and WriteCORead of Bouajjani et al., *On Verifying Causal Consistency*, 2017). Each session may
 * order concurrent writes in its own way, but in only one way.
 *
 * `impossibleReads`: whether a read that no earlier write explains (ThinAirRead, CyclicCO) violates this property.
 */
export const staleReads =
  (requirement: Requirement, impossibleReads: 'violation' | 'undecided' = 'undecided'): StepsCheck =>
  (steps, budget, { violations, skipped }, initial) => {
    const registers = new RegisterHistory(withoutDisturbedReads(steps), initial, budget, skipped);
    const { source, order } = registers;
    const report = (kind: string, read: number, explain: () => Explanation): void =>
      violations.add(kind, steps.op[read]!, (): PropertyViolation => {
        const { why, rows } = explain();
        return { why, operations: rows.map((row) => steps.op[row]!), despite: 'all-writes' };
      });
    for (const { kind, row, explain } of registers.impossible) {
      if (impossibleReads === 'violation') report(kind, row, explain);
      else if (skipped.reason === undefined) preventPass(skipped, explain().why);
    }
    const requiredOf = requirement(registers, budget);
    const preferences: Preference[] = [];
    let reads = 0;
    let isTested = false;
    for (const [read, write] of source.entries()) {
      if (write === ABSENT) continue;
      if (++reads % 1000 === 0) budget.checkDeadline();
      const required: readonly number[] = requiredOf(read, isTested);
      isTested ||= required.length > 0;
      const newer = required.find((other) => write === INITIAL || order.precedes(write, other));
      if (newer !== undefined) report('missing', read, () => explainStale(registers, read, newer));
      else
        for (const other of required)
          if (other !== write && !order.precedes(other, write)) preferences.push({ read, required: other });
    }
    for (const cycle of contradictions(registers, preferences, budget))
      report('inconsistent-order', cycle.read, cycle.explain);
    return { keys: registers.keys, reads, isTested };
  };

interface Explanation {
  readonly why: string;
  readonly rows: readonly number[];
}

function explainStale(registers: RegisterHistory, read: number, newer: number): Explanation {
  const seen = registers.path(newer, read);
  const write = registers.source[read]!;
  if (write === INITIAL) return { why: `${registers.describe(seen)}, which is the initial value`, rows: seen };
  const replaced = registers.path(write, newer);
  const why = `${registers.describe(seen)}, which is older than ${registers.valueOf(newer)}`;
  return { why: `${why}: ${registers.describe(replaced)}`, rows: [...seen, ...replaced] };
}

/** Causal edges, and an edge for each preference; `nodeOf` maps a row to its node in the graph. */
function withPreferences(
  graph: Graph,
  { source }: RegisterHistory,
  preferences: readonly Preference[],
  nodeOf: (row: number) => number,
): Graph {
  const edges = new EdgeList(graph.edgeCount + preferences.length);
  for (let node = 0; node < graph.size; node++) {
    for (let edge = graph.firstEdge(node); edge < graph.firstEdge(node + 1); edge++)
      edges.add(node, graph.target(edge), graph.kind(edge));
  }
  for (const { read, required } of preferences) edges.add(nodeOf(required), nodeOf(source[read]!), WW);
  return untimedGraph(edges, graph.size);
}

/**
 * One cycle of causal order and preferences for each session that has one. Such a cycle is also one of all sessions'
 * preferences together, so only the rows on those cycles are searched for each session.
 */
function* contradictions(registers: RegisterHistory, preferences: readonly Preference[], budget: Budget) {
  if (preferences.length === 0) return;
  const { source, chain } = registers;
  const all = components(
    withPreferences(registers.graph, registers, preferences, (row) => row),
    CAUSAL | WW,
  );
  const bySession = new Map<number, Preference[]>();
  for (const preference of preferences) {
    const { read, required } = preference;
    if (all.of[required] !== all.of[source[read]!]) continue;
    if (bySession.get(chain[read]!)?.push(preference) === undefined) bySession.set(chain[read]!, [preference]);
  }
  const { graph: causal, origin } = inducedSubgraph(registers.graph, all.cyclic);
  const nodes = new Map(Array.from(origin, (row, node) => [row, node]));
  const nodeOf = (row: number): number => nodes.get(row)!;
  for (const own of bySession.values()) {
    budget.checkDeadline();
    const graph = withPreferences(causal, registers, own, nodeOf);
    const { of } = components(graph, CAUSAL | WW);
    const last = own.findLast(({ read, required }) => of[nodeOf(required)] === of[nodeOf(source[read]!)]);
    if (last === undefined) continue;
    const explain = (): Explanation => {
      const back = shortestPath(graph, nodeOf(source[last.read]!), nodeOf(last.required), CAUSAL | WW);
      const paths = back.map(({ from, to, kind }) => {
        if (kind !== WW) return [origin[from]!, origin[to]!];
        const { read } = own.find((each) => each.required === origin[from] && source[each.read] === origin[to])!;
        return registers.path(origin[from]!, read);
      });
      paths.push(registers.path(last.required, last.read));
      const why = `${paths.map((rows) => registers.describe(rows)).join('; ')}. No order of the writes allows all of this`;
      return { why, rows: paths.flat() };
    };
    yield { read: last.read, explain };
  }
}

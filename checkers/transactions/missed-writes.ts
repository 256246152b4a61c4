import { ABSENT, OK } from '../history/history.ts';
import type { LevelSearch } from './anomaly-search.ts';
import { CAUSAL, CausalOrder, countBelow, type Edge, shortestPath, untimedGraph } from './causal-order.ts';
import { components } from './components.ts';
import { type DependencyExplainer, describeTiming } from './explain.ts';
import type { TransactionLabeler } from './findings.ts';
import { EdgeList, type Graph, INDETERMINATE_WW, PROCESS, RW, WR, WW } from './graph.ts';
import { forbids } from './isolation.ts';
import { LastAppends } from './lists/last-appends.ts';
import { INITIAL } from './registers/accesses.ts';
import { wholeGraph, withProcessOrder } from './subgraphs.ts';

/**
 * Returns the row of the write that a read returned, `INITIAL` for the initial state, or `ABSENT` for any other row.
 */
type SourceOf = (row: number) => number;

/** A transaction that wrote the key of a read and must be visible to it. */
type Visible = readonly [writer: number, read: number];

/** Edges that hold in every commit order. */
const KNOWN = WW | INDETERMINATE_WW | WR | PROCESS;
/** Anti-dependencies are not used here, so their bit marks the edges that visibility forces. */
const FORCED = RW;

const maxItems = 6;

/**
 * Checks monotonic atomic view and causal consistency. At both levels, the reads alone determine which transactions are
 * visible to a read, and each visible writer of its key must commit before the writer of the version that it returned. So
 * a commit order exists if and only if these edges form no cycle with the known ones (Biswas, Enea 2019).
 */
export function findMissedWrite(
  search: LevelSearch,
  dependencies: Graph,
  explainDependency: DependencyExplainer,
  sourceOf: SourceOf,
): void {
  const { micro, isolation, findings } = search;
  if (isolation !== 'monotonic-atomic-view' && isolation !== 'causal') return;
  if (findings.has((anomaly) => forbids(isolation, anomaly))) return;
  const isCausal = isolation === 'causal';
  const known = isCausal ? withProcessOrder(wholeGraph(dependencies), micro.history).graph : dependencies;
  const writes = new LastAppends(micro);
  const edges = knownEdges(known);
  /** Maps `from * size + to` of a forced edge to the read that forces it. */
  const forcedBy = new Map<number, number>();
  for (const [writer, read] of isCausal ? causallyVisible(search, known, sourceOf) : alreadyRead(search, sourceOf)) {
    if (sourceOf(read) === INITIAL) {
      report((name) => missed(writer, read, name));
      return;
    }
    const source = micro.op[sourceOf(read)]!;
    if (source === writer || forcedBy.has(writer * known.size + source)) continue;
    forcedBy.set(writer * known.size + source, read);
    edges.add(writer, source, FORCED);
  }
  const graph = untimedGraph(edges, known.size, known.timed);
  const { of } = components(graph, KNOWN | FORCED);
  for (const pair of forcedBy.keys()) {
    const from = Math.floor(pair / known.size);
    const to = pair % known.size;
    if (of[from] !== of[to]) continue;
    const cycle = [{ from, to, kind: FORCED }, ...shortestPath(graph, to, from, KNOWN | FORCED)];
    report((name) => {
      const steps = cycle.map((edge) => `${reason(edge, name)}, so ${name(edge.from)} comes before ${name(edge.to)}`);
      return `${steps.join('; ')}. No order satisfies all of these constraints`;
    });
    return;
  }

  function report(explain: (name: TransactionLabeler) => string): void {
    findings.add(isCausal ? 'causality-violation' : 'non-monotonic-view', explain);
  }

  function reason({ from, to, kind }: Edge, name: TransactionLabeler): string {
    if (kind === FORCED) return missed(from, forcedBy.get(from * known.size + to)!, name);
    return kind === PROCESS
      ? describeTiming(from, to, micro.history, name)
      : explainDependency(from, to, kind, name).why;
  }

  function missed(writer: number, read: number, name: TransactionLabeler): string {
    const reader = micro.op[read]!;
    const describeRow = (row: number): string => micro.notation.describe(micro, row, maxItems);
    const wrote = `${name(writer)} ${describeRow(writes.find(writer, micro.key[read]!))}`;
    const path = shortestPath(known, writer, reader, CAUSAL).map((edge) => reason(edge, name));
    return `${wrote}; ${path.join('; ')}; then ${name(reader)} ${describeRow(read)}`;
  }
}

function knownEdges(graph: Graph): EdgeList {
  const edges = new EdgeList(graph.edgeCount);
  for (let node = 0; node < graph.size; node++) {
    for (let edge = graph.firstEdge(node); edge < graph.firstEdge(node + 1); edge++)
      if ((graph.kind(edge) & KNOWN) !== 0) edges.add(node, graph.target(edge), graph.kind(edge));
  }
  return edges;
}

/** Monotonic atomic view: the transactions from which earlier reads of the same transaction have read. */
function* alreadyRead({ micro, checkpoint }: LevelSearch, sourceOf: SourceOf): Generator<Visible> {
  const writes = new LastAppends(micro);
  for (let op = 0; op < micro.history.length; op++) {
    const observed = new Set<number>();
    for (let row = micro.first[op]!; row < micro.first[op + 1]!; row++) {
      if (row % 1000 === 0) checkpoint();
      const source = sourceOf(row);
      if (source === ABSENT) continue;
      for (const writer of observed) if (writes.find(writer, micro.key[row]!) !== ABSENT) yield [writer, row];
      if (source !== INITIAL) observed.add(micro.op[source]!);
    }
  }
}

/** Causal consistency: for each session, the last writer of the key among the causal predecessors of the reader. */
function* causallyVisible(
  { micro, dependencies, checkpoint }: LevelSearch,
  graph: Graph,
  sourceOf: SourceOf,
): Generator<Visible> {
  const { process, outcome } = micro.history;
  const chains = new Map<number | string, number>();
  const chain = process.map((id, op) => {
    if (!dependencies.isCommitted(op)) return ABSENT;
    // An indeterminate transaction may commit after later transactions of its process.
    const session = outcome[op] === OK ? id : `unknown ${op}`;
    if (!chains.has(session)) chains.set(session, chains.size);
    return chains.get(session)!;
  });
  let steps = 0;
  const step = (): void => {
    if (++steps % 1000 === 0) checkpoint();
  };
  const order = new CausalOrder(graph, chain, step);
  const writers = Array.from({ length: micro.keys }, () => new Map<number, number[]>());
  for (const [row, op] of micro.op.entries()) {
    if (!micro.isWrite(row) || chain[op] === ABSENT) continue;
    const byChain = writers[micro.key[row]!]!;
    if (byChain.get(chain[op]!)?.push(op) === undefined) byChain.set(chain[op]!, [op]);
  }
  for (const [row, reader] of micro.op.entries()) {
    const source = sourceOf(row);
    if (source === ABSENT) continue;
    const byChain = writers[micro.key[row]!]!;
    const clock = order.clocks[reader]!;
    // A writer that precedes the source forces nothing, so only the sessions with later transactions matter.
    const sessions = source === INITIAL ? byChain.keys() : clock.aheadOf(order.clocks[micro.op[source]!]!);
    for (const session of sessions) {
      step();
      const ops = byChain.get(session);
      if (ops === undefined) continue;
      const limit = session === chain[reader] ? reader : clock.get(session) + 1;
      const writer = ops[countBelow(ops, limit) - 1];
      if (writer !== undefined && (source === INITIAL || !order.precedes(writer, micro.op[source]!)))
        yield [writer, row];
    }
  }
}

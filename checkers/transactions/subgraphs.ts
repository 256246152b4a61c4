import { type History, OK } from '../history/history.ts';
import { ANY_RW, EdgeList, Graph, PROCESS } from './graph.ts';

/** An induced subgraph. `origin` maps its nodes to those of the original graph. */
export interface Subgraph {
  readonly graph: Graph;
  readonly origin: Int32Array;
}

export const wholeGraph = (graph: Graph): Subgraph => ({
  graph,
  origin: Int32Array.from({ length: graph.size }, (_, node) => node),
});

/** The subgraph induced by the nodes, which must be ascending. Real-time order is preserved. */
export function inducedSubgraph(graph: Graph, nodes: Int32Array): Subgraph {
  const number = new Int32Array(graph.size).fill(OUTSIDE);
  for (const [at, node] of nodes.entries()) number[node] = at;
  const edges = new EdgeList(2 * nodes.length);
  for (const [at, node] of nodes.entries()) {
    for (let edge = graph.firstEdge(node); edge < graph.firstEdge(node + 1); edge++) {
      const target = number[graph.target(edge)]!;
      if (target !== OUTSIDE) edges.add(at, target, graph.kind(edge));
    }
  }
  /** For each original node, the number of selected nodes below it. */
  const below = new Int32Array(graph.timed + 1);
  for (let node = 0; node < graph.timed; node++) below[node + 1] = below[node]! + (number[node] === OUTSIDE ? 0 : 1);
  const after = nodes.map((node) => below[graph.after[node]!]!);
  return { graph: new Graph(edges, after, below[graph.timed]!, nodes.length), origin: nodes };
}

/**
 * Adds an edge from each transaction to the next one of its process. A process is sequential, so the order of
 * completions suffices if invocations are unknown.
 */
export function withProcessOrder({ graph, origin }: Subgraph, history: History): Subgraph {
  const edges = copyOf(graph);
  const lastOf = new Map<number, number>();
  const isOk = (node: number): boolean => history.outcome[origin[node]!] === OK;
  for (let node = 0; node < graph.timed; node++) {
    const process = history.process[origin[node]!]!;
    const last = lastOf.get(process);
    const isCompleted = last !== undefined && (!history.invocationsKnown || graph.after[last]! <= node);
    if (isCompleted) edges.add(last, node, PROCESS);
    if (isOk(node)) lastOf.set(process, node); // any other may take effect at any time, or never
  }
  return { graph: new Graph(edges, graph.after, graph.timed, graph.size), origin };
}

/**
 * A graph whose paths are those of the given graph without two consecutive anti-dependencies (`ANY_RW`). Each node has
 * a copy, `graph.size` higher, that is entered by anti-dependencies. Junctions preserve how they were entered.
 */
export function withoutAdjacentAntiDependencies(graph: Graph): Graph {
  const { size, timed } = graph;
  const edges = new EdgeList(2 * graph.edgeCount);
  for (let node = 0; node < size; node++) {
    for (let edge = graph.firstEdge(node); edge < graph.firstEdge(node + 1); edge++) {
      const target = graph.target(edge);
      const kind = graph.kind(edge);
      edges.add(node, (kind & ANY_RW) !== 0 ? size + target : target, kind);
      if ((kind & ANY_RW) === 0) edges.add(size + node, graph.isJunction(node) ? size + target : target, kind);
    }
  }
  return new Graph(edges, doubled(graph.after), timed, 2 * size);
}

/** The same for paths with at most one anti-dependency: after it, a path stays among the copies. */
export function withOneAntiDependency(graph: Graph): Graph {
  const { size } = graph;
  const edges = new EdgeList(2 * graph.edgeCount);
  for (let node = 0; node < size; node++) {
    for (let edge = graph.firstEdge(node); edge < graph.firstEdge(node + 1); edge++) {
      const target = graph.target(edge);
      const kind = graph.kind(edge);
      const isAnti = (kind & ANY_RW) !== 0;
      edges.add(node, isAnti ? size + target : target, kind);
      if (!isAnti) edges.add(size + node, size + target, kind);
    }
  }
  return new Graph(edges, doubled(graph.after), graph.timed, 2 * size);
}

function doubled(column: Int32Array): Int32Array {
  const both = new Int32Array(2 * column.length);
  both.set(column);
  both.set(column, column.length);
  return both;
}

const OUTSIDE = -1;

function copyOf(graph: Graph): EdgeList {
  const edges = new EdgeList(graph.edgeCount + graph.timed);
  for (let node = 0; node < graph.size; node++) {
    for (let edge = graph.firstEdge(node); edge < graph.firstEdge(node + 1); edge++) {
      edges.add(node, graph.target(edge), graph.kind(edge));
    }
  }
  return edges;
}

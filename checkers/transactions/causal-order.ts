import { ABSENT } from '../history/history.ts';
import { components } from './components.ts';
import { Frontier } from './frontier.ts';
import { type EdgeList, Graph, PROCESS, WR } from './graph.ts';

/** The edges that make up the causal order: reads-from and session order. */
export const CAUSAL = WR | PROCESS;

/** A graph without real-time order. Nodes from `timed` on are junctions. */
export const untimedGraph = (edges: EdgeList, size: number, timed = size): Graph =>
  new Graph(edges, new Int32Array(size).fill(timed), timed, size);

/** Sorts the nodes of an acyclic graph topologically, by the edges in the mask. */
export function topologicalOrder(graph: Graph, mask: number): Int32Array {
  const { of } = components(graph, mask);
  return of.map((_, node) => node).sort((a, b) => of[b]! - of[a]!);
}

/**
 * The transitive closure of the `CAUSAL` edges, which must be acyclic, as vector clocks. A chain is a set of nodes that
 * session order sorts in ascending order.
 */
export class CausalOrder {
  /** For each node, the last node of each chain that precedes or equals it. */
  readonly clocks: readonly Frontier[];
  private readonly chain: ArrayLike<number>;

  /** `chain` maps each node to its chain, or to `ABSENT` to exclude it. */
  constructor(graph: Graph, chain: ArrayLike<number>, step: () => void) {
    const clocks = Array.from({ length: graph.size }, () => new Frontier());
    for (const node of topologicalOrder(graph, CAUSAL)) {
      if (node >= chain.length || chain[node] === ABSENT) continue;
      step();
      clocks[node]!.raise(chain[node]!, node);
      for (let edge = graph.firstEdge(node); edge < graph.firstEdge(node + 1); edge++)
        if ((graph.kind(edge) & CAUSAL) !== 0) clocks[graph.target(edge)]!.join(clocks[node]!);
    }
    this.clocks = clocks;
    this.chain = chain;
  }

  precedes(earlier: number, later: number): boolean {
    return earlier !== later && this.clocks[later]!.get(this.chain[earlier]!) >= earlier;
  }
}

/** Counts the elements of a sorted array that are below the limit. */
export function countBelow(ascending: readonly number[], limit: number): number {
  let low = 0;
  for (let high = ascending.length; low < high; ) {
    const middle = (low + high) >>> 1;
    if (ascending[middle]! < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}

export interface Edge {
  readonly from: number;
  readonly to: number;
  readonly kind: number;
}

/** A shortest path over edges in the mask, which must exist. Junctions and runs of session order become single edges. */
export function shortestPath(graph: Graph, from: number, to: number, mask: number): Edge[] {
  const reachedBy = new Map<number, Edge | undefined>([[from, undefined]]);
  for (const node of reachedBy.keys()) {
    if (reachedBy.has(to)) break;
    for (let edge = graph.firstEdge(node); edge < graph.firstEdge(node + 1); edge++) {
      const target = graph.target(edge);
      const kind = graph.kind(edge);
      if ((kind & mask) !== 0 && !reachedBy.has(target)) reachedBy.set(target, { from: node, to: target, kind });
    }
  }
  const path: Edge[] = [];
  for (let edge = reachedBy.get(to); edge !== undefined; edge = reachedBy.get(edge.from)) {
    const next = path.at(-1);
    if (next !== undefined && (graph.isJunction(edge.to) || (edge.kind === PROCESS && next.kind === PROCESS)))
      path[path.length - 1] = { ...edge, to: next.to };
    else path.push(edge);
  }
  return path.reverse();
}

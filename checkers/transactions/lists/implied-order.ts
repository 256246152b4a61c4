import { ABSENT } from '../../history/history.ts';
import { byKey } from '../by-key.ts';
import { components } from '../components.ts';
import { type FoundCycle, masks } from '../cycles.ts';
import { EdgeList, Graph, INDETERMINATE_WW, RW, WR, WW } from '../graph.ts';
import type { Anomaly } from '../isolation.ts';
import { ShortestPaths } from '../shortest-paths.ts';
import { inducedSubgraph } from '../subgraphs.ts';
import { LastAppends } from './last-appends.ts';
import type { ListAnalysis } from './lists.ts';

/** Levels at which missing another transaction's write implies a commit order. */
export type ImplyingLevel = 'cursor-stability' | 'update-atomic';

const anomalyByLevel: Readonly<Record<ImplyingLevel, Anomaly>> = {
  'cursor-stability': 'lost-update',
  'update-atomic': 'write-conflict',
};

/**
 * Finds a cycle of write and read dependencies that includes orders implied by the level:
 *
 * - Cursor stability: a transaction that read a key and then made an unobserved append to it precedes all other
 *   transactions with unobserved appends to that key.
 * - Update atomic: if two transactions appended to the same key and one missed any write of the other, it is the earlier.
 */
export function findImpliedCycle(
  whole: Graph,
  lists: ListAnalysis,
  level: ImplyingLevel,
  checkpoint: () => void,
): FoundCycle | undefined {
  const { cyclic } = components(whole, masks[''].data);
  const { graph, origin } = inducedSubgraph(whole, cyclic);
  const number = new Int32Array(whole.size).fill(ABSENT);
  for (const [at, node] of origin.entries()) number[node] = at;

  const edges = new EdgeList(graph.edgeCount);
  for (let node = 0; node < graph.size; node++) {
    for (let edge = graph.firstEdge(node); edge < graph.firstEdge(node + 1); edge++)
      edges.add(node, graph.target(edge), graph.kind(edge));
  }
  const implied = new Map<number, Set<number>>();
  const orders =
    level === 'cursor-stability' ? cursors(lists) : conflicts(lists, (op) => number[op] !== ABSENT, checkpoint);
  for (const [earlier, later] of orders) {
    const from = number[earlier]!;
    const to = number[later]!;
    if (from === ABSENT || to === ABSENT) continue;
    if (!implied.has(from)) implied.set(from, new Set());
    implied.get(from)!.add(to);
    edges.add(from, to, WW);
  }
  const extended = new Graph(edges, graph.after, graph.timed, graph.size);
  const mask = WW | INDETERMINATE_WW | WR;
  const connected = components(extended, mask);
  const paths = new ShortestPaths(extended);
  for (const [from, targets] of implied) {
    const to = [...targets].find((each) => connected.of[each] === connected.of[from]);
    const cycle = to === undefined ? undefined : paths.cycle(from, RW, to, mask, connected);
    if (cycle === undefined) continue;
    const kept = cycle.nodes.flatMap((node, at) => (graph.isJunction(node) ? [] : [at]));
    const isImplied = (at: number): boolean =>
      implied.get(cycle.nodes[at]!)?.has(cycle.nodes[(at + 1) % cycle.nodes.length]!) === true;
    return {
      anomaly: anomalyByLevel[level],
      nodes: kept.map((at) => origin[cycle.nodes[at]!]!),
      kinds: kept.map((at) => (isImplied(at) ? RW : cycle.kinds[at]!)),
    };
  }
  return undefined;
}

type Orders = Iterable<readonly [earlier: number, later: number]>;

function* cursors({ unseen }: ListAnalysis): Orders {
  for (const { transactions, updater } of unseen) {
    if (updater !== ABSENT) for (const other of transactions) if (other !== updater) yield [updater, other];
  }
}

/** Considers only the transactions that `include` accepts, since each read is compared with all appends to its key. */
function* conflicts(
  { micro, seen, order }: ListAnalysis,
  include: (op: number) => boolean,
  checkpoint: () => void,
): Orders {
  const { op, key, first } = micro;
  const lastAppends = new LastAppends(micro);
  for (const { rows } of byKey(micro, (row) => include(op[row]!))) {
    const appends = rows.filter((row) => micro.isWrite(row));
    for (const read of rows) {
      if (seen[read] === ABSENT) continue;
      checkpoint();
      for (const append of appends) {
        const isMissing = order.position[append] === ABSENT || order.position[append]! >= order.length[seen[read]!]!;
        if (isMissing && op[append] !== op[read] && shareKey(op[read]!, op[append]!)) yield [op[read]!, op[append]!];
      }
    }
  }

  function shareKey(one: number, other: number): boolean {
    for (let row = first[one]!; row < first[one + 1]!; row++) {
      if (micro.isWrite(row) && lastAppends.find(other, key[row]!) !== ABSENT) return true;
    }
    return false;
  }
}

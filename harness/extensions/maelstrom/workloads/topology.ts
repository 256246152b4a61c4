import type { MaelstromSettings } from '../settings.ts';

/** The indexes of a node's neighbors, in Maelstrom's order. Indexes beyond the first or last node are dropped later. */
type Neighbors = (at: number, size: number) => readonly number[];

/** Filled level by level. The parent comes first. */
const tree =
  (children: number): Neighbors =>
  (at) => [Math.floor((at - 1) / children), ...Array.from({ length: children }, (_, i) => at * children + i + 1)];

const shapes: Readonly<Record<MaelstromSettings['topology'], Neighbors>> = {
  grid(at, size) {
    const side = Math.ceil(Math.sqrt(size));
    return [at + side, at - side, (at + 1) % side === 0 ? -1 : at + 1, at % side === 0 ? -1 : at - 1];
  },
  line: (at) => [at - 1, at + 1],
  total: (at, size) => Array.from({ length: size }, (_, i) => i).filter((i) => i !== at),
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
};

/** Maps every node to its neighbors. */
export const topologyOf = (name: MaelstromSettings['topology'], nodes: readonly string[]): Record<string, string[]> =>
  Object.fromEntries(nodes.map((node, at) => [node, shapes[name](at, nodes.length).flatMap((i) => nodes[i] ?? [])]));

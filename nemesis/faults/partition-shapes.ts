/**
 * Partition shapes: pure functions from the nodes, the leader and a random generator to the directed links to cut.
 * Shapes that also exist in Jepsen have the same names.
 */
import type { Cluster, Link, NodeName } from '../cluster.ts';
import type { RandomSource } from '../random.ts';
import { between, intBetween, pick, shuffled } from '../random.ts';
import { largestMinority, smallestMajority, withinMinorities } from './targets.ts';

export interface ShapeInput {
  /** At least two nodes. */
  readonly nodes: readonly NodeName[];
  readonly leader: NodeName | undefined;
  readonly groups?: Cluster['groups'];
  readonly random: RandomSource;
}

export interface Shape {
  readonly summary: string;
  readonly minNodes: number;
  /** The number of times it appears in the shuffled choices. */
  readonly weight: number;
  links(input: ShapeInput): Link[];
}

export const shapes = {
  halves: {
    summary: 'two halves that cannot reach each other',
    minNodes: 2,
    weight: 2,
    links: ({ nodes, random }) => split(nodes, shuffled(random, nodes).slice(0, Math.floor(nodes.length / 2))),
  },
  'isolate-one': {
    summary: 'one node, isolated',
    minNodes: 2,
    weight: 1,
    links: ({ nodes, random }) => split(nodes, [pick(random, nodes)]),
  },
  minority: {
    summary: 'a minority of random size, partitioned from the rest',
    minNodes: 2,
    weight: 1,
    links: ({ nodes, groups, random }) =>
      split(
        nodes,
        withinMinorities({ groups }, shuffled(random, nodes)).slice(
          0,
          intBetween(random, 1, largestMinority(nodes.length)),
        ),
      ),
  },
  'leader-alone': {
    summary: 'the leader, isolated; it may not notice for a while',
    minNodes: 2,
    weight: 3,
    links: ({ nodes, leader, random }) => split(nodes, [leader ?? pick(random, nodes)]),
  },
  'leader-minority': {
    summary: 'the leader with a minority, partitioned from a majority that elects another leader',
    minNodes: 4,
    weight: 1,
    links: leaderWithMinority,
  },
  bridge: {
    summary: 'two halves that are connected only through one node',
    minNodes: 3,
    weight: 1,
    links: bridge,
  },
  'majorities-ring': {
    summary: 'every node reaches a majority, each a different one',
    minNodes: 3,
    weight: 1,
    links: majoritiesRing,
  },
  'one-way': {
    summary: 'some nodes can send but not receive, or receive but not send',
    minNodes: 2,
    weight: 1,
    links: oneWay,
  },
  'random-links': {
    summary: 'a random set of links, each in one direction',
    minNodes: 2,
    weight: 1,
    links: randomLinks,
  },
} as const satisfies Readonly<Record<string, Shape>>;

export type ShapeName = keyof typeof shapes;
export const shapeNames = Object.keys(shapes) as readonly ShapeName[];

/** Every directed link of the cluster. */
export const allLinks = (nodes: readonly NodeName[]): Link[] =>
  nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => ({ from, to })));

const crossing = (senders: readonly NodeName[], receivers: readonly NodeName[]): Link[] =>
  senders.flatMap((from) => receivers.map((to) => ({ from, to })));

/** Both directions between a group and everyone else. */
export function split(nodes: readonly NodeName[], group: readonly NodeName[]): Link[] {
  const rest = nodes.filter((node) => !group.includes(node));
  return [...crossing(group, rest), ...crossing(rest, group)];
}

function leaderWithMinority({ nodes, leader, groups, random }: ShapeInput): Link[] {
  const first = leader ?? pick(random, nodes);
  const others = shuffled(
    random,
    nodes.filter((node) => node !== first),
  );
  return split(nodes, withinMinorities({ groups }, [first, ...others]).slice(0, largestMinority(nodes.length)));
}

function bridge({ nodes, random }: ShapeInput): Link[] {
  const [, ...sides] = shuffled(random, nodes);
  const middle = Math.floor(sides.length / 2);
  return split(sides, sides.slice(0, middle));
}

/** Jepsen's `majorities-ring-perfect`: node i of a ring receives only from a majority-sized window around i. */
function majoritiesRing({ nodes, random }: ShapeInput): Link[] {
  const ring = shuffled(random, nodes);
  const size = smallestMajority(ring.length);
  return ring.flatMap((receiver, index) => {
    const first = index - Math.floor(size / 2) + ring.length;
    const visible = new Set(Array.from({ length: size }, (_, step) => ring[(first + step) % ring.length]));
    return crossing(
      ring.filter((node) => !visible.has(node)),
      [receiver],
    );
  });
}

function oneWay({ nodes, leader, random }: ShapeInput): Link[] {
  const group =
    random() < 0.5
      ? [leader ?? pick(random, nodes)]
      : shuffled(random, nodes).slice(0, intBetween(random, 1, nodes.length - 1));
  const rest = nodes.filter((node) => !group.includes(node));
  return random() < 0.5 ? crossing(group, rest) : crossing(rest, group);
}

function randomLinks({ nodes, random }: ShapeInput): Link[] {
  const links = shuffled(random, allLinks(nodes));
  const share = between(random, 0.15, 0.7);
  return links.slice(0, Math.max(1, Math.round(share * links.length)));
}

import { ABSENT } from '../../history/history.ts';
import { WW } from '../graph.ts';
import type { ConstraintGraph, DependencyPath, WriteOrder } from './constraint-graph.ts';

/** Transactions whose appends to one key were never read, so that their order is unknown. */
export interface WriterGroup {
  readonly key: number;
  /** In their most likely order. */
  readonly members: readonly number[];
}

/** Two transactions of a group, with a path in each direction between them. */
export interface OrderConflict {
  readonly group: WriterGroup;
  readonly pair: WriteOrder;
  readonly forward: DependencyPath;
  readonly back: DependencyPath;
}

/** A derived or assumed order of two transactions. `after` is the number of orders that were known before it. */
interface KnownOrder {
  readonly order: WriteOrder;
  readonly after: number;
}

/** The search exceeded its step budget. */
export class TooManySteps extends Error {}

/**
 * Decides whether each group has an order that satisfies the constraints. Propagates implied orders first, and then
 * branches on the remaining pairs. This is slow only if many pairs are undecided and most choices fail.
 */
export class WriteOrderSearch {
  private readonly constraints: ConstraintGraph;
  private readonly checkpoint: () => void;
  private readonly maxSteps: number;

  constructor(constraints: ConstraintGraph, maxSteps: number, checkpoint: () => void) {
    this.constraints = constraints;
    this.maxSteps = maxSteps;
    this.checkpoint = checkpoint;
  }

  /** Finds two transactions of which neither can come first. */
  findConflictingPair(groups: readonly WriterGroup[]): OrderConflict | undefined {
    const known: KnownOrder[] = [];
    const conflict = this.propagate(groups, known);
    if (conflict === undefined) return undefined;
    const [first, second] = conflict.pair;
    return { ...conflict, forward: this.explain([first, second], known), back: this.explain([second, first], known) };
  }

  /** @throws TooManySteps */
  exists(groups: readonly WriterGroup[], assumed: readonly KnownOrder[] = []): boolean {
    const known = [...assumed];
    if (this.propagate(groups, known) !== undefined) return false;
    const isKnown = relation(known);
    if (this.constraints.allows(groups.flatMap(({ members }) => likelyChain(members, isKnown)))) return true;
    const open = undecidedPair(groups, isKnown);
    if (open === undefined) return true;
    const [one, other] = open;
    const tries: WriteOrder[] = [open, [other, one]];
    return tries.some((order) => this.exists(groups, [...known, { order, after: known.length }]));
  }

  /** Adds all orders that the known ones imply. Stops at, and returns, a pair that is ordered both ways. */
  private propagate(
    groups: readonly WriterGroup[],
    known: KnownOrder[],
  ): Pick<OrderConflict, 'group' | 'pair'> | undefined {
    for (let before = ABSENT; before < known.length; ) {
      before = known.length;
      const reach = this.constraints.reach(known.map(({ order }) => order));
      const isKnown = relation(known);
      for (const group of groups) {
        for (const from of group.members) {
          this.checkpoint();
          if (this.constraints.steps > this.maxSteps) throw new TooManySteps();
          const isReached = reach(from);
          for (const to of group.members) {
            if (from === to || isKnown(from, to) || !isReached(to)) continue;
            const order = [from, to] as const;
            known.push({ order, after: before });
            isKnown.add(order);
            if (isKnown(to, from)) return { group, pair: order };
          }
        }
      }
    }
    return undefined;
  }

  /** Expands a derived order into a path of original dependencies. */
  private explain([from, to]: WriteOrder, known: readonly KnownOrder[]): DependencyPath {
    const isSame = ({ order }: KnownOrder): boolean => order[0] === from && order[1] === to;
    const after = known.find(isSame)!.after;
    const earlier = known.slice(0, after);
    const path = this.constraints.path(
      [from, to],
      earlier.map(({ order }) => order),
    );
    const isKnown = relation(earlier);
    const parts = path.nodes.map((node, at): DependencyPath => {
      const kind = path.kinds[at]!;
      const next = path.nodes[at + 1] ?? to;
      return kind === WW && isKnown(node, next)
        ? this.explain([node, next], earlier)
        : { nodes: [node], kinds: [kind] };
    });
    return { nodes: parts.flatMap(({ nodes }) => nodes), kinds: parts.flatMap(({ kinds }) => kinds) };
  }
}

interface Relation {
  (earlier: number, later: number): boolean;
  add: (order: WriteOrder) => void;
}

function relation(known: readonly KnownOrder[]): Relation {
  const later = new Map<number, Set<number>>();
  const add = ([from, to]: WriteOrder): void => {
    const successors = later.get(from);
    if (successors === undefined) later.set(from, new Set([to]));
    else successors.add(to);
  };
  for (const { order } of known) add(order);
  return Object.assign((from: number, to: number) => later.get(from)?.has(to) === true, { add });
}

/** Chains the members in the order closest to the likely one that the known orders permit. */
function likelyChain(members: readonly number[], isKnown: Relation): WriteOrder[] {
  const sorted: number[] = [];
  const rest = [...members];
  while (rest.length > 0) {
    const first = rest.findIndex((each) => !rest.some((other) => isKnown(other, each)));
    sorted.push(...rest.splice(Math.max(first, 0), 1));
  }
  return sorted.slice(1).map((later, at) => [sorted[at]!, later]);
}

function undecidedPair(groups: readonly WriterGroup[], isKnown: Relation): WriteOrder | undefined {
  for (const { members } of groups) {
    for (const [at, one] of members.entries()) {
      const other = members.find((each, place) => place > at && !isKnown(one, each) && !isKnown(each, one));
      if (other !== undefined) return [one, other];
    }
  }
  return undefined;
}

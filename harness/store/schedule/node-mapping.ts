import { type Action, type ActionKind, definitionOf, nodesIn, renameNodes } from '../../../nemesis/actions/action.ts';
import { reachesMajority } from '../../../nemesis/quorum.ts';

/**
 * - `found`: the recorded leader is mapped to the actual one.
 * - `deposed`: an active fault has stopped or isolated the recorded leader, and its victim keeps that identity.
 * - `electing`: the node that replaces the recorded leader has yet to be elected.
 * - `fixed`: the two nodes cannot replace each other.
 */
export type Alignment = 'found' | 'deposed' | 'electing' | 'fixed';

export interface AlignmentRequest {
  /** The recorded leader. */
  readonly recorded: string;
  /** The actual leader, if there is one. */
  readonly actual: string | undefined;
  /** The time in the schedule. */
  readonly atMs: number;
  /** The active actions, with their actual nodes. */
  readonly active: readonly Action[];
  /** Accepts an isolated leader, because no other was elected in time. */
  readonly acceptsIsolated: boolean;
}

/** A permutation from the nodes of a schedule to those of its replay. */
export class NodeMapping {
  readonly #actions: readonly Action[];
  readonly #peersOf: (node: string) => readonly string[];
  readonly #hasUserAdmin: boolean;
  readonly #actual = new Map<string, string>();

  /** `peersOf` lists the nodes that can replace a node, including itself. */
  constructor(actions: readonly Action[], peersOf: (node: string) => readonly string[], hasUserAdmin: boolean) {
    this.#actions = actions;
    this.#peersOf = peersOf;
    this.#hasUserAdmin = hasUserAdmin;
  }

  readonly actualOf = (recorded: string): string => this.#actual.get(recorded) ?? recorded;

  /** The action with its actual nodes. */
  apply(action: Action): Action {
    const recorded = this.#firstTriedBy(action);
    if (recorded === undefined || action.kind !== 'administer') return renameNodes(action, this.actualOf);
    const peers = this.#peersOf(recorded);
    const choice = (peers.indexOf(this.actualOf(recorded)) + 0.5) / peers.length;
    return renameNodes({ ...action, choice }, this.actualOf);
  }

  /** The actual nodes that a recorded action acts on. */
  targetsOf(action: Action): string[] {
    const tried = this.#firstTriedBy(action);
    return (tried === undefined ? nodesIn(action) : [tried]).map(this.actualOf);
  }

  /** A user's admin action has no field for its node. Its choice is the node's position among its peers. */
  #firstTriedBy(action: Action): string | undefined {
    if (!this.#hasUserAdmin || action.kind !== 'administer' || action.outcome === undefined) return undefined;
    const peers = this.#peersOf(action.outcome.node);
    return peers[Math.floor(action.choice * peers.length)] ?? action.outcome.node;
  }

  /** Maps the recorded leader to the actual one by swapping two nodes. All others keep their identity. */
  align({ recorded, actual, atMs, active, acceptsIsolated }: AlignmentRequest): Alignment {
    const expected = this.actualOf(recorded);
    if (actual === expected) return 'found';
    const peers = this.#peersOf(expected);
    const stopped = nodesOf(active, ['kill', 'pause']);
    const gone = [...stopped, ...nodesOf(active, ['take-out'])];
    const cut = active.flatMap((action) => (action.kind === 'cut' ? action.links : []));
    const isIsolated = (node: string): boolean => !reachesMajority(node, peers, { gone, cut });

    if (stopped.includes(expected)) return 'deposed';
    if (actual === undefined || stopped.includes(actual)) return isIsolated(expected) ? 'deposed' : 'electing';
    if (!peers.includes(actual)) return 'fixed';
    if (isIsolated(expected) && !isIsolated(actual)) return 'deposed';
    if (isIsolated(actual) && !isIsolated(expected) && !acceptsIsolated) return 'electing';
    const other = peers.find((node) => this.actualOf(node) === actual)!;
    if (this.#isDamagedAgain(recorded, atMs) || this.#isDamagedAgain(other, atMs)) return 'fixed';
    this.#actual.set(recorded, actual).set(other, expected);
    return 'found';
  }

  /** Whether the recorded node is damaged both before this time and from then on. */
  #isDamagedAgain(node: string, atMs: number): boolean {
    const damages = this.#actions.filter(
      (action) => definitionOf(action.kind).damagesData && 'node' in action && action.node === node,
    );
    return damages.some((action) => action.atMs < atMs) && damages.some((action) => action.atMs >= atMs);
  }
}

const nodesOf = (actions: readonly Action[], kinds: readonly ActionKind[]): string[] =>
  actions.flatMap((action) => (kinds.includes(action.kind) && 'node' in action ? [action.node] : []));

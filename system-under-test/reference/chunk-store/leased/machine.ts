import type { NodeId } from '../../../contract/world.ts';
import type { ApplicationContext, StateMachine } from '../../../kit/service/application.ts';
import { type Command, ok, type Position } from '../../../kit/service/command.ts';
import { LoggedMachine, type LogState } from '../../../kit/service/logged-machine.ts';
import { replicaCountsFor } from '../chunks/volumes.ts';
import type { Reached } from '../milestones.ts';
import type { Holders, LeaseOperation, Report } from './operation.ts';

export interface ChunkState {
  readonly inForce: Holders;
  /** The next holders, while they do not all have the chunk yet. The chunk is unavailable in the meantime. */
  readonly next: Holders | null;
  /** Log index of the last change. */
  readonly changed: number;
}

interface LeaseSnapshot extends LogState {
  readonly chunks: readonly ChunkState[];
  readonly reports: readonly (readonly [NodeId, Report])[];
  readonly leases: readonly (readonly [NodeId, number])[];
  readonly spared: NodeId | null;
}

export interface LeaseMachineParts extends Pick<ApplicationContext<LeaseOperation>, 'answered'> {
  readonly members: readonly NodeId[];
  readonly reached: Reached;
  /** Called when a node has reported; `isLeased` is true if its lease was renewed. */
  readonly heard: (node: NodeId, isLeased: boolean) => void;
  /** Called when a chunk's current or next holders have changed. */
  readonly changed: () => void;
}

/** Tracks chunk holders and leases. A pure function of the log; `Appointments` handles time. */
export class LeaseMachine extends LoggedMachine implements StateMachine<LeaseOperation, never> {
  readonly #parts: LeaseMachineParts;
  #chunks: readonly ChunkState[];
  #reports = new Map<NodeId, Report>();
  #leases = new Map<NodeId, number>();
  #spared: NodeId | null = null;

  constructor(parts: LeaseMachineParts) {
    super();
    this.#parts = parts;
    const { members } = parts;
    this.#chunks = members.map((_, chunk) => {
      const nodes = [...members.slice(chunk), ...members.slice(0, chunk)].slice(
        0,
        replicaCountsFor(members.length).made,
      );
      return { inForce: { version: 0, nodes }, next: null, changed: 0 };
    });
  }

  /** One chunk per node, so that each node can be a primary. */
  get chunks(): readonly ChunkState[] {
    return this.#chunks;
  }

  get spared(): NodeId | null {
    return this.#spared;
  }

  /** Log index of the last renewal of this node's lease. */
  leaseOf(node: NodeId): number {
    return this.#leases.get(node) ?? 0;
  }

  /**
   * Nodes connected to this one in both directions. A node that has not reported yet is assumed to receive from all
   * nodes.
   */
  peersOf(node: NodeId): readonly NodeId[] {
    const hears = (one: NodeId, other: NodeId): boolean => this.#reports.get(one)?.hears.includes(other) ?? true;
    return this.#parts.members.filter((other) => other === node || (hears(node, other) && hears(other, node)));
  }

  /** Returns true if the node can be the primary of a chunk that it holds in this version. */
  isEligible(node: NodeId, version: number): boolean {
    return (
      !this.lacks(node, version) && this.peersOf(node).length >= replicaCountsFor(this.#parts.members.length).needed
    );
  }

  lacks(node: NodeId, version: number): boolean {
    return this.#reports.get(node)?.lacks.includes(version) ?? false;
  }

  read(): null {
    return null;
  }

  apply({ index }: Position, { origin, operation }: Command<LeaseOperation>): void {
    this.advance(index);
    const done = this.#execute(index, operation);
    this.note(operation, done);
    if (done && operation.op !== 'renew') this.#parts.changed();
    if (origin !== undefined) this.#parts.answered(origin, ok(done));
  }

  snapshot(): LeaseSnapshot {
    const applied = this.applied;
    const digest = this.digest;
    const chunks = this.#chunks;
    const spared = this.#spared;
    return { applied, digest, chunks, spared, reports: [...this.#reports], leases: [...this.#leases] };
  }

  restore({ applied, digest, chunks, spared, reports, leases }: LeaseSnapshot): void {
    this.resume({ applied, digest });
    this.#chunks = chunks;
    this.#spared = spared;
    this.#reports = new Map(reports);
    this.#leases = new Map(leases);
    this.#parts.changed();
  }

  /** Returns true if the operation took effect. */
  #execute(index: number, operation: LeaseOperation): boolean {
    switch (operation.op) {
      case 'renew': {
        const { node, hears, lacks } = operation;
        this.#reports.set(node, { hears, lacks });
        const isLeased = this.#mayLead(node);
        if (isLeased) this.#leases.set(node, index);
        this.#parts.heard(node, isLeased);
        return isLeased;
      }
      case 'appoint': {
        const { chunk, nodes, changed, lease } = operation;
        const before = this.#chunks[chunk]!;
        const primary = before.inForce.nodes[0]!;
        if (before.changed !== changed) return false;
        if (nodes[0] !== primary && this.leaseOf(primary) !== lease) return false;
        return this.#change(index, chunk, { ...before, next: { version: index, nodes } });
      }
      case 'activate': {
        const { next, inForce } = this.#chunks[operation.chunk]!;
        if (next?.version !== operation.version) return false;
        if (next.nodes[0] !== inForce.nodes[0]) this.#parts.reached('primary-replaced');
        return this.#change(index, operation.chunk, { inForce: next, next: null });
      }
      case 'spare':
        if (operation.node === null) this.#parts.reached('node-emptied');
        this.#spared = operation.node;
        return true;
      default:
        return unknownOperation(operation);
    }
  }

  #change(index: number, chunk: number, to: Omit<ChunkState, 'changed'>): true {
    this.#chunks = this.#chunks.with(chunk, { ...to, changed: index });
    return true;
  }

  /**
   * A primary that cannot serve writes, or has lost its chunk, is not renewed: its lease expires and another node takes
   * over. The same applies to a primary that an operator is draining, if another node can replace it.
   */
  #mayLead(node: NodeId): boolean {
    const own = this.#chunks.map(({ inForce }) => inForce).filter(({ nodes }) => nodes[0] === node);
    if (own.length === 0) return this.isEligible(node, 0);
    const isSpared =
      node === this.#spared &&
      own.every(({ nodes, version }) => nodes.some((other) => other !== node && this.isEligible(other, version)));
    return !isSpared && own.every(({ version }) => this.isEligible(node, version));
  }
}

function unknownOperation(operation: never): never {
  throw new Error(`unknown operation in the log: ${(operation as LeaseOperation).op}`);
}

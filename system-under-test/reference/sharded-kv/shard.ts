import { failure } from '../../contract/client-errors.ts';
import { defined } from '../../contract/defined.ts';
import type { Json } from '../../contract/json.ts';
import type { StateMachine } from '../../kit/service/application.ts';
import type { Command, Operation, Origin, Position, Response } from '../../kit/service/command.ts';
import { Keys } from '../../kit/service/keys.ts';
import { LoggedMachine, type LogState } from '../../kit/service/logged-machine.ts';
import { rules as serviceRules } from '../../kit/service/rules.ts';
import type { Reached } from './milestones.ts';
import { countOf, type Placement, type Step } from './moves.ts';
import type { Ring, Weights } from './ring/ring.ts';
import type { Entry, ShardedRules } from './rules.ts';

export type KeyOperation = Extract<Operation, { op: 'write' | 'cas' | 'append' | 'add' }>;

export type ShardOperation =
  | KeyOperation
  /** One step of the migration to `next`; `entries` arrive from other groups with it. */
  | { readonly op: 'step'; readonly step: Step; readonly next: Placement; readonly entries: readonly Entry[] };

export type ReadResult = { readonly value: Json } | { readonly refusal: Refusal };
export type Refusal = Extract<Response, { ok: false }>;

interface Move {
  readonly next: Placement;
  readonly steps: number;
}

interface State extends LogState {
  readonly placement: Placement;
  readonly move: Move | null;
  readonly keys: readonly Entry[];
  readonly written: readonly string[];
  readonly arrived: readonly Entry[];
}

export interface ShardParts {
  readonly group: string;
  /** The initial placement. */
  readonly placement: Placement;
  readonly rules: Pick<ShardedRules, 'mayServe' | 'tail' | 'isSource'>;
  readonly ringOf: (weights: Weights) => Ring;
  answered(origin: Origin, response: Response): void;
  /** Called after a migration step. */
  stepped(): void;
  readonly reached: Reached;
}

/** The state machine of one group: its keys, and which of them it serves. Ranges migrate through its log. */
export class Shard extends LoggedMachine implements StateMachine<ShardOperation, string> {
  readonly #parts: ShardParts;
  readonly #keys = new Keys(serviceRules);
  #placement: Placement;
  #ring: Ring;
  #move: Move | null = null;
  #nextRing: Ring | null = null;
  /** Keys written since the migration started. */
  #written = new Set<string>();
  /** Entries received from other groups and not yet served. */
  #arrived = new Map<string, Json>();

  constructor(parts: ShardParts) {
    super();
    this.#parts = parts;
    this.#placement = parts.placement;
    this.#ring = parts.ringOf(parts.placement.weights);
  }

  /** The number of migration steps towards `epoch` that this replica has applied. */
  stepsTo(epoch: number): number {
    if (this.#placement.epoch >= epoch) return countOf('adopt');
    return this.#move?.next.epoch === epoch ? this.#move.steps : 0;
  }

  read(key: string): ReadResult {
    const refusal = this.#refusal(key);
    return refusal === undefined ? { value: this.#keys.read(key) } : { refusal };
  }

  apply({ index }: Position, { operation, origin }: Command<ShardOperation>): void {
    this.advance(index);
    if (operation.op === 'step') {
      this.note(operation);
      this.#step(operation);
      return;
    }
    const response = this.#refusal(operation.key) ?? this.#keys.apply(operation);
    if (this.#move !== null && response.ok) this.#written.add(operation.key);
    this.note(operation, response);
    if (origin !== undefined) this.#parts.answered(origin, response);
  }

  snapshot(): State {
    return {
      applied: this.applied,
      digest: this.digest,
      placement: this.#placement,
      move: this.#move,
      keys: this.#keys.snapshot(),
      written: [...this.#written],
      arrived: [...this.#arrived],
    };
  }

  restore({ applied, digest, placement, move, keys, written, arrived }: State): void {
    this.resume({ applied, digest });
    this.#placement = placement;
    this.#ring = this.#parts.ringOf(placement.weights);
    this.#move = move;
    this.#nextRing = move && this.#parts.ringOf(move.next.weights);
    this.#keys.restore(keys);
    this.#written = new Set(written);
    this.#arrived = new Map(arrived);
    this.#parts.stepped();
  }

  /**
   * This replica's entries for a group that takes `step` towards `next`; undefined if the replica has not caught up.
   * The two steps together transfer everything: any write that `copy` misses is tracked and sent by `ship`.
   */
  entriesFor(group: string, step: 'copy' | 'ship', next: Placement): readonly Entry[] | undefined {
    const { isSource, tail } = this.#parts.rules;
    if (!isSource(this.stepsTo(next.epoch), countOf(step) - 1)) return undefined;
    const ring = this.#parts.ringOf(next.weights);
    const leaves = (key: string): boolean => this.#owns(key) && ring.owner(key) === group;
    if (step === 'copy') return this.#keys.snapshot().filter(([key]) => leaves(key));
    return tail([...this.#written].filter(leaves).map((key) => [key, this.#keys.read(key)]));
  }

  #owns(key: string): boolean {
    return this.#ring.owner(key) === this.#parts.group;
  }

  #refusal(key: string): Refusal | undefined {
    const { group, rules } = this.#parts;
    const isOwned = this.#owns(key);
    const isFrozen =
      this.#move !== null &&
      this.#move.steps >= countOf('freeze') &&
      defined(this.#nextRing, 'a move in progress has its next ring').owner(key) !== group;
    if (rules.mayServe({ isOwned, isFrozen })) return undefined;
    this.#parts.reached(isOwned ? 'frozen-refused' : 'wrong-group-refused');
    const { epoch } = this.#placement;
    return isOwned
      ? failure('frozen', `"${key}" is moving to another group: try again`)
      : failure('wrong-epoch', `"${key}" does not belong to ${group} in epoch ${epoch}`);
  }

  /** A step that was already taken has no effect. */
  #step({ step, next, entries }: Extract<ShardOperation, { op: 'step' }>): void {
    if (next.epoch !== this.#placement.epoch + 1 || this.stepsTo(next.epoch) !== countOf(step) - 1) return;
    if (step === 'prepare') this.#nextRing = this.#parts.ringOf(next.weights);
    this.#move = { next, steps: countOf(step) };
    for (const [key, value] of entries) this.#arrived.set(key, value);
    if (step === 'adopt') this.#adopt(next);
    this.#parts.stepped();
  }

  #adopt(next: Placement): void {
    this.#ring = this.#nextRing!;
    this.#placement = next;
    for (const [key] of this.#keys.snapshot()) if (!this.#owns(key)) this.#put(key, null);
    for (const [key, value] of this.#arrived) this.#put(key, value);
    this.#move = null;
    this.#nextRing = null;
    this.#written.clear();
    this.#arrived.clear();
  }

  #put(key: string, value: Json): void {
    this.#keys.apply({ op: 'write', key, value });
  }
}

import { failure } from '../../contract/client-errors.ts';
import type { StateMachine } from '../../kit/service/application.ts';
import { type Command, type Origin, ok, type Position, type Response } from '../../kit/service/command.ts';
import { LoggedMachine, type LogState } from '../../kit/service/logged-machine.ts';
import type { Reached } from './milestones.ts';
import { type Barrier, barriers, type Placement } from './moves.ts';

export type DirectoryOperation =
  /** An operator request; weight 0 removes the group. */
  | { readonly op: 'set-weight'; readonly group: string; readonly weight: number }
  /** A group has reached this step of the migration to `epoch`. */
  | { readonly op: 'taken'; readonly group: string; readonly epoch: number; readonly step: Barrier };

/** A placement change in progress. */
export interface Change {
  readonly next: Placement;
  readonly step: Barrier;
  /** The groups that have reached `step`. */
  readonly taken: readonly string[];
  /** The request that started the change; it gets its response when the change completes. */
  readonly origin: Origin | null;
}

interface State extends LogState {
  readonly placement: Placement;
  readonly change: Change | null;
}

export interface Listener {
  answered(origin: Origin, response: Response): void;
  /** Called when the placement or its pending change has changed. */
  changed(): void;
  readonly reached: Reached;
}

/** The state machine that decides which groups own keys, and when ranges may take their next step. */
export class Directory extends LoggedMachine implements StateMachine<DirectoryOperation, never> {
  readonly #groups: readonly string[];
  readonly #listener: Listener;
  #placement: Placement;
  #change: Change | null = null;

  constructor(groups: readonly string[], first: Placement, listener: Listener) {
    super();
    this.#groups = groups;
    this.#placement = first;
    this.#listener = listener;
  }

  /** The active placement. */
  get placement(): Placement {
    return this.#placement;
  }

  get change(): Change | null {
    return this.#change;
  }

  read(): null {
    return null;
  }

  apply({ index }: Position, { operation, origin }: Command<DirectoryOperation>): void {
    this.advance(index);
    this.note(operation);
    if (operation.op === 'taken') this.#recordStep(operation);
    else {
      const response = this.#setWeight(operation, origin ?? null);
      if (response !== undefined && origin !== undefined) this.#listener.answered(origin, response);
    }
  }

  snapshot(): State {
    return { applied: this.applied, digest: this.digest, placement: this.#placement, change: this.#change };
  }

  restore({ applied, digest, placement, change }: State): void {
    this.resume({ applied, digest });
    this.#placement = placement;
    this.#change = change;
    this.#listener.changed();
  }

  /** Returns undefined if the response is deferred until all ranges have moved. */
  #setWeight(
    { group, weight }: Extract<DirectoryOperation, { op: 'set-weight' }>,
    origin: Origin | null,
  ): Response | undefined {
    const { epoch, weights } = this.#placement;
    if (!this.#groups.includes(group)) return failure('unknown-group', `there is no group "${group}"`);
    if (this.#change !== null) return failure('busy', 'ranges are already moving: try again');
    if ((weights[group] ?? 0) === weight) return ok(epoch);
    const next = Object.fromEntries(
      this.#groups.flatMap((name) => {
        const share = name === group ? weight : (weights[name] ?? 0);
        return share === 0 ? [] : [[name, share] as const];
      }),
    );
    if (Object.keys(next).length === 0) return failure('last-group', 'at least one group must own keys');
    this.#change = { next: { epoch: epoch + 1, weights: next }, step: barriers[0], taken: [], origin };
    this.#listener.changed();
    return undefined;
  }

  #recordStep({ group, epoch, step }: Extract<DirectoryOperation, { op: 'taken' }>): void {
    const change = this.#change;
    if (change === null || change.next.epoch !== epoch || change.step !== step || change.taken.includes(group)) return;
    const taken = [...change.taken, group];
    if (taken.length < this.#groups.length) {
      this.#change = { ...change, taken };
      return;
    }
    if (step === 'ship') this.#placement = change.next;
    const following = barriers[barriers.indexOf(step) + 1];
    this.#change = following === undefined ? null : { ...change, step: following, taken: [] };
    if (following === undefined) {
      this.#listener.reached('range-moved');
      if (change.origin !== null) this.#listener.answered(change.origin, ok(epoch));
    }
    this.#listener.changed();
  }
}

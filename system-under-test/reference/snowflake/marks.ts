import type { Json } from '../../contract/json.ts';
import type { ApplicationContext, StateMachine } from '../../kit/service/application.ts';
import { type Command, ok, type Position, type Response } from '../../kit/service/command.ts';
import { LoggedMachine, type LogState } from '../../kit/service/logged-machine.ts';
import type { Reached } from './milestones.ts';
import type { IdRules } from './rules.ts';

/** A node's request for an ID range. Times are on its own wall clock. */
export type MarkOperation =
  | { readonly op: 'claim'; readonly node: string; readonly nowMs: number; readonly untilMs: number }
  | {
      readonly op: 'extend';
      readonly node: string;
      readonly worker: number;
      readonly knownMs: number;
      readonly untilMs: number;
    };

/** The response to a claim if no worker is free: the IDs of all workers are granted up to this time. */
export type AllTaken = { readonly takenUntilMs: number };

interface Snapshot extends LogState {
  readonly marks: readonly number[];
  readonly users: readonly (string | null)[];
}

/**
 * Tracks a high-water mark per worker: the time up to which its IDs have been granted. It reads no clock, so IDs stay
 * unique however wrong the nodes' clocks are.
 */
export class MarkMachine extends LoggedMachine implements StateMachine<MarkOperation, never> {
  readonly #rules: IdRules;
  readonly #answered: ApplicationContext<MarkOperation>['answered'];
  readonly #reached: Reached;
  #marks: number[];
  #users: (string | null)[];

  constructor(rules: IdRules, workers: number, { answered, reached }: ApplicationContext<MarkOperation>) {
    super();
    this.#rules = rules;
    this.#answered = answered;
    this.#reached = reached;
    this.#marks = Array.from({ length: workers }, () => 0);
    this.#users = Array.from({ length: workers }, () => null);
  }

  read(): Json {
    return null;
  }

  apply({ index }: Position, { operation, origin }: Command<MarkOperation>): void {
    this.advance(index);
    const response = operation.op === 'claim' ? this.#claim(operation) : this.#extend(operation);
    this.note(operation, response);
    if (origin !== undefined) this.#answered(origin, response);
  }

  snapshot(): Snapshot {
    return { applied: this.applied, digest: this.digest, marks: [...this.#marks], users: [...this.#users] };
  }

  restore(snapshot: unknown): void {
    const { applied, digest, marks, users } = snapshot as Snapshot;
    this.resume({ applied, digest });
    this.#marks = [...marks];
    this.#users = [...users];
  }

  #claim({ node, nowMs, untilMs }: Extract<MarkOperation, { op: 'claim' }>): Response {
    const worker = this.#rules.workerFor(this.#marks, node, nowMs);
    if (worker === undefined) return ok({ takenUntilMs: Math.min(...this.#marks) } satisfies AllTaken);
    const user = this.#users[worker];
    if (user !== null && user !== node) this.#reached('worker-reused');
    this.#grant(worker, node, untilMs);
    return ok(worker);
  }

  #extend({ node, worker, knownMs, untilMs }: Extract<MarkOperation, { op: 'extend' }>): Response {
    const mayExtend = this.#rules.mayExtend(this.#marks[worker]!, knownMs);
    if (mayExtend) this.#grant(worker, node, untilMs);
    else this.#reached('extension-refused');
    return ok(mayExtend);
  }

  #grant(worker: number, node: string, untilMs: number): void {
    this.#marks[worker] = Math.max(this.#marks[worker]!, untilMs);
    this.#users[worker] = node;
  }
}

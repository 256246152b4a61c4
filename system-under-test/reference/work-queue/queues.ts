import type { Json } from '../../contract/json.ts';
import type { ApplicationContext, StateMachine } from '../../kit/service/application.ts';
import { type Command, ok, type Position } from '../../kit/service/command.ts';
import { LoggedMachine, type LogState } from '../../kit/service/logged-machine.ts';
import type { Reached } from './milestones.ts';
import type { QueueRules } from './rules.ts';

export type QueueOperation =
  | { readonly op: 'enqueue'; readonly queue: string; readonly element: Json }
  | { readonly op: 'dequeue'; readonly queue: string }
  | { readonly op: 'acknowledge'; readonly receipt: number }
  /** Proposed by the leader when a client has held the element for too long. */
  | { readonly op: 'return'; readonly receipt: number };

/** An element that a client has dequeued but not acknowledged. */
interface Loan {
  readonly queue: string;
  readonly element: Json;
}

interface QueuesSnapshot extends LogState {
  readonly waiting: readonly (readonly [string, readonly Json[]])[];
  readonly loans: readonly (readonly [number, Loan])[];
}

export interface QueuesParts extends Pick<ApplicationContext<QueueOperation>, 'answered'> {
  readonly rules: QueueRules;
  readonly reached: Reached;
  /** Reported to clients: an unacknowledged element is requeued within this time. */
  readonly returnsWithinMs: number;
  /** Called when a loan starts or ends. */
  changed(receipt: number): void;
}

/** Queues whose elements are lent to clients and deleted once they are acknowledged. */
export class Queues extends LoggedMachine implements StateMachine<QueueOperation, string> {
  readonly #parts: QueuesParts;
  #waiting = new Map<string, readonly Json[]>();
  /** By receipt, which is the log index of the dequeue. */
  #loans = new Map<number, Loan>();

  constructor(parts: QueuesParts) {
    super();
    this.#parts = parts;
  }

  get loans(): ReadonlyMap<number, Loan> {
    return this.#loans;
  }

  /** Returns the number of waiting elements. */
  read(queue: string): Json {
    return this.#in(queue).length;
  }

  apply({ index }: Position, { origin, operation }: Command<QueueOperation>): void {
    this.advance(index);
    const result = this.#perform(index, operation);
    this.note(operation, result);
    if (origin !== undefined) this.#parts.answered(origin, ok(result));
  }

  snapshot(): QueuesSnapshot {
    return {
      applied: this.applied,
      digest: this.digest,
      waiting: [...this.#waiting],
      loans: [...this.#loans],
    };
  }

  restore({ applied, digest, waiting, loans }: QueuesSnapshot): void {
    this.resume({ applied, digest });
    this.#waiting = new Map(waiting);
    this.#loans = new Map(loans);
  }

  #perform(index: number, operation: QueueOperation): Json {
    const { rules, reached } = this.#parts;
    switch (operation.op) {
      case 'enqueue':
        this.#append(operation);
        return true;
      case 'dequeue':
        return this.#lend(index, operation.queue);
      case 'acknowledge': {
        const isLent = this.#loans.has(operation.receipt);
        if (!isLent) reached('acknowledged-too-late');
        this.#end(operation.receipt);
        return rules.mayAcknowledge(isLent);
      }
      case 'return': {
        const loan = this.#end(operation.receipt);
        if (loan === undefined || !rules.keepsWhatIsLent()) return false;
        reached('element-returned');
        this.#append(loan);
        return true;
      }
    }
  }

  #lend(receipt: number, queue: string): Json {
    const [element, ...others] = this.#in(queue);
    if (element === undefined) return null;
    this.#waiting.set(queue, others);
    this.#loans.set(receipt, { element, queue });
    this.#parts.changed(receipt);
    return { element, receipt, returnsWithinMs: this.#parts.returnsWithinMs };
  }

  #end(receipt: number): Loan | undefined {
    const loan = this.#loans.get(receipt);
    if (!this.#loans.delete(receipt)) return undefined;
    this.#parts.changed(receipt);
    return loan;
  }

  #append({ queue, element }: Loan): void {
    this.#waiting.set(queue, [...this.#in(queue), element]);
  }

  #in(queue: string): readonly Json[] {
    return this.#waiting.get(queue) ?? [];
  }
}

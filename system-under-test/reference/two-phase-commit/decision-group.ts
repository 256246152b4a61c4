import type { RecordedOutcome } from '../../kit/atomic-commit/coordinator.ts';
import type { Transaction } from '../../kit/atomic-commit/transaction.ts';
import type { StateMachine } from '../../kit/service/application.ts';
import { type Command, type Origin, ok, type Position, type Response } from '../../kit/service/command.ts';
import { Digest } from '../../kit/service/digest.ts';

/**
 * The first proposal wins: the coordinator's commit once all are prepared, or an in-doubt participant's abort after a
 * timeout.
 */
export type DecisionOperation = RecordedOutcome & { readonly op: 'decide'; readonly transaction: Transaction };

interface State {
  readonly applied: number;
  readonly digest: string;
  readonly decided: readonly (readonly [Transaction, RecordedOutcome])[];
}

/** Transaction decisions as a replicated state machine. Each is made once and is final. */
export class DecisionGroup implements StateMachine<DecisionOperation, Transaction> {
  readonly #answered: (origin: Origin, response: Response) => void;
  #applied = 0;
  #digest = new Digest();
  #decided = new Map<Transaction, RecordedOutcome>();

  constructor(answered: (origin: Origin, response: Response) => void) {
    this.#answered = answered;
  }

  get applied(): number {
    return this.#applied;
  }

  get digest(): string {
    return this.#digest.toString();
  }

  read(transaction: Transaction): RecordedOutcome | null {
    return this.#decided.get(transaction) ?? null;
  }

  apply({ index }: Position, { operation, origin }: Command<DecisionOperation>): void {
    this.#applied = index;
    this.#digest.note([index, operation]);
    const decided = this.#decide(operation);
    if (origin !== undefined) this.#answered(origin, ok(decided));
  }

  beginTerm(index: number): void {
    this.skip(index);
  }

  skip(index: number): void {
    this.#applied = index;
    this.#digest.note(index);
  }

  snapshot(): State {
    return { applied: this.#applied, digest: this.digest, decided: [...this.#decided] };
  }

  restore({ applied, digest, decided }: State): void {
    this.#applied = applied;
    this.#digest = Digest.parse(digest);
    this.#decided = new Map(decided);
  }

  #decide({ transaction, decision, value }: DecisionOperation): RecordedOutcome {
    const known = this.#decided.get(transaction);
    if (known !== undefined) return known;
    const decided = { decision, value };
    this.#decided.set(transaction, decided);
    return decided;
  }
}

import type { Json } from '../../contract/json.ts';
import type { ApplicationContext, StateMachine } from '../service/application.ts';
import { type Command, ok, type Position } from '../service/command.ts';
import { LoggedMachine, type LogState } from '../service/logged-machine.ts';

/** Work that spans several nodes, identified by `id`. */
export interface DistributedTransaction {
  readonly id: string;
}

/** An event in a distributed transaction. */
export interface TransactionEvent {
  readonly op: string;
  /** The transaction's id. */
  readonly id: string;
}

/** The state machine of one kind of distributed transaction. Pure. */
export interface TransactionLifecycle<Item extends DistributedTransaction, Op extends TransactionEvent> {
  /** The transaction after the event; undefined if the event is a duplicate or comes too late. */
  after(item: Item | undefined, operation: Op): Item | undefined;
  hasEnded(item: Item): boolean;
  /** The response to a status query. */
  stateOf(item: Item): Json;
  /** The response for the client that started the transaction; undefined while it must wait. */
  answerOf(item: Item): Json | undefined;
}

interface Snapshot<Item> extends LogState {
  readonly items: readonly Item[];
}

export interface CommonLogParts<Item extends DistributedTransaction, Op extends TransactionEvent> {
  readonly course: TransactionLifecycle<Item, Op>;
  readonly answered: ApplicationContext<Op>['answered'];
  /** Called whenever a transaction starts, advances or ends. */
  readonly moved: (item: Item) => void;
}

/** The replicated log of all distributed transactions, as far as this node has applied it. */
export class CommonLog<Item extends DistributedTransaction, Op extends TransactionEvent>
  extends LoggedMachine
  implements StateMachine<Op, string>
{
  readonly #parts: CommonLogParts<Item, Op>;
  #items = new Map<string, Item>();
  readonly #open = new Set<string>();
  /** Callbacks of the clients that wait for an outcome, by transaction id. */
  readonly #waiting = new Map<string, (answer: Json) => void>();

  constructor(parts: CommonLogParts<Item, Op>) {
    super();
    this.#parts = parts;
  }

  /** The transactions that have not ended. */
  get open(): readonly Item[] {
    return [...this.#open].map((id) => this.#items.get(id)!);
  }

  read(id: string): Json {
    const item = this.#items.get(id);
    return item === undefined ? null : this.#parts.course.stateOf(item);
  }

  /** The transaction as this operation would leave it; undefined if it changes nothing. */
  next(operation: Op): Item | undefined {
    return this.#parts.course.after(this.#items.get(operation.id), operation);
  }

  apply({ index }: Position, { origin, operation }: Command<Op>): void {
    this.advance(index);
    this.note(operation);
    const { id } = operation;
    const changed = this.next(operation);
    if (changed !== undefined) this.#store(changed);
    if (origin !== undefined) {
      const earlier = this.#waiting.get(id);
      this.#waiting.set(id, (answer) => {
        earlier?.(answer);
        this.#parts.answered(origin, ok(answer));
      });
    }
    this.#answer(id);
    if (changed !== undefined) this.#parts.moved(changed);
  }

  snapshot(): Snapshot<Item> {
    return { applied: this.applied, digest: this.digest, items: [...this.#items.values()] };
  }

  restore({ applied, digest, items }: Snapshot<Item>): void {
    this.resume({ applied, digest });
    this.#items = new Map();
    this.#open.clear();
    for (const item of items) this.#store(item);
  }

  #store(item: Item): void {
    this.#items.set(item.id, item);
    if (this.#parts.course.hasEnded(item)) this.#open.delete(item.id);
    else this.#open.add(item.id);
  }

  #answer(id: string): void {
    const item = this.#items.get(id);
    const answer = item && this.#parts.course.answerOf(item);
    if (answer === undefined) return;
    this.#waiting.get(id)?.(answer);
    this.#waiting.delete(id);
  }
}

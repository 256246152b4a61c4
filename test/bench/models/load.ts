import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import { Random } from '../../checkers/linearizability/random.ts';
import { Execution } from '../../checkers/properties/simulated/execution.ts';

/** The dimensions that the benchmark varies. */
export interface Shape {
  readonly operations: number;
  /** The share of calls that time out. The client then continues as a new process. */
  readonly timeouts: number;
  /** Keys are replaced by new ones all the time. */
  readonly turnover: boolean;
  /** The store breaks its guarantee once, after 95% of the operations. */
  readonly violation: boolean;
}

/** A correct store and its clients. Unlike a `Simulator`, it runs for any number of operations, in linear time. */
export interface Store {
  /** Starts at least one call. */
  step(): void;
  /** Makes calls that no correct store explains, whatever became of the timeouts. No other call is in progress. */
  violate(): void;
  /** Makes the final reads. */
  finish?(): void;
}

export type StoreFactory = (load: Load) => Store;

export const clients = 10;
/** `Execution` refuses the other calls that get an error. */
const timeoutsPerError = 0.7;
const shortKeyLifetime = 50;

/** An execution that supplies keys and unique values to its store. */
export class Load extends Execution {
  readonly shape: Shape;
  readonly keys = new Set<string>();
  #lastValue = 0;

  constructor(shape: Shape) {
    super(new Random(1), { clients, errorRate: shape.timeouts / timeoutsPerError });
    this.shape = shape;
  }

  get operations(): number {
    return this.events.length / 2;
  }

  unique(): number {
    return ++this.#lastValue;
  }

  /** One of `active` keys. Every `lifetime` operations, a new key replaces the oldest. */
  key(active: number, lifetime = Infinity): string {
    const oldest = Math.floor(this.operations / (this.shape.turnover ? shortKeyLifetime : lifetime));
    const key = `k${oldest + this.random.below(active)}`;
    this.keys.add(key);
    return key;
  }

  /** One of the last 20 items. */
  recent<Item>(items: readonly Item[]): Item {
    return items[items.length - 1 - this.random.below(Math.min(items.length, 20))]!;
  }
}

export interface Generated {
  readonly events: readonly HistoryEvent[];
  /** False if the store chooses its own keys, so that `turnover` has no effect. */
  readonly hasKeys: boolean;
}

export function generate(create: StoreFactory, shape: Shape): Generated {
  const load = new Load(shape);
  const store = create(load);
  while (load.operations < 0.95 * shape.operations) store.step();
  if (shape.violation) {
    load.settle();
    store.violate();
  }
  while (load.operations < shape.operations) store.step();
  load.beginFinalPhase();
  store.finish?.();
  load.settle();
  return { events: load.events, hasKeys: load.keys.size > 0 };
}

/** A map that creates the value of a key on first use. */
export class Table<Item, Key = string> extends Map<Key, Item> {
  readonly #create: () => Item;

  constructor(create: () => Item) {
    super();
    this.#create = create;
  }

  override get(key: Key): Item {
    if (!this.has(key)) this.set(key, this.#create());
    return super.get(key)!;
  }
}

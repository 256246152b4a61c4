import type { AnyModel, Key } from '../../models/model.ts';
import { severalStates } from '../../models/model.ts';
import type { ClassTable } from './class-table.ts';
import { TupleTable } from './tuple-table.ts';

/** Sentinel state: the model rejects the operation. */
export const REFUSED = -1;
const NOT_COMPUTED = -2;

/** With at most this many operation classes, each state has a dense row of successors. */
const maxDenseClasses = 256;

/** An estimate of what one state costs besides the text of its key: the state, the key, and the map's entry. */
const bytesPerState = 160;

/**
 * Numbers the states that a search reaches and memoises the model's transition for each state and class (as Knossos
 * does). If there are few classes, all parts of a history share one instance. Otherwise each part has its own, so that
 * a finished part's states can be freed.
 */
export class Transitions {
  /** The number and key of the initial state. */
  readonly initial: number;
  readonly initialKey: Key;
  /** The number of model calls, which a search counts as work in addition to its own steps. */
  modelCalls = 0;
  private readonly model: AnyModel;
  private readonly classes: ClassTable;
  private readonly states: unknown[] = [];
  private readonly numbers = new Map<Key, number>();
  private readonly dense: boolean;
  private readonly rows: Int32Array[] = [];
  private readonly pairs = new TupleTable(2);
  private successors = new Int32Array(16);
  private stateBytes = 0;

  constructor(initial: unknown, classes: ClassTable) {
    this.model = classes.model;
    this.classes = classes;
    this.dense = Transitions.shareable(classes);
    this.initialKey = this.model.key(initial);
    this.initial = this.numberOf(initial);
  }

  static shareable(classes: ClassTable): boolean {
    return classes.inputs.length <= maxDenseClasses;
  }

  /** Memory held, in bytes: exact for the tables, estimated for the model's states. */
  get bytes(): number {
    const rows = this.dense ? this.rows.length * this.classes.inputs.length * 4 : 0;
    return rows + this.pairs.bytes + this.successors.length * 4 + this.stateBytes;
  }

  get stateCount(): number {
    return this.states.length;
  }

  state(number: number): unknown {
    return this.states[number];
  }

  /** The next state, or `REFUSED`. */
  step(state: number, opClass: number): number {
    if (this.dense) {
      const row = this.rows[state]!;
      const known = row[opClass]!;
      if (known !== NOT_COMPUTED) return known;
      const next = this.callModel(state, opClass);
      row[opClass] = next;
      return next;
    }
    const { pairs } = this;
    pairs.probe[0] = state;
    pairs.probe[1] = opClass;
    const count = pairs.size;
    const pair = pairs.intern();
    if (pair < count) return this.successors[pair]!;
    const next = this.callModel(state, opClass);
    if (pair === this.successors.length) {
      const longer = new Int32Array(this.successors.length * 2);
      longer.set(this.successors);
      this.successors = longer;
    }
    this.successors[pair] = next;
    return next;
  }

  /** Why the model rejects a step, or `undefined` if it is legal. */
  why(state: number, opClass: number): string | undefined {
    const step = this.model.step(this.states[state], this.classes.inputs[opClass], this.classes.seen[opClass]);
    return step.legal ? undefined : step.why();
  }

  show(state: number): string {
    return this.model.show(this.states[state]);
  }

  private callModel(state: number, opClass: number): number {
    this.modelCalls++;
    const step = this.model.step(this.states[state], this.classes.inputs[opClass], this.classes.seen[opClass]);
    if (!step.legal) return REFUSED;
    if (step.state === undefined && 'states' in step) throw new TypeError(severalStates);
    return this.numberOf(step.state);
  }

  private numberOf(state: unknown): number {
    const key = this.model.key(state);
    const known = this.numbers.get(key);
    if (known !== undefined) return known;
    const number = this.states.push(state) - 1;
    this.numbers.set(key, number);
    // A state that has a long key is about as long itself.
    this.stateBytes += bytesPerState + (typeof key === 'string' ? 4 * key.length : 0);
    if (this.dense) this.rows.push(new Int32Array(this.classes.inputs.length).fill(NOT_COMPUTED));
    return number;
  }
}

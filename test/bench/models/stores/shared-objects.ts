import type { Value } from '../../../../checkers/history/operation.ts';
import { objects } from '../../../checkers/linearizability/objects.ts';
import type { Call, Reply } from '../../../checkers/properties/simulated/execution.ts';
import { type Load, Table } from '../load.ts';

/** The reference implementation of a model, with one state for each key. */
export class SharedObjects {
  readonly states: Table<Value, Value | undefined>;
  readonly #load: Load;
  readonly #object;

  constructor(load: Load, model: string) {
    this.#load = load;
    this.#object = objects.find((object) => object.model === model)!;
    this.states = new Table(() => this.#object.fresh);
  }

  call(call: Call): void {
    this.#load.call(call, () => this.apply(call));
  }

  callAndWait(call: Call): void {
    this.#load.callAndWait(call, () => this.apply(call));
  }

  apply({ f, key, value }: Call): Reply {
    const performed = { f, input: value, invokedNs: 0, returnedNs: 0, tokens: [] };
    const { state, output, result } = this.#object.outcomes(this.states.get(key), performed)[0]!;
    this.states.set(key, state);
    return { ...(output !== undefined && { value: output }), ...(result !== undefined && { result }) };
  }
}

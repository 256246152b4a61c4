import type { Value } from '../history/operation.ts';
import type { AnyModel, Key, Model, Recorded, Step } from './model.ts';
import { withStateSets } from './state-sets.ts';

/**
 * A `Model` that may also have several next states, its own equality, or a partition function.
 *
 * @example
 * import type { CustomModel } from 'faultline/checkers';
 *
 * // Removes any one element.
 * const step: CustomModel<number[], 'evict', never>['step'] = (pool) => ({
 *   legal: true,
 *   states: pool.map((evicted) => pool.filter((element) => element !== evicted)),
 * });
 * console.log(step([1, 2], 'evict', undefined).legal); // true
 */
export interface CustomModel<State = unknown, In = unknown, Out = unknown>
  extends Omit<Model<State, In, Out>, 'partition' | 'step'> {
  /** As in `Model`, or a function that names the separate object on which a call acts. It does not get the response. */
  readonly partition: 'key' | 'whole' | ((call: Recorded) => Value);
  /** Optional: whether `step` may return `states`. */
  readonly nondeterministic?: boolean;
  /** As in `Model`, or all possible next states. */
  step(
    state: State,
    input: In,
    seen: Out | undefined,
  ): Step<State> | { readonly legal: true; readonly states: readonly State[] };
  /** Optional: whether two states with the same `key` are equal. `key` then only needs to be a hash. */
  equals?(a: State, b: State): boolean;
}

/** The equivalent model that the checkers can use. Returns one that needs no conversion unchanged. */
export function toModel(custom: CustomModel): AnyModel {
  const { partition, nondeterministic, equals } = custom;
  if (typeof partition !== 'function' && !nondeterministic && typeof equals !== 'function') return custom as AnyModel;
  const { name, summary, operations, timed, initial, rawPayloads, orderHint, showOperation } = custom;
  // `cell`, `effect` and `growth` are left out, because they refer to the model's own keys and states.
  const model: AnyModel = {
    name,
    summary,
    timed,
    initial,
    ...(operations && { operations }),
    ...(rawPayloads && { rawPayloads }),
    ...(orderHint && { orderHint: orderHint.bind(custom) }),
    ...(showOperation && { showOperation: showOperation.bind(custom) }),
    ...(typeof partition === 'function' ? { partition: 'whole', partOf: partition.bind(custom) } : { partition }),
    startingFrom: (value) => custom.startingFrom(value),
    understand: (recorded) => custom.understand(recorded),
    step: (state, input, seen) => custom.step(state, input, seen) as Step<unknown>,
    key: typeof equals === 'function' ? keyByEquality(custom) : (state) => custom.key(state),
    show: (state) => custom.show(state),
    observes: (input, seen) => custom.observes(input, seen),
  };
  return nondeterministic ? withStateSets(model) : model;
}

function keyByEquality(custom: CustomModel): (state: unknown) => Key {
  const buckets = new Map<Key, unknown[]>();
  return (state) => {
    const hash = custom.key(state);
    const bucket = buckets.get(hash) ?? [];
    buckets.set(hash, bucket);
    const at = bucket.findIndex((other) => custom.equals!(state, other));
    return `${at === -1 ? bucket.push(state) - 1 : at} ${typeof hash} ${hash}`;
  };
}

import type { Value } from '../history/operation.ts';
import type { AnyModel, Model, Recorded, Step } from './model.ts';
import { partOf } from './model.ts';
import { boundMembers } from './optional-members.ts';
import { recognizes, withEquality } from './state-equality.ts';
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
  const { partition, nondeterministic } = custom;
  const equals = typeof custom.equals === 'function' ? custom.equals.bind(custom) : undefined;
  const keepsStates = typeof partition !== 'function' && !nondeterministic;
  const { name, summary, operations, timed, initial, rawPayloads, cell, effect, growth } = custom;
  // `effect` refers to the model's own keys, so a conversion leaves it out.
  const keepsKeys = equals === undefined || (effect !== undefined && !recognizes(equals, initial, initial));
  if (keepsStates && keepsKeys) return custom as AnyModel;
  const model: AnyModel = {
    name,
    summary,
    timed,
    initial,
    ...(operations && { operations }),
    ...(rawPayloads && { rawPayloads }),
    ...(keepsStates && { ...(cell && { cell }), ...(growth && { growth }) }),
    ...boundMembers(custom),
    ...(typeof partition === 'function' ? { partition: 'whole', [partOf]: partition.bind(custom) } : { partition }),
    startingFrom: (value) => custom.startingFrom(value),
    understand: (recorded) => custom.understand(recorded),
    step: (state, input, seen) => custom.step(state, input, seen) as Step<unknown>,
    key: (state) => custom.key(state),
    show: (state) => custom.show(state),
    observes: (input, seen) => custom.observes(input, seen),
  };
  const keyed = equals === undefined ? model : withEquality(model, equals);
  return nondeterministic ? withStateSets(keyed) : keyed;
}

import type { AnyModel, Key, Step } from './model.ts';

export type Equals = (a: unknown, b: unknown) => boolean;

/** More steps than the test of a model's laws takes. */
const trialSteps = 10_000;

/** Whether `equals` accepts two values that are known to be the same state. */
export function recognizes(equals: Equals, a: unknown, b: unknown): boolean {
  try {
    return Boolean(equals(a, b));
  } catch {
    return false;
  }
}

/**
 * Distinguishes states with the same key by `equals`.
 *
 * A model's `equals` may instead be a helper that compares something else, such as elements. It proves that by rejecting
 * a state and its duplicate. The keys of such a model are exact, so any finer distinction is sound. `show` provides one,
 * in case the keys are hashes after all and `equals` is merely wrong.
 */
export function withEquality(model: AnyModel, equals: Equals): AnyModel {
  const buckets = new Map<Key, unknown[]>();
  let comparesStates = recognizes(equals, model.initial, model.initial);
  let trialsLeft = trialSteps;
  const isSame = (a: unknown, b: unknown): boolean =>
    a === b || (comparesStates ? recognizes(equals, a, b) : model.show(a) === model.show(b));
  return {
    ...model,
    step(state, input, seen) {
      const step = model.step(state, input, seen);
      if (comparesStates && hasState(step) && trialsLeft-- > 0) {
        const again = model.step(state, input, seen);
        comparesStates = !hasState(again) || recognizes(equals, step.state, again.state);
      }
      return step;
    },
    key(state) {
      const hash = model.key(state);
      const bucket = buckets.get(hash) ?? [];
      buckets.set(hash, bucket);
      const at = bucket.findIndex((other) => isSame(state, other));
      return `${at === -1 ? bucket.push(state) - 1 : at} ${typeof hash} ${hash}`;
    },
  };
}

/** The step has not been validated yet. */
const hasState = (step: Step<unknown> | undefined): step is Extract<Step<unknown>, { legal: true }> =>
  step?.legal === true && 'state' in step;

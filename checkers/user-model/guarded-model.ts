import type { AnyModel, Effect, Recorded, Step, Understanding } from '../models/model.ts';
import { isKey, narrows, partOf, severalStates } from '../models/model.ts';
import { boundMembers } from '../models/optional-members.ts';
import { isRecord } from '../models/record.ts';
import { same, show } from '../models/value.ts';

/** A model threw or returned an invalid value. The message names the method, the operation and the error. */
export class ModelFailure extends Error {
  /** The operation that the model was processing, if any. */
  readonly recorded: Recorded | undefined;

  constructor(message: string, { recorded, cause }: { recorded: Recorded | undefined; cause?: unknown }) {
    super(message, { cause });
    this.recorded = recorded;
  }
}

/**
 * Wraps a model so that exceptions and invalid return values become a `ModelFailure`. The check can then report the
 * offending operation instead of failing somewhere in the search.
 */
export function guardModel(model: AnyModel): AnyModel {
  /** Maps object inputs to the recorded operations that they were parsed from. */
  const sources = new WeakMap<object, Recorded>();
  const sourceOf = (input: unknown) => (isRecord(input) ? sources.get(input) : undefined);

  function callGuarded<Returned>(
    member: keyof AnyModel & string,
    call: () => Returned,
    isValid: (returned: Returned) => boolean,
    recorded?: Recorded,
  ): Returned {
    let returned: Returned;
    try {
      returned = call();
    } catch (error) {
      const what = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
      throw new ModelFailure(`the model ${model.name} threw in ${member}${about(recorded)}: ${what}`, {
        recorded,
        cause: error,
      });
    }
    if (isValid(returned)) return returned;
    const expected = member === 'partition' ? ': expected a JSON value that names the part' : '';
    const advice = isRecord(returned) && 'states' in returned ? `: ${severalStates}` : expected;
    throw new ModelFailure(
      `the model ${model.name} returned an invalid value from ${member}${about(recorded)}${advice}`,
      { recorded },
    );
  }

  const { effect, growth, [partOf]: nameOfPart, [narrows]: isNarrowing } = model;
  const guarded: Partial<AnyModel> = {
    startingFrom: (value) => callGuarded('startingFrom', () => model.startingFrom(value), isStart),
    understand(recorded) {
      const understood = callGuarded('understand', () => model.understand(recorded), isUnderstanding, recorded);
      if (understood.kind === 'operation' && isRecord(understood.input)) sources.set(understood.input, recorded);
      return understood;
    },
    step: (state, input, seen) => callGuarded('step', () => model.step(state, input, seen), isStep, sourceOf(input)),
    key: (state) => callGuarded('key', () => model.key(state), isKey),
    show: (state) => callGuarded('show', () => model.show(state), isString),
    observes: (input, seen) => callGuarded('observes', () => model.observes(input, seen), isBoolean, sourceOf(input)),
    ...(effect && {
      effect: (input, seen) => callGuarded('effect', () => effect.call(model, input, seen), isEffect, sourceOf(input)),
    }),
    ...boundMembers(model),
    ...(nameOfPart && { [partOf]: (call) => callGuarded('partition', () => nameOfPart(call), isPartName, call) }),
    ...(isNarrowing && {
      [narrows]: (input, seen) => callGuarded('observes', () => isNarrowing(input, seen), isBoolean, sourceOf(input)),
    }),
    ...(growth && {
      growth: {
        grows: (input, seen) => callGuarded('growth', () => growth.grows(input, seen), isBoolean, sourceOf(input)),
        mayBecome: (state, input, seen) =>
          callGuarded('growth', () => growth.mayBecome(state, input, seen), isBoolean, sourceOf(input)),
      },
    }),
  };
  // Inherit from the model, so that unwrapped members stay accessible.
  return Object.create(model, Object.getOwnPropertyDescriptors(guarded));
}

const about = (recorded: Recorded | undefined): string =>
  recorded === undefined ? '' : ` of ${describeRecorded(recorded)}`;

const isPartName = (returned: unknown): boolean => returned !== undefined && !Number.isNaN(returned);
const isString = (returned: unknown): boolean => typeof returned === 'string';

const isBoolean = (returned: unknown): boolean => typeof returned === 'boolean';

const isStep = (step: Step<unknown>): boolean =>
  isRecord(step) && (step.legal === true ? 'state' in step : step.legal === false && typeof step.why === 'function');

const isUnderstanding = (returned: Understanding<unknown, unknown>): boolean =>
  isRecord(returned) && (returned.kind === 'operation' ? 'input' in returned : isRefusal(returned));

const isStart = (returned: ReturnType<AnyModel['startingFrom']>): boolean =>
  isRecord(returned) && (returned.kind === 'state' ? 'state' in returned : isRefusal(returned));

const isRefusal = (returned: { readonly kind: unknown; readonly why?: unknown }): boolean =>
  returned.kind === 'refused' && typeof returned.why === 'string';

const isEffect = (effect: Effect | undefined): boolean =>
  effect === undefined || (isRecord(effect) && typeof effect.kind === 'string');

/** Formats an operation as recorded: `write 3 -> ok`. */
export function describeRecorded({ f, input, outcome, output, result }: Recorded): string {
  const argument = input === undefined ? '' : ` ${show(input)}`;
  const returned = result ?? (output !== undefined && input !== undefined && same(output, input) ? undefined : output);
  return `${f}${argument} -> ${outcome === 'ok' && returned !== undefined ? show(returned) : outcome}`;
}

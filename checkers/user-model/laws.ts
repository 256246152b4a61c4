import type { History } from '../history/history.ts';
import { type FailedCas, split } from '../linearizability/part.ts';
import { ClassTable } from '../linearizability/search/class-table.ts';
import { unrecognizedIn, without } from '../linearizability/unrecognized/operations.ts';
import type { AnyModel, Effect, Key, Step } from '../models/model.ts';
import { narrows } from '../models/model.ts';
import { findCellViolation } from './cell-law.ts';

/** Bounds on the sample that is tested: enough to catch a simple mistake within a few milliseconds. */
const maxClasses = 48;
const maxStates = 48;

/**
 * Tests the laws of `Model` on a history's own operations, breadth first from the initial state. Describes the first
 * violated law, if any. A model that passes may still violate a law elsewhere; one that fails would produce meaningless
 * verdicts.
 */
export function findLawViolation(model: AnyModel, history: History, failedCas: FailedCas): string | undefined {
  const classes = new ClassTable(model, history);
  for (const part of split(history, model.partition, failedCas)) {
    // The check reports refused operations itself, and still checks the others.
    if ('kind' in classes.classify(part)) classes.classify(without(part, unrecognizedIn(model, history, part).all));
    if (classes.inputs.length >= maxClasses) break;
  }
  const tried = classes.inputs
    .slice(0, maxClasses)
    .map((input, opClass) => new OperationClass(model, input, classes.seen[opClass]));
  const states = [model.initial];
  const known = new Map<Key, unknown>([[model.key(model.initial), model.initial]]);
  const twins: [unknown, unknown][] = [];
  for (const state of states) {
    for (const operation of tried) {
      const next = operation.try(state);
      if (typeof next === 'string') return `the model ${model.name} breaks a law: ${next}`;
      if (!next.legal) continue;
      const key = model.key(next.state);
      if (known.has(key) && known.get(key) !== next.state) twins.push([known.get(key), next.state]);
      if (states.length >= maxStates || known.has(key)) continue;
      known.set(key, next.state);
      states.push(next.state);
    }
  }
  const broken = findCellViolation(model, history) ?? findKeyViolation(model, twins.slice(0, maxStates), tried);
  return broken && `the model ${model.name} breaks a law: ${broken}`;
}

/** The search takes states with one key for the same state. */
function findKeyViolation(
  model: AnyModel,
  twins: readonly [unknown, unknown][],
  tried: readonly OperationClass[],
): string | undefined {
  for (const [a, b] of twins) {
    const differing = tried.find((operation) => operation.isLegal(a) !== operation.isLegal(b));
    if (differing !== undefined)
      return `the states ${model.show(a)} and ${model.show(b)} have the same key, but only one allows ${differing.describe()}`;
  }
  return undefined;
}

/** One operation of the history in the model's terms. */
class OperationClass {
  private readonly model: AnyModel;
  private readonly input: unknown;
  private readonly seen: unknown;

  constructor(model: AnyModel, input: unknown, seen: unknown) {
    this.model = model;
    this.input = input;
    this.seen = seen;
  }

  /** Returns the result of the step, or a description of the law that it violates in this state. */
  try(state: unknown): Step<unknown> | string {
    const { model, input, seen } = this;
    const before = model.key(state);
    const context = `in the state ${model.show(state)}, the operation ${this.describe()}`;
    const once = model.step(state, input, seen);
    if (model.key(state) !== before) return `${context} modifies its input state (step must return a new one)`;
    const again = model.step(state, input, seen);
    if (once.legal !== again.legal) return `${context} is legal in one call and illegal in another`;
    if (!once.legal || !again.legal) return this.checkIllegalEffect(state, context) ?? once;
    const after = model.key(once.state);
    if (after !== model.key(again.state)) return `${context} leads to states with different keys`;
    const isSingle = model[narrows] !== undefined && (state as readonly unknown[]).length === 1;
    if ((isSingle ? model[narrows]!(input, seen) : model.observes(input, seen)) && after !== before)
      return `${context} changes the state, although observes() says it does not`;
    if (!model.step(state, input, undefined).legal) {
      return `${context} is legal with its response, but illegal when the response is unknown`;
    }
    if (model.growth !== undefined && after === before && !this.mayBecome(state)) {
      return `${context} is legal, though growth.mayBecome() returns false for it`;
    }
    return this.checkLegalEffect(before, after, context) ?? once;
  }

  /** The result of `growth.mayBecome`; always true for a non-observer. */
  private mayBecome(state: unknown): boolean {
    const { model, input, seen } = this;
    return !model.observes(input, seen) || model.growth!.mayBecome(state, input, seen);
  }

  private checkIllegalEffect(state: unknown, context: string): string | undefined {
    const { model, input, seen } = this;
    const effect = model.effect?.(input, seen);
    if (effect === undefined || !isPossible(effect, model.key(state))) return undefined;
    return `${context} is refused, though its effect says it is possible`;
  }

  private checkLegalEffect(before: Key, after: Key, context: string): string | undefined {
    const effect = this.model.effect?.(this.input, this.seen);
    if (effect === undefined) return undefined;
    if (!isPossible(effect, before)) return `${context} is possible, though its effect says it is not`;
    return resultingState(effect, before) === after
      ? undefined
      : `${context} produces a different state than its effect declares`;
  }

  isLegal(state: unknown): boolean {
    return this.model.step(state, this.input, this.seen).legal;
  }

  describe(): string {
    const text = JSON.stringify(this.input) ?? String(this.input);
    return this.seen === undefined ? text : `${text} returning ${JSON.stringify(this.seen)}`;
  }
}

function isPossible(effect: Effect, state: Key): boolean {
  if (effect.kind === 'may-exchange') return true;
  if ('needs' in effect) return state === effect.needs;
  return 'unlike' in effect ? state !== effect.unlike : true;
}

function resultingState(effect: Effect, state: Key): Key {
  if (!('makes' in effect)) return state;
  return effect.kind === 'may-exchange' && state !== effect.needs ? state : effect.makes;
}

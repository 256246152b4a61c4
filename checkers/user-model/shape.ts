import { misspelledName } from '../history/misspelling.ts';
import { type CustomModel, toModel } from '../models/custom-model.ts';
import { type AnyModel, type Refusal, refused } from '../models/model.ts';
import { isRecord } from '../models/record.ts';

const optionalFunction = {
  expected: 'a function or undefined',
  ok: (member: unknown) => member === undefined || isFunction(member),
};

/** The expected type of every member of `Model`. */
const members: Readonly<Record<string, { readonly expected: string; readonly ok: (member: unknown) => boolean }>> = {
  name: { expected: 'a string', ok: (member) => typeof member === 'string' && member !== '' },
  summary: { expected: 'a one-line string', ok: (member) => typeof member === 'string' },
  operations: {
    expected: 'a list of strings or undefined',
    ok: (member) => member === undefined || (Array.isArray(member) && member.every((f) => typeof f === 'string')),
  },
  partition: {
    expected: "'key', 'whole' or a function",
    ok: (member) => member === 'key' || member === 'whole' || isFunction(member),
  },
  timed: { expected: 'true or false', ok: (member) => typeof member === 'boolean' },
  initial: { expected: 'the initial state', ok: (member) => member !== undefined },
  startingFrom: { expected: 'a function of a value', ok: isFunction },
  understand: { expected: 'a function of a recorded operation', ok: isFunction },
  step: { expected: 'a function of a state, an input and a response', ok: isFunction },
  key: { expected: 'a function of a state', ok: isFunction },
  show: { expected: 'a function of a state', ok: isFunction },
  observes: { expected: 'a function of an input and a response', ok: isFunction },
  cell: { expected: 'an object or undefined', ok: (member) => member === undefined || isRecord(member) },
  growth: { expected: 'an object or undefined', ok: (member) => member === undefined || isRecord(member) },
  effect: optionalFunction,
};

function isFunction(member: unknown): boolean {
  return typeof member === 'function';
}

/** Validates that a value has all members of a model, or reports those that are missing or of the wrong type. */
export function asModel(candidate: unknown): { readonly kind: 'model'; readonly model: AnyModel } | Refusal {
  if (!isRecord(candidate))
    return refused(`a model must be an object (checkers/models/model.ts), got ${typeOf(candidate)}`);
  const wrong = Object.entries(members).flatMap(([name, { expected, ok }]) => {
    const member = candidate[name];
    if (ok(member)) return [];
    return [`${name} is ${member === undefined ? 'missing' : typeOf(member)} (expected ${expected})`];
  });
  if (wrong.length > 0) return refused(`the model is incomplete: ${wrong.join('; ')}`);
  return { kind: 'model', model: toModel(candidate as unknown as CustomModel) };
}

function typeOf(value: unknown): string {
  if (value === null || value === undefined) return String(value);
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}

/** A model may have members of its own, so only those that resemble a missing one are reported. */
export function misspelledMembers(model: object): string[] {
  const missing = [
    ...Object.keys(members),
    'nondeterministic',
    'equals',
    'rawPayloads',
    'orderHint',
    'showOperation',
  ].filter((name) => !(name in model));
  return Object.keys(model).flatMap((name) => {
    const meant = missing.find((known) => misspelledName(name, [known.toLowerCase()]));
    return meant === undefined ? [] : `the member ${name} is not read; did you mean ${meant}?`;
  });
}

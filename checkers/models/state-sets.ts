import { type AnyModel, illegal, isKey, type Key, legal, type Model, narrows, type Step } from './model.ts';

const maxShown = 4;

type States = readonly unknown[];

/** The powerset construction: a deterministic model whose state is the set of states that the object may have. */
export function withStateSets(model: AnyModel): AnyModel {
  const sets: Model<States, unknown, unknown> = {
    ...model,
    initial: [model.initial],
    startingFrom(value) {
      const start = model.startingFrom(value);
      return start.kind === 'state' ? { kind: 'state', state: [start.state] } : start;
    },
    step: (states, input, seen) => stepAll(model, states, input, seen),
    key: (states) => JSON.stringify(states.map((state) => asText(keyOf(model, state))).sort()),
    show: (states) => alternatives(states.map((state) => model.show(state))),
    // A response rules out some of the states, and so changes the set. So may an operation that not all states allow.
    observes: () => false,
    [narrows]: model.observes,
  };
  return sets;
}

function stepAll(model: AnyModel, states: States, input: unknown, seen: unknown): Step<States> {
  const next: unknown[] = [];
  const reasons: (() => string)[] = [];
  for (const state of states) {
    const step = model.step(state, input, seen);
    if (step.legal === false) reasons.push(step.why);
    else if ('states' in step && Array.isArray(step.states)) for (const one of step.states) next.push(one);
    else if ('state' in step) next.push(step.state);
    else
      throw new TypeError('expected { legal: true, state }, { legal: true, states: [...] } or { legal: false, why }');
  }
  if (next.length === 0) return illegal(() => alternatives(reasons.map((why) => why())) || 'it has no next state');
  return legal(next.length === 1 ? next : [...new Map(next.map((state) => [keyOf(model, state), state])).values()]);
}

function keyOf(model: AnyModel, state: unknown): Key {
  const key = model.key(state);
  if (!isKey(key)) throw new TypeError('key must return a string, a number, a boolean or null');
  return key;
}

const asText = (key: Key): string => (typeof key === 'string' ? `=${key}` : String(key));

function alternatives(texts: readonly string[]): string {
  const distinct = [...new Set(texts)];
  const more = distinct.length > maxShown ? [`${distinct.length - maxShown} more`] : [];
  return [...distinct.slice(0, maxShown), ...more].join(' or ');
}

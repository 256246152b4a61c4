import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { LooseEvent } from '../../../checkers/history/event.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { type CustomModel, checkLinearizability, type History } from '../../../checkers/index.ts';
import { nightlyOr } from '../../support/nightly.ts';

const stateCount = 3;
const allStates = [0, 1, 2];

/** The next states, by operation, state and response. Operation 0 only observes. */
type Table = number[][][][];

const repeated = <Item>(item: fc.Arbitrary<Item>, count: number) =>
  fc.array(item, { minLength: count, maxLength: count });
const tables = repeated(repeated(repeated(fc.subarray(allStates, { maxLength: 2 }), 2), stateCount), 3);

function nextStates(table: Table, state: number, call: number, response: number | undefined): number[] {
  const byResponse = table[call]![state]!;
  const states = response === undefined ? byResponse.flat() : byResponse[response]!;
  return call === 0 ? states.map(() => state) : states;
}

const modelOf = (table: Table): CustomModel<number, number, number> => ({
  name: 'automaton',
  summary: 'random transitions',
  partition: 'key',
  timed: false,
  nondeterministic: true,
  initial: 0,
  startingFrom: () => ({ kind: 'refused', why: 'it starts at 0' }),
  understand: ({ input, output }) => ({
    kind: 'operation',
    input: input as number,
    seen: output as number | undefined,
  }),
  step: (state, call, response) => ({ legal: true, states: nextStates(table, state, call, response) }),
  key: (state) => state,
  show: String,
  observes: (call) => call === 0,
});

const turn = fc.record({ client: fc.nat(3), call: fc.nat(2), response: fc.nat(1), fate: fc.nat(4), key: fc.nat(3) });
const histories = fc.array(turn, { minLength: 6, maxLength: 24, size: 'max' }).map((turns) => {
  const open = new Map<number, number>();
  return historyOf(
    turns.map(({ client, call, response, fate, key }, at): LooseEvent => {
      const process = open.get(client);
      if (open.delete(client))
        return { process: process!, type: fate === 2 ? 'info' : 'ok', f: 'call', value: response };
      open.set(client, at);
      return { process: at, type: 'invoke', f: 'call', key, value: call };
    }),
  );
});

/** Tries every order and every next state. With `inOrder`, it verifies the given order. */
function hasOrder(table: Table, history: History, left: readonly number[], state = 0, inOrder = false): boolean {
  if (left.every((op) => history.operation(op).outcome === 'unknown')) return true;
  return left.slice(0, inOrder ? 1 : undefined).some((op) => {
    if (left.some((other) => history.precedes(other, op))) return false;
    const { input, output } = history.operation(op);
    const rest = left.filter((other) => other !== op);
    const states = new Set(nextStates(table, state, input as number, output as number | undefined));
    return [...states].some((next) => hasOrder(table, history, rest, next, inOrder));
  });
}

/** Keeps one next state for each operation and state, whatever the response. */
const determinized = (table: Table): Table =>
  table.map((byState) =>
    byState.map((byResponse) => byResponse.map((states) => states.slice(0, 1).map(() => byResponse.flat()[0]!))),
  );

const deterministicStep = (table: Table) => (state: number, call: number, response: number | undefined) => {
  const [next] = nextStates(table, state, call, response);
  return next === undefined
    ? ({ legal: false, why: () => 'it is not allowed' } as const)
    : ({ legal: true, state: next } as const);
};

const variants = fc.record({
  isDeterministic: fc.boolean(),
  hasEquals: fc.boolean(),
  parts: fc.constantFrom(1, 2),
  hints: fc.option(repeated(fc.option(fc.nat(3), { nil: undefined }), 6), { freq: 2 }),
});

const numRuns = nightlyOr(3000, 1000);

test('nondeterminism, equality, partitions and any hints give the verdict of brute force', () => {
  const counts: Record<string, number> = {};
  fc.assert(
    fc.property(tables, histories, variants, (given, history, { isDeterministic, hasEquals, parts, hints }) => {
      const table = isDeterministic ? determinized(given) : given;
      const model: CustomModel<number, number, number> = {
        ...modelOf(table),
        partition: parts === 1 ? 'whole' : ({ key }) => Number(key) % parts,
        ...(isDeterministic && { nondeterministic: false, step: deterministicStep(table) }),
        ...(hasEquals && { key: (state) => state % 2, equals: (a, b) => a === b }),
        ...(hints && { orderHint: (call, response = 0) => hints[2 * call + response] }),
      };
      const groups = Map.groupBy(history.f.keys(), (op) => Number(history.operation(op).key) % parts);
      const isLegal = [...groups.values()].every((ops) => hasOrder(table, history, ops));
      const { verdict, perKey } = checkLinearizability(model, history, { vacuous: 'pass', linearizations: true });
      expect(verdict.kind).toBe(isLegal ? 'pass' : 'violation');
      for (const result of perKey) {
        const kind = `${result.kind} by ${result.procedure}`;
        counts[kind] = (counts[kind] ?? 0) + 1;
        if (result.kind === 'pass') expect(hasOrder(table, history, result.linearization!, 0, true)).toBe(true);
      }
    }),
    { numRuns },
  );
  for (const kind of ['pass by search', 'pass by likely-order', 'violation by search'])
    expect(counts[kind], kind).toBeGreaterThan(numRuns / 15);
});

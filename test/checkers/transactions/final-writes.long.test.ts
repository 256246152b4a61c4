import { expect, test } from 'vitest';
import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { checkTransactions } from '../../../checkers/transactions/transactions.ts';
import { integer, pick, type Random, randomFrom } from '../../../harness/support/random.ts';
import { sweep } from '../sweep.ts';

type Step = readonly [f: 'r' | 'w', key: number, value: number | null];
type State = readonly (number | null)[];
interface Call {
  readonly node: string;
  readonly steps: readonly Step[];
  readonly phase?: 'final';
}

const keys = [0, 1, 2];
const nodes = ['n0', 'n1'];
const empty: State = keys.map(() => null);

function check(calls: readonly Call[], isolation: 'read-uncommitted' | 'read-committed' = 'read-uncommitted') {
  const events = calls.flatMap(({ steps, ...call }) => {
    const event = { ...call, f: 'txn', process: nodes.indexOf(call.node) };
    const request = steps.map(([f, key, value]) => [f, key, f === 'r' ? null : value]);
    return [
      { ...event, type: 'invoke', value: request },
      { ...event, type: 'ok', value: steps },
    ] as const;
  });
  const history = historyOf(events.map((event, index): HistoryEvent => ({ ...event, index, time: index })));
  return checkTransactions('rw-register', history, { isolation });
}

const read = (node: string, state: State, of = keys): Call => ({
  node,
  phase: 'final',
  steps: of.map((key) => ['r', key, state[key]!]),
});
const readTwice = (states: readonly State[]): Call[] =>
  [1, 2].flatMap(() => states.map((state, at) => read(nodes[at]!, state)));
const after = (state: State, steps: readonly Step[]): State =>
  steps.reduce((before, [f, key, value]) => (f === 'w' ? before.with(key, value) : before), state);

/** Whether some of the transactions, applied whole in some order, lead to the state. */
const reaches = (goal: State, left: readonly Call[], state = empty): boolean =>
  String(state) === String(goal) ||
  left.some(({ steps }, at) => reaches(goal, left.toSpliced(at, 1), after(state, steps)));

test('reports G0 if and only if no order of whole transactions explains the final state of a node', () => {
  let found = 0;
  for (let seed = 0; seed < sweep(400); seed++) {
    const random = randomFrom(seed, 'final writes');
    const writes = [1, 2, 3, 4].map(
      (value): Call => ({ node: 'n0', steps: keys.filter(() => random() < 0.6).map((key) => ['w', key, value]) }),
    );
    const written = writes.flatMap(({ steps }) => steps);
    const states = nodes.map(() => written.toSorted(() => random() - 0.5)).map((steps) => after(empty, steps));
    const { shown } = check([...writes, ...readTwice(states)]);
    expect(shown?.anomaly, `seed ${seed}`).toBe(states.every((state) => reaches(state, writes)) ? undefined : 'G0');
    if (shown !== undefined) found++;
  }
  expect(found).toBeGreaterThan(50);
});

test('a transaction that arrives between final reads is not G0', () => {
  const writes = [1, 2].map((value): Call => ({ node: 'n0', steps: keys.map((key) => ['w', key, value]) }));
  const early = read('n1', [1, 1, 1], [0]);
  const late = read('n1', [2, 2, 2], [1]);
  for (const reads of [
    [early, late],
    [early, early, late, late],
    [early, late, read('n1', [2, 2, 2])],
  ])
    expect(check([...writes, ...reads]).verdict.kind).toBe('pass');
  expect(check([...writes, early, late, early, late]).shown?.anomaly).toBe('G0');
});

/** Nodes execute transactions at once, and receive those of others late, out of order, twice or never. */
function totallyAvailable(random: Random): Call[] {
  const states = nodes.map(() => empty);
  const calls: Call[] = [];
  let value = 0;
  for (let count = 0; count < 30; count++) {
    const at = integer(random, 0, nodes.length);
    if (count > 0 && random() < 0.5) states[at] = after(states[at]!, pick(random, calls).steps);
    const steps = Array.from({ length: integer(random, 1, 5) }, (): Step => {
      const key = pick(random, keys);
      const step: Step = random() < 0.5 ? ['r', key, states[at]![key]!] : ['w', key, ++value];
      states[at] = after(states[at]!, [step]);
      return step;
    });
    calls.push({ node: nodes[at]!, steps });
  }
  return [...calls, ...readTwice(states)];
}

test.each(['read-uncommitted', 'read-committed'] as const)('%s allows nodes to diverge', (isolation) => {
  for (let seed = 0; seed < sweep(50); seed++)
    expect(check(totallyAvailable(randomFrom(seed, 'available')), isolation).verdict).toEqual({ kind: 'pass' });
});

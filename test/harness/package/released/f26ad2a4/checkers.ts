import assert from 'node:assert/strict';
import { type CustomModel, check, loadModel, readHistory } from 'faultline/checkers';

/** Its `key` is only a hash. */
const die: CustomModel<{ readonly sum: number }, string, unknown> = {
  name: 'die',
  summary: 'add one or two, and read the sum',
  partition: ({ key }) => key ?? null,
  timed: false,
  nondeterministic: true,
  rawPayloads: true,
  initial: { sum: 0 },
  startingFrom: (value) => ({ kind: 'state', state: { sum: Number(value) } }),
  understand: ({ f, output }) => ({ kind: 'operation', input: f, seen: f === 'sum' ? output : undefined }),
  step({ sum }, f, seen) {
    if (f === 'roll') return { legal: true, states: [{ sum: sum + 1 }, { sum: sum + 2 }] };
    return (seen ?? sum) === sum ? { legal: true, state: { sum } } : { legal: false, why: () => 'wrong sum' };
  },
  observes: (f) => f === 'sum',
  key: () => 0,
  equals: (a, b) => a.sum === b.sum,
  show: () => 'a sum',
  showOperation: (f) => f.toUpperCase(),
  orderHint: (_, seen) => (typeof seen === 'number' ? seen : undefined),
};

async function verdictWith(Output: number) {
  const calls = ['roll', 'roll', 'sum'].map((Input, at) => ({
    ClientId: 0,
    Input,
    Output,
    Call: 2 * at,
    Return: 2 * at + 1,
  }));
  const read = readHistory(JSON.stringify(calls), { rawPayloads: true });
  assert(read.kind === 'history');
  return (await check(die, read.history)).verdict;
}

for (const sum of [2, 3, 4]) assert.equal((await verdictWith(sum)).kind, 'pass');
const verdict = await verdictWith(5);
assert(verdict.kind === 'violation');
assert.match(verdict.why, /SUM/);

const loaded = await loadModel('file:///no-such-model.js', (message) => assert.fail(message.trim()));
assert.equal(loaded.kind, 'refused');

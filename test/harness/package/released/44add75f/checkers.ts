import assert from 'node:assert/strict';
import { check, judge, linearizable, loadModel, type Model, readHistory } from 'faultline/checkers';

/** Its `equals` compares names, not states. */
const guests: Model<string[], string | null, unknown> & { equals(a: string, b: string): boolean } = {
  name: 'guests',
  summary: 'invite a guest, and count the guests',
  partition: 'key',
  timed: false,
  initial: [],
  equals: (a, b) => a.trim() === b.trim(),
  startingFrom: () => ({ kind: 'state', state: [] }),
  understand: ({ f, input, output }) =>
    f === 'invite'
      ? { kind: 'operation', input: String(input), seen: undefined }
      : { kind: 'operation', input: null, seen: output },
  step(names, name, seen) {
    if (seen !== undefined && seen !== names.length) return { legal: false, why: () => 'wrong count' };
    const isNew = name !== null && !names.some((other) => this.equals(name, other));
    return { legal: true, state: isNew ? [...names, name] : names };
  },
  observes: (name) => name === null,
  key: (names) => names.join(),
  show: String,
};

function historyWith(count: number) {
  const calls = [...Array.from('abcabcabcabc', (value) => ({ f: 'invite', value })), { f: 'count', value: count }];
  const events = calls.flatMap((call) => ['invoke', 'ok'].map((type) => JSON.stringify({ process: 0, type, ...call })));
  const read = readHistory(events.join('\n'));
  assert(read.kind === 'history');
  return read.history;
}

const limits = { timeMs: 60_000, memoryBytes: 2 ** 30, now: () => performance.now() };
assert.equal(judge([linearizable(guests)], historyWith(3), limits)[0]?.verdict.kind, 'pass');

const [result] = (await check(guests, historyWith(2))).perKey;
assert(result?.kind === 'violation');
assert.equal(result.explanation.shrunk?.before, 13);

const [loaded] = await Promise.all(['file:///no-such-model.js'].map(loadModel));
assert.equal(loaded?.kind, 'refused');

import { describe, expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import {
  type CustomModel,
  check,
  checkLinearizability,
  checkSequential,
  type ReadOptions,
  type Recorded,
  readHistory,
} from '../../../checkers/index.ts';
import { misspelledMembers } from '../../../checkers/user-model/shape.ts';
import { eventsOf } from '../../bench/compare/models/histories.ts';
import { modelOf } from '../../bench/compare/models/objects.ts';

const asText = (records: readonly object[]) => records.map((record) => JSON.stringify(record)).join('\n');

function read(records: readonly object[], options: ReadOptions = {}) {
  const found = readHistory(asText(records), options);
  if (found.kind !== 'history') throw new Error(found.problems[0]!.what);
  return found;
}

type Call = readonly [input: object, output: object];

const asOperations = (...calls: Call[]) =>
  calls.map(([Input, Output], at) => ({ ClientId: 0, Input, Output, Call: 2 * at + 1, Return: 2 * at + 2 }));
const asEvents = (...calls: Call[]) =>
  calls.flatMap((call, Id) => call.map((Value, at) => ({ ClientId: 0, Kind: at === 1, Value, Id })));

describe.each([asOperations, asEvents])('a file $name', (format) => {
  const put: Call = [{ Op: 1, Key: 'k', Value: 'a', Version: 0 }, { Err: 'OK' }];
  const lost: Call = [
    { Op: 0, Key: 'k' },
    { Value: '', Err: 'ErrNoKey' },
  ];

  test('keeps its payloads whole on request', () => {
    const { history, warnings } = read(format(put, lost), { rawPayloads: true });
    expect(warnings).toEqual([]);
    expect(history.timed).toBe(format === asOperations);
    for (const [op, [input, output]] of [put, lost].entries())
      expect(history.operation(op)).toMatchObject({ key: 'k', outcome: 'ok', input, output });
  });

  test.each<[string, Call]>([
    ['"ErrNoKey" makes the outcome unknown', lost],
    ['"ErrVersion" makes', [put[0], { Err: 'ErrVersion' }]],
    ['{"Code":5} makes', [put[0], { Err: { Code: 5 } }]],
    ['returns "a"', [{ Op: 2, Key: 'k', Value: 'b' }, { Value: 'a' }]],
    ['"Value" of Output', [{ Op: 'append', Key: 'k', Value: 'b' }, { Value: 'a' }]],
    ['"Expected" of Input', [{ Op: 'put', Key: 'k', Value: 'b', Expected: 'c' }, {}]],
  ])('otherwise warns: %s', (warning, call) => {
    const { warnings } = read(format(put, call), { rename: { 2: 'append' } });
    expect(warnings.map(({ what }) => what).join()).toContain(warning);
  });
});

test('a call without a return is indeterminate, and other unpaired events are refused', () => {
  const [call, response] = asEvents([{ Op: 'put', Value: 1 }, {}]);
  expect(read([call!]).history.operation(0).outcome).toBe('unknown');
  expect(() => read([response!])).toThrow('has no open call');
  expect(() => read([call!, call!])).toThrow('already has an open call');
});

describe('a model over all keys', () => {
  const keySet: CustomModel<readonly unknown[], Pick<Recorded, 'f' | 'key'>, boolean> = {
    name: 'key-set',
    summary: 'create, and find, which has an error if the key is missing',
    partition: 'whole',
    timed: false,
    initial: [],
    startingFrom: () => ({ kind: 'state', state: [] }),
    understand: ({ f, key = null, outcome, error }) => ({
      kind: 'operation',
      input: { f, key },
      seen: f === 'find' && outcome === 'ok' ? error === undefined : undefined,
    }),
    step(keys, { f, key }, isFound) {
      if (f === 'create') return { legal: true, state: [...new Set([...keys, key])].sort() };
      return isFound === !keys.includes(key)
        ? { legal: false, why: () => 'it is wrong' }
        : { legal: true, state: keys };
    },
    key: String,
    show: String,
    observes: ({ f }) => f === 'find',
  };
  const history = (...calls: string[]) =>
    historyOf(
      calls
        .map((call) => call.split(' '))
        .flatMap(([f = '', key = '', error]) => [
          { process: 0, type: 'invoke', f, key } as const,
          { process: 0, type: 'ok', f, key, ...(error && { error }) } as const,
        ]),
    );

  test.each([keySet, { ...keySet, partition: ({ key }: Recorded) => key === 'c' }])(
    'gets the key and the error of each operation',
    async (model) => {
      const calls = ['create a', 'find b missing', 'create b', 'find b', 'find c missing'];
      expect((await check(model, history(...calls))).verdict.kind).toBe('pass');
      expect(checkSequential(model, history(...calls)).verdict.kind).toBe('pass');
      expect((await check(model, history(...calls, 'find b missing'))).verdict.kind).toBe('violation');
    },
  );
});

describe.each(['versioned', 'stream', 'lossy'] as const)('the model %s', (object) => {
  test('explains a stale read with a few operations, in its own words', () => {
    const history = historyOf(eventsOf({ object, clients: 5, operations: 300, unknown: 1, isStale: true }));
    const [result] = checkLinearizability(
      { ...modelOf(object), showOperation: (argument) => (argument ? 'PUT' : 'GET') },
      history,
    ).perKey;
    const { paragraph, involved } = result?.kind === 'violation' ? result.explanation : expect.unreachable();
    expect(paragraph).toMatch(/^No order explains GET .* It would fit before PUT \(index \d+\), but that had returned/);
    expect(involved.length).toBeLessThanOrEqual(4);
  });

  test.each([false, true])('passes with many unknown outcomes, and no search (hint: %s)', (hasHint) => {
    const history = historyOf(eventsOf({ object, clients: 20, operations: 1000, unknown: 5, isStale: false }));
    const model: ReturnType<typeof modelOf> = {
      ...modelOf(object),
      ...(hasHint && { orderHint: (_, seen) => seen?.n || undefined }),
    };
    expect(checkLinearizability(model, history, { stepLimit: 1 }).verdict.kind).toBe('pass');
  });
});

test('several next states without the declaration give no verdict', async () => {
  const history = historyOf(eventsOf({ object: 'lossy', clients: 1, operations: 10, unknown: 0, isStale: false }));
  const model = { ...modelOf('lossy'), nondeterministic: false };
  expect((await check(model, history)).refusal).toContain('nondeterministic: true');
  expect(() => checkLinearizability(model, history)).toThrow('nondeterministic: true');
});

test('a misspelled equals is pointed out, and a key that merges states gives no verdict', async () => {
  const history = historyOf(eventsOf({ object: 'stream', clients: 1, operations: 10, unknown: 0, isStale: false }));
  const model = { ...modelOf('stream'), key: () => 0, equal: Object.is };
  expect(misspelledMembers(model)).toEqual(['the member equal is not read; did you mean equals?']);
  expect((await check(model, history)).refusal).toContain('have the same key, but only one allows');
});

test('the response of an operation that never returned is not dropped silently', () => {
  const { warnings } = read([{ Input: { Op: 'get' }, Output: { Value: 7 }, Call: 1, Return: -1 }]);
  expect(warnings).toMatchObject([{ what: expect.stringContaining('never returned') }]);
});

import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { readHistory } from '../../../checkers/history/format.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import type { ReadOptions } from '../../../checkers/history/read-options.ts';
import {
  type Checker,
  checkTransactions,
  isolated,
  judge,
  linearizable,
  setFull,
  violation,
} from '../../../checkers/index.ts';
import { jepsenLines } from '../../../harness/report/export/jepsen.ts';

type Errors = NonNullable<ReadOptions['errors']>;

const limits = { timeMs: 60_000, memoryBytes: 2 ** 30, now: () => 0 };

function historyOf(records: readonly object[] | string, errors: Errors = {}) {
  const text = typeof records === 'string' ? records : records.map((record) => `${JSON.stringify(record)}\n`).join('');
  const read = readHistory(Buffer.from(text), { errors });
  if (read.kind === 'malformed') throw new Error(read.problems[0]!.what);
  return read.history;
}

const verdictOf = (records: readonly object[] | string, errors: Errors = {}, checker: Checker = linearizable('kv')) =>
  judge([checker], historyOf(records, errors), limits)[0]!.verdict;

const call = (f: string, input: Value, output: Value, more: object = {}) => [
  { process: 0, type: 'invoke', f, value: input },
  { process: 0, type: 'ok', f, value: output, ...more },
];

interface Step {
  readonly f: 'read' | 'write' | 'cas';
  readonly value: Value;
  readonly applied: boolean;
  /** Random, for the fields that mean nothing. */
  readonly noise: number;
}

/** What a correct register answers if it refuses some updates. Values repeat after `distinct` steps. */
const sessions = (distinct: number, refuses: boolean) =>
  fc
    .array(
      fc.record({
        f: fc.constantFrom('read', 'read', 'write', 'cas'),
        isRefused: fc.boolean(),
        noise: fc.noBias(fc.nat(9999)),
      }),
      { minLength: refuses ? 2 : 40, maxLength: 80, size: 'max' },
    )
    .map((requests): Step[] => {
      let state = 1;
      const steps = requests.map(({ f, isRefused, noise }, at): Step => {
        if (f === 'read') return { f, value: state, applied: true, noise };
        const from = state;
        const to = 1 + (at % distinct);
        const applied = !(refuses && isRefused);
        if (applied) state = to;
        return { f, value: f === 'cas' ? [from, to] : to, applied, noise };
      });
      return [write(1, 0), ...steps, read(state, 0)];
    });

const write = (value: Value, noise: number): Step => ({ f: 'write', value, applied: true, noise });
const read = (value: Value, noise: number): Step => ({ f: 'read', value, applied: true, noise });

type Fields = (step: Step, at: number) => object;

const recorded = (steps: readonly Step[], fields: Fields) =>
  steps.flatMap((step, at) => call(step.f, step.f === 'read' ? null : step.value, step.value, fields(step, at)));

/** Both end with a read that misses the last write. They reuse the noise of earlier steps. */
const planted = (steps: readonly Step[]): Step[][] => {
  const [first = 0, second = 0, third = 0] = steps.slice(1).map(({ noise }) => noise);
  return [
    [...steps, write(1001, first), write(1002, second), read(1001, third)],
    [...steps, write(1001, first), read(null, second)],
  ];
};

const forSessions = (refuses: boolean, check: (steps: Step[]) => void) =>
  fc.assert(fc.property(fc.oneof(sessions(4, refuses), sessions(1000, refuses)), check), { seed: 1, numRuns: 40 });

const failing = (...texts: string[]): Errors =>
  Object.fromEntries(texts.flatMap((text) => ['write', 'cas'].map((f) => [`${f}.${text}`, 'fail'])));

describe('an unread field that holds the outcome', () => {
  const forms: [string, Fields, Errors][] = [
    ['a row count', ({ applied }) => ({ rows: applied ? 1 : 0 }), failing('rows=0')],
    ['a word', ({ applied }) => ({ status: applied ? 'ok' : 'conflict' }), failing('status=conflict')],
    ['true', ({ applied }) => (applied ? {} : { rejected: true }), failing('rejected=true')],
    [
      'several codes',
      ({ applied, noise }) => ({ status: applied ? 200 : [409, 412][noise % 2], took: noise + 0.5 }),
      failing('status=409', 'status=412'),
    ],
  ];

  test.for(forms)('as %s never makes a correct history a violation, and its meaning settles it', ([, fields, errors]) =>
    forSessions(true, (steps) => {
      // A field that is the same in all writes cannot be told from a constant.
      const both = [...steps, write(7, 0), { ...write([7, 8], 0), f: 'cas' as const }, read(8, 0)];
      expect(verdictOf(recorded(both, fields)).kind).not.toBe('violation');
      expect(verdictOf(recorded(both, fields), errors).kind).toBe('pass');
      for (const wrong of planted(both)) expect(verdictOf(recorded(wrong, fields), errors).kind).toBe('violation');
    }),
  );

  const refused = [
    ...call('write', 1, 1, { status: 200 }),
    ...call('write', 2, 2, { status: 412 }),
    ...call('read', null, 1),
  ];

  test.for([
    ['JSON lines', refused],
    ['an export', [...jepsenLines(historyOf(refused))].join('\n')],
    ['a table', 'client,op,value,start,end,code\n0,write,1,1,2,200\n0,write,2,3,4,412\n0,read,1,5,6,\n', 'code'],
    [
      "Porcupine's operations",
      [
        { ClientId: 0, Input: { Op: 'write', Value: 1 }, Call: 1, Output: { code: 200 }, Return: 2 },
        { ClientId: 0, Input: { Op: 'write', Value: 2 }, Call: 3, Output: { code: 412 }, Return: 4 },
        { ClientId: 0, Input: { Op: 'read' }, Call: 5, Output: { Value: 1 }, Return: 6 },
      ],
      'code',
    ],
  ] as const)('is named with both remedies in %s', ([, records, field = 'status']) => {
    expect(verdictOf(records)).toMatchObject({
      kind: 'undecided',
      why: expect.stringMatching(`'write.${field}=412=MEANING'.*'write.${field}=ok'`),
    });
    expect(verdictOf(records, { [`write.${field}=412`]: 'fail' }).kind).toBe('pass');
    expect(verdictOf(records, { [`write.${field}`]: 'ok' }).kind).toBe('violation');
  });

  test('does not take the blame for another violation', () => {
    const verdict = verdictOf([...refused, ...call('read', null, 1), ...call('read', null, 99)]);
    expect(verdict).toMatchObject({ kind: 'violation', why: expect.stringContaining('99') });
  });
});

test.for<[string, Fields]>([
  ['a latency', ({ noise }) => ({ ms: noise / 100 })],
  ['a coarse latency', ({ noise }) => ({ ms: noise % 4 })],
  ['a request id', (_, at) => ({ request: `r${at}` })],
  ['the name of a node', ({ noise }) => ({ server: `n${noise % 3}` })],
  ['a constant', () => ({ region: 'eu', retries: 0, durable: true })],
  ['a constant of each operation', ({ f }) => ({ path: `/${f}` })],
])('%s hides no stale read and no lost write', ([, fields]) =>
  forSessions(false, (steps) => {
    for (const wrong of planted(steps)) expect(verdictOf(recorded(wrong, fields)).kind).toBe('violation');
  }),
);

test.for<[object[], string]>([
  [[{ ms: 12 }, { ms: 9 }, { ms: 7 }], 'violation'],
  [[{ host: 'n1' }, { host: 'n2' }, { host: 'n1' }], 'violation'],
  [[{ status: 200 }, { status: 201 }, { status: 200 }], 'violation'],
  [[{ status: 504 }, { status: 504 }, { status: 200 }], 'undecided'],
  [[{ status: 'ok' }, { status: 'conflict' }, {}], 'undecided'],
  [[{ errno: 0 }, { errno: 1062 }, { errno: 0 }], 'undecided'],
  [[{}, { code: 'E11000' }, {}], 'undecided'],
  [[{ response: { rows: 1 } }, { response: { rows: 0 } }, {}], 'undecided'],
  [[{ response: { ms: 12 } }, { response: { ms: 9 } }, { response: { ms: 7 } }], 'violation'],
])('a stale read among three operations with %j is %s', ([[first, second, third], expected]) => {
  const events = [...call('write', 1, 1, first), ...call('write', 2, 2, second), ...call('read', null, 1, third)];
  expect(verdictOf(events).kind).toBe(expected);
});

test('a count of rows holds the outcome of writes, although it varies among reads', () => {
  const reads = Array.from({ length: 12 }, (_, rows) => call('read', null, 1, { rows })).flat();
  const events = [...call('write', 1, 1, { rows: 1 }), ...reads, ...call('write', 2, 2, { rows: 0 }), ...reads];
  expect(verdictOf(events).kind).toBe('undecided');
});

test('the meaning of a field inside an object can be stated', () => {
  const writes = [1, 0, 1, 0].flatMap((rows, at) => call('write', at, at, { response: { rows } }));
  const events = [...writes, ...call('read', null, 2)];
  expect(verdictOf(events).kind).toBe('undecided');
  expect(verdictOf(events, { 'write.response.rows=0': 'fail' }).kind).toBe('pass');
});

test('a value that all deletes have may be a refusal', () => {
  const events = [
    ...call('write', 1, 1, { rows: 1 }),
    ...call('delete', null, null, { rows: 0 }),
    ...call('read', null, 1),
  ];
  expect(verdictOf(events).kind).toBe('undecided');
});

describe('a checker without a model', () => {
  const append = (element: number, more: object) =>
    call('txn', [['append', 'x', element]], [['append', 'x', element]], more);
  const list = (elements: number[], more?: object) => call('txn', [['r', 'x', null]], [['r', 'x', elements]], more);
  const adds = [...call('add', 1, 1, { rows: 1 }), ...call('add', 2, 2, { rows: 0 }), ...call('read', null, [1])];

  test.for([
    ['add', setFull({ linearizable: true }), adds],
    ['txn', isolated(), [...append(1, { rows: 1 }), ...append(2, { rows: 0 }), ...list([1])]],
  ] as const)('tries the other readings of %s', ([f, checker, events]) => {
    expect(verdictOf(events, {}, checker).kind).toBe('undecided');
    expect(checker.check(historyOf(events), limits).verdict.kind).toBe('undecided');
    expect(verdictOf(events, { [`${f}.rows=0`]: 'fail' }, checker).kind).toBe('pass');
    expect(verdictOf(events, { [`${f}.rows`]: 'ok' }, checker).kind).toBe('violation');
  });

  test('includes a direct call of checkTransactions', () => {
    const events = [...append(1, { rows: 1 }), ...append(2, { rows: 0 }), ...list([1])];
    const check = (errors?: Errors) => checkTransactions('list-append', historyOf(events, errors));
    expect(check()).toMatchObject({ verdict: { kind: 'undecided' }, violated: [] });
    expect(check({ 'txn.rows': 'ok' }).verdict.kind).toBe('violation');
  });

  test("that is the user's own gets them from judge", () => {
    const oneAdd: Checker = {
      name: 'one-add',
      check(history) {
        const isAdded = (op: number) => history.operation(op).outcome === 'ok';
        return {
          checker: 'one-add',
          verdict: [0, 1].every(isAdded) ? violation('two adds', [0, 2]) : { kind: 'pass' },
        };
      },
    };
    expect(verdictOf(adds, {}, oneAdd).kind).toBe('undecided');
  });

  test('reports the read of a failed transaction, whatever its fields', () => {
    const aborted = append(1, { type: 'fail', committed: false });
    expect(verdictOf([...aborted, ...list([1], { committed: true })], {}, isolated()).kind).toBe('violation');
  });

  test('reports a lost transaction although each names its node', () => {
    const on = (at: number) => ({ server: `n${at % 3}` });
    const appends = [0, 1, 2, 3, 4, 5, 6].flatMap((element) => append(element, on(element)));
    const events = [...appends, ...[0, 1, 2].flatMap((at) => list([0, 1, 2, 3, 4, 5], on(at)))];
    expect(verdictOf(events, {}, isolated()).kind).toBe('violation');
  });
});

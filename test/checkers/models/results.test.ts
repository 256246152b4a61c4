import { describe, expect, test } from 'vitest';
import { readHistory } from '../../../checkers/history/format.ts';
import type { History } from '../../../checkers/history/history.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import { drainsAsDequeues } from '../../../checkers/models/drains.ts';
import { models } from '../../../checkers/models/models.ts';
import { checkSequential } from '../../../checkers/sequential/sequential.ts';

type Step = readonly [f: string, argument: Value | undefined, ok?: { value?: Value; result?: Value }];

function historyOf(steps: readonly Step[]): History {
  const events = steps.flatMap(([f, value, ok]) => [
    { type: 'invoke', f, value },
    { type: 'ok', f, ...ok },
  ]);
  const text = events.map((event, time) => JSON.stringify({ process: 0, time, ...event })).join('\n');
  const read = readHistory(text, { keyed: false });
  if (read.kind !== 'history') throw new Error(read.problems[0]!.what);
  return read.history;
}

/** The verdict, on which the fast procedures, the search and, for one client, sequential consistency must agree. */
function verdictOf(name: string, steps: readonly Step[]) {
  const model = models.get(name)!;
  const history = drainsAsDequeues(historyOf(steps));
  const { verdict } = checkLinearizability(model, history);
  expect(checkLinearizability(model, history, { searchOnly: true }).verdict.kind).toBe(verdict.kind);
  if (!model.timed) expect(checkSequential(model, history).verdict.kind).toBe(verdict.kind);
  return verdict;
}

const undecidedBy = (text: string) => ({ kind: 'undecided', why: expect.stringContaining(text) });

describe.each<[model: string, update: string, argument: Value, query: string, before: Value, after: Value]>([
  ['register', 'write', 4, 'read', null, 4],
  ['cas-register', 'write', 4, 'read', null, 4],
  ['kv', 'append', 4, 'read', null, [4]],
  ['kv', 'add', 4, 'read', null, 4],
  ['counter', 'add', 4, 'read', 0, 4],
  ['set', 'add', 4, 'read', [], [4]],
  ['fifo-queue', 'enqueue', 4, 'dequeue', null, 4],
  ['unordered-queue', 'enqueue', 4, 'dequeue', null, 4],
  ['multi-register', 'txn', [['w', 'a', 4]], 'txn', [['r', 'a', null]], [['r', 'a', 4]]],
])('%s: %s', (model, update, argument, query, before, after) => {
  const verdicts = (ok: { value?: Value; result?: Value }) =>
    [before, after].map((value) =>
      verdictOf(model, [
        [update, argument, { value: argument, ...ok }],
        [query, query === 'txn' ? before : undefined, { value }],
      ]),
    );

  test('did not apply if its result says so', () => {
    for (const result of [false, 'fail', 'false', 'Rejected'])
      expect(verdicts({ result }).map(({ kind }) => kind)).toEqual(['pass', 'violation']);
  });

  test('applied if its result confirms it', () => {
    for (const result of [true, null, 'OK', 4, '<nil>'])
      expect(verdicts({ result }).map(({ kind }) => kind)).toEqual(['violation', 'pass']);
  });

  test('is undecided if its response is unclear', () => {
    for (const result of ['timeout', 'E17', { ok: false }])
      expect(verdicts({ result })).toEqual(Array(2).fill(undecidedBy(`the result ${JSON.stringify(result)}`)));
    expect(verdicts({ value: false })).toEqual(Array(2).fill(undecidedBy('the value false')));
  });
});

test('an unclear result does not hide a violation that holds either way', () => {
  expect(
    verdictOf('register', [
      ['write', 1, { result: 0 }],
      ['read', undefined, { value: 2 }],
    ]).kind,
  ).toBe('violation');
});

test('a result that the history proposes stays a value', () => {
  const get = (value: Value): Step => ['get', undefined, { value }];
  expect(verdictOf('write-once', [['propose', 1, { result: false }], get(null)]).kind).toBe('pass');
  expect(verdictOf('write-once', [['propose', false, { result: false }], get(null)]).kind).toBe('violation');
});

test.each<[string, string, Step[]]>([
  [
    'the result false',
    'register',
    [
      ['write', 1],
      ['read', undefined, { value: null, result: false }],
    ],
  ],
  [
    'the result 1',
    'register',
    [
      ['write', 1],
      ['read', undefined, { value: null, result: 1 }],
    ],
  ],
  [
    'the result false',
    'register',
    [
      ['write', false, { result: false }],
      ['read', undefined, { value: false }],
    ],
  ],
  [
    'null in its invocation',
    'register',
    [
      ['write', null, { value: 1 }],
      ['read', undefined, { value: 1 }],
    ],
  ],
  ['the value false', 'cas-register', [['cas', [1, 2], { value: false }]]],
  [
    'the value false',
    'mutex',
    [
      ['acquire', undefined],
      ['acquire', undefined, { value: false }],
    ],
  ],
  [
    'must be a number, got "1"',
    'counter',
    [
      ['add', 1],
      ['read', undefined, { value: '1' }],
    ],
  ],
  ['the value of each read', 'multi-register', [['txn', [['r', 'a', null]], { value: [['r', 'a']] }]]],
  [
    'a drain must have the list',
    'unordered-queue',
    [
      ['enqueue', 1],
      ['drain', undefined],
    ],
  ],
  [
    'must be named ttlMs, got "ttl"',
    'owner-mutex',
    [
      ['acquire', { owner: 'a', ttl: 5 }],
      ['acquire', { owner: 'b', ttl: 5 }],
    ],
  ],
  [
    'above 0, got 0',
    'owner-mutex',
    [
      ['acquire', { owner: 'a', ttlMs: 0 }],
      ['acquire', { owner: 'b', ttlMs: 0 }],
    ],
  ],
])('undecided: %s (%s)', (why, model, steps) => {
  expect(verdictOf(model, steps)).toEqual(undecidedBy(why));
});

test('a misspelled choice of an option is undecided', () => {
  const history = historyOf([['read', undefined, { value: null }]]);
  for (const check of [checkLinearizability, checkSequential])
    expect(check(models.get('kv')!, history, { failedCas: 'asert' as 'assert' }).verdict).toEqual(
      undecidedBy('"asert"'),
    );
});

import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { readHistory } from '../../../checkers/history/format.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import type { ReadOptions } from '../../../checkers/history/read-options.ts';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import { models } from '../../../checkers/models/models.ts';
import { jepsenLines } from '../../../harness/report/export/jepsen.ts';

function verdictOf(
  records: readonly object[] | string,
  { initial, ...options }: ReadOptions & { initial?: Value } = {},
) {
  const text = typeof records === 'string' ? records : records.map((record) => `${JSON.stringify(record)}\n`).join('');
  const read = readHistory(Buffer.from(text), options);
  if (read.kind === 'malformed') return { kind: 'malformed', why: Object.values(read.problems[0]!).join(' ') };
  return checkLinearizability(models.get('kv')!, read.history, initial === undefined ? {} : { initial }).verdict;
}

function exported(records: readonly object[]): string {
  const read = readHistory(JSON.stringify(records));
  return read.kind === 'history' ? [...jepsenLines(read.history)].join('\n') : '';
}

const call = (f: string, input: Value, output: Value, more: object = {}) => [
  { process: 0, type: 'invoke', f, value: input },
  { process: 0, type: 'ok', f, value: output, ...more },
];
const write = (value: Value, more?: object) => call('write', value, value, more);
const read = (value: Value, more?: object) => call('read', null, value, more);

/** What a correct store answers to clients that take turns. Each value is written once, and 0 is never written. */
const sessions = fc
  .array(fc.record({ f: fc.constantFrom('write', 'read', 'cas', 'mismatch'), key: fc.constantFrom('a', 'b') }), {
    minLength: 4,
    maxLength: 20,
  })
  .map((steps) => {
    const state: Record<string, number | null> = { a: null, b: null };
    const all = [{ f: 'write', key: 'a' }, ...steps, { f: 'read', key: 'a' }];
    return all.map(({ f, key }, at) => {
      const before = state[key] ?? null;
      if (f === 'write' || f === 'cas') state[key] = at + 1;
      const isCas = f === 'cas' || f === 'mismatch';
      return { f: isCas ? 'cas' : f, key, from: f === 'mismatch' ? -1 : before, to: at + 1, applied: f !== 'mismatch' };
    });
  });

type Session = typeof sessions extends fc.Arbitrary<infer Steps> ? Steps : never;

/** The last read finds nothing, although the key was written. */
const withLoss = (steps: Session): Session => steps.with(-1, { ...steps.at(-1)!, from: null });

const forSessions = (check: (steps: Session) => void) =>
  fc.assert(fc.property(sessions, check), { seed: 1, numRuns: 200 });

describe('a field that is not read', () => {
  const withFlags = (steps: Session, more: object = {}) =>
    steps.flatMap(({ f, key, from, to, applied }) => {
      const events =
        f === 'read'
          ? read(from ?? 0, { hit: from !== null })
          : f === 'cas'
            ? call(f, [from, to], [from, to], { matched: applied })
            : write(to);
      return events.map((event) => ({ ...event, key, ...more }));
    });
  const errors = { 'read.hit': 'absent', 'cas.matched': 'fail' } as const;

  test('never makes a correct history a violation, and its meaning settles the verdict', () =>
    forSessions((steps) => {
      expect(verdictOf(withFlags(steps)).kind).not.toBe('violation');
      expect(verdictOf(withFlags(steps), { errors }).kind).toBe('pass');
      expect(verdictOf(withFlags(withLoss(steps)), { errors }).kind).toBe('violation');
    }));

  test('does not hide a wrong read if it is unrelated', () =>
    forSessions((steps) => {
      const wrong = steps.with(-1, { ...steps.at(-1)!, from: 99 });
      expect(verdictOf(withFlags(wrong)).kind).toBe('violation');
      expect(verdictOf(withFlags(withLoss(steps), { cached: false }), { errors }).kind).toBe('violation');
    }));

  test('is unrelated if a read with it has found a written value', () => {
    const cached = { cached: false };
    expect(verdictOf([...write(1), ...read(1, cached), ...read(null, cached)]).kind).toBe('violation');
  });

  test('is mapped only for the named operation', () => {
    const zero = { matched: false };
    const events = [...write(1, zero), ...call('cas', [1, 2], [1, 2]), ...call('cas', [1, 3], [1, 3], zero)];
    expect(verdictOf([...events, ...read(2, zero)], { errors }).kind).toBe('pass');
    expect(verdictOf([...events, ...read(1, zero)], { errors }).kind).toBe('violation');
  });

  test('has shown no effect if the value that is read has another source', () => {
    const failed = call('cas', [7, 2], [7, 2], { matched: false });
    expect(verdictOf([...failed, ...read(2)], { initial: 2 }).kind).toBe('undecided');
    expect(verdictOf([...write(1), ...failed, ...call('add', 1, 1), ...read(2)]).kind).toBe('undecided');
  });

  const mismatch = [...write(1), ...call('cas', [2, 3], [2, 3], { matched: false }), ...read(1)];

  test.for([
    ['JSON lines', mismatch],
    ['an export', exported(mismatch)],
    ['events out of order', mismatch.map((one, index) => ({ ...one, index })).reverse()],
    ['a table', 'client,op,value,start,end,matched\n0,write,1,1,2,\n0,cas,"[2,3]",3,4,FALSE\n0,read,1,5,6,\n'],
    [
      "Porcupine's operations",
      [
        { ClientId: 0, Input: { Op: 'write', Value: 1 }, Call: 1, Output: null, Return: 2 },
        { ClientId: 0, Input: { Op: 'cas', Old: 2, New: 3 }, Call: 3, Output: { matched: false }, Return: 4 },
        { ClientId: 0, Input: { Op: 'read' }, Call: 5, Output: { Value: 1 }, Return: 6 },
      ],
    ],
  ] as const)('is named with its remedy in %s', ([, records]) => {
    expect(verdictOf(records)).toMatchObject({
      kind: 'undecided',
      why: expect.stringContaining("'cas.matched=MEANING'"),
    });
    expect(verdictOf(records, { errors: { 'cas.matched': 'fail' } }).kind).toBe('pass');
    expect(verdictOf(records, { errors: { 'cas.matched': 'ok' } }).kind).toBe('violation');
  });
});

describe('keys inside values', () => {
  const inValues = (steps: Session) =>
    steps
      .filter(({ applied }) => applied)
      .flatMap(({ f, key, from, to }) => {
        if (f === 'read') return call(f, [key, null], [key, from]);
        const value = f === 'cas' ? [key, from, to] : [key, to];
        return call(f, value, value);
      });

  test('are found whichever operation comes first, also with [key old new]', () =>
    forSessions((steps) => {
      expect(verdictOf(inValues(steps)).kind).toBe('pass');
      expect(verdictOf(inValues(withLoss(steps))).kind).toBe('violation');
    }));

  test('leave a violation undecided if it holds only for plain pairs', () => {
    const events = [...write(['a', 1]), ...write(['b', 2]), ...read(['a', 1])];
    expect(verdictOf(events)).toMatchObject({ kind: 'undecided', why: expect.stringContaining('--keyed') });
    expect(verdictOf(events, { keyed: true }).kind).toBe('pass');
    expect(verdictOf(events, { keyed: false }).kind).toBe('violation');
    expect(verdictOf([...events, ...read(['a', 7])]).kind).toBe('violation');
  });
});

describe('a write that completes with the stored value', () => {
  const stored = [...call('write', 'apple', { text: 'apple', rev: 4 })];

  test('makes a read of that value undecided, and both are named', () => {
    expect(verdictOf([...stored, ...read({ text: 'apple', rev: 4 })])).toMatchObject({
      kind: 'undecided',
      why: expect.stringContaining('invoked with "apple", but completes with {"rev":4,"text":"apple"}'),
    });
  });

  test('does not excuse other reads', () => {
    expect(verdictOf([...stored, ...read('pear')]).kind).toBe('violation');
    const onOtherKey = read('pear').map((event) => ({ ...event, key: 'b' }));
    expect(verdictOf([...stored, ...read({ text: 'apple', rev: 4 }), ...onOtherKey]).kind).toBe('violation');
    expect(verdictOf([...stored, ...read({ text: 'apple', rev: 4 }), ...read(null)]).kind).toBe('violation');
  });

  test('is not confused with one that returns the previous value', () => {
    expect(verdictOf([...call('write', 1, null), ...call('write', 2, 1), ...read(1)]).kind).toBe('violation');
  });
});

describe("Porcupine's operations", () => {
  const inTurn = (...operations: [input: object, output: object][]) =>
    operations.map(([input, output], at) => ({ client: 1, input, call: 2 * at + 1, output, return_time: 2 * at + 2 }));
  const put = (value: Value): [object, object] => [{ type: 'Put', key: 'a', value }, {}];
  const get = (value?: Value): [object, object] => [{ type: 'Get', key: 'a' }, { value }];

  test('an omitted Value is a missing key', () => {
    expect(verdictOf(inTurn(get(), put('one'), get('one')), { plainNames: true }).kind).toBe('pass');
    expect(verdictOf(inTurn(put('one'), get('one'), get()), { plainNames: true }).kind).toBe('violation');
  });

  test('an omitted Value may be the initial one', () => {
    expect(verdictOf(inTurn(get(), put('one'), get('one')), { plainNames: true, initial: '' }).kind).toBe('undecided');
  });

  test('an omitted Value is unclear if an empty one is written', () => {
    expect(verdictOf(inTurn(put('one'), get('one'), put(''), get()), { plainNames: true }).kind).toBe('undecided');
  });
});

describe('a history of etcd', () => {
  const range = (Revision: number, Value: string, ModRevision: number) => [
    { Type: 'range', Range: { Start: 'k' } },
    { Range: { KVs: [{ Key: 'k', Value: { Value }, ModRevision }], Count: 1 }, Revision },
  ];
  const change = (Revision: number, step: object, Deleted = 0) => [
    { Type: 'txn', Txn: { OperationsOnSuccess: [step] } },
    { Txn: { Results: [{ Deleted }] }, Revision },
  ];
  const put = (revision: number, Value: string) =>
    change(revision, { Type: 'put-operation', Put: { Key: 'k', Value: { Value } } });
  const remove = (revision: number) => change(revision, { Type: 'delete-operation', Delete: { Key: 'k' } }, 1);
  const kindOf = (...exchanges: object[][]) =>
    verdictOf(
      exchanges.map(([Input, Output], at) => ({ ClientId: at % 2, Input, Call: 2 * at, Output, Return: 2 * at + 1 })),
    ).kind;

  test('may start on a used store', () => {
    expect(kindOf(range(415, 'old', 412), put(416, 'new'), range(416, 'new', 416))).toBe('pass');
    expect(kindOf(remove(416), put(417, 'new'), range(417, 'new', 417))).toBe('pass');
  });

  test('has a violation if an old value returns, or one appears that is neither old nor written', () => {
    expect(kindOf(range(415, 'old', 412), put(416, 'new'), range(416, 'old', 412))).toBe('violation');
    expect(kindOf(put(416, 'new'), range(417, 'other', 417))).toBe('violation');
    expect(kindOf(put(416, 'new'), remove(417), remove(418))).toBe('violation');
  });

  test('starts empty at revision 2', () => {
    expect(kindOf(range(2, 'old', 2), put(3, 'new'))).toBe('violation');
  });
});

test('events without a process are refused with the field that may be it', () => {
  const events = [1, 2].map((p) => ({ p, type: 'invoke', f: 'read' }));
  expect(verdictOf(events)).toMatchObject({ kind: 'malformed', why: expect.stringContaining('if "p" is the client') });
});

import { describe, expect, test } from 'vitest';
import { readHistory } from '../../../checkers/history/format.ts';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import { kv } from '../../../checkers/models/kv.ts';
import { operations } from './dump.ts';

const noRequest = { LeaseGrant: null, LeaseRevoke: null, Range: null, Txn: null, Defragment: null, Compact: null };
const noResponse = {
  Txn: null,
  Range: null,
  ClientError: '',
  Revision: 0,
  Persisted: false,
  PersistedRevision: 0,
  Error: '',
};

/** Formats an operation as etcd's robustness tests do: concatenated, indented JSON. */
function written(client: number, [Call, Return]: readonly [number, number], Input: object, Output: object): string {
  const operation = {
    ClientId: client,
    Input: { ...noRequest, ...Input },
    Call,
    Output: { ...noResponse, ...Output },
    Return,
    Metadata: null,
  };
  return `${JSON.stringify(operation, undefined, 2)}\n`;
}

const put = (Key: string, Value: string, LeaseID = 0) => ({
  Type: 'put-operation',
  Range: { Start: '', End: '', Limit: 0 },
  Put: { Key, Value: { Value }, LeaseID },
  Delete: { Key: '' },
});
const remove = (Key: string) => ({ ...put('', ''), Type: 'delete-operation', Delete: { Key } });
const txn = (...steps: object[]) => ({
  Type: 'txn',
  Txn: { Conditions: null, OperationsOnSuccess: steps, OperationsOnFailure: null },
});
const done = (...results: object[]) => ({ Txn: { Failure: false, Results: results } });
const range = (Start: string, End = '', Revision = 0) => ({ Type: 'range', Range: { Start, End, Limit: 0, Revision } });
const found = (...pairs: readonly (readonly [string, string])[]) => ({
  Range: {
    KVs: pairs.map(([Key, Value]) => ({ Key, Value: { Value }, ModRevision: 2, Version: 1 })),
    Count: pairs.length,
  },
});

function read(text: string) {
  const paired = readHistory(text, { name: 'operations.json' });
  if (paired.kind === 'malformed') throw new Error(JSON.stringify(paired.problems));
  return paired.history;
}

describe('operations as the robustness tests of etcd record them', () => {
  test('are read key by key, in the order of time', () => {
    const look = { ...put('', ''), Type: 'range-operation', Range: { Start: 'x', End: '', Limit: 0 } };
    const otherwise = {
      Type: 'txn',
      Txn: { Conditions: [], OperationsOnSuccess: [put('x', '9')], OperationsOnFailure: [look] },
    };
    const history = read(
      written(1, [40, 90], range('a', 'b'), found(['a', '1'], ['aa', '2'])) +
        written(2, [10, 20], txn(put('a', '1'), put('aa', '2')), done({}, {})) +
        written(2, [25, 30], txn(remove('x')), done({ Deleted: 0 })) +
        written(3, [50, 60], range('x'), found()) +
        written(3, [70, 80], txn(put('x', '7')), { Error: 'timeout' }) +
        written(2, [92, 95], otherwise, { Txn: { Failure: true, Results: [found(['x', '7']).Range] } }) +
        written(2, [96, 99], txn(put('x', '8')), { Persisted: true }),
    );
    expect(operations(history)).toMatchObject([
      { process: 2, f: 'write', key: 'a', input: '1', outcome: 'ok', invokedNs: 0, completedNs: 10 },
      { processName: '2/2', f: 'write', key: 'aa', input: '2', outcome: 'ok' },
      { process: 2, f: 'delete', key: 'x', result: false, outcome: 'ok' },
      { process: 1, f: 'read', key: 'a', output: '1', invokedNs: 30, completedNs: 80 },
      { processName: '1/2', f: 'read', key: 'aa', output: '2' },
      { process: 3, f: 'read', key: 'x', output: null },
      { process: 3, f: 'write', key: 'x', input: '7', outcome: 'unknown' },
      { process: 2, f: 'read', key: 'x', output: '7' },
      { process: 2, f: 'write', key: 'x', input: '8', outcome: 'unknown' },
    ]);
  });

  test('are checked: a stale read is a violation, unless it overlaps the write', () => {
    const writes =
      written(1, [1, 2], txn(put('k', 'old')), done({})) + written(1, [3, 10], txn(put('k', 'new')), done({}));
    const stale = (from: number) => read(written(2, [from, 20], range('k'), found(['k', 'old'])) + writes);
    expect(checkLinearizability(kv, stale(11)).verdict.kind).toBe('violation');
    expect(checkLinearizability(kv, stale(10)).verdict.kind).toBe('pass');
  });

  test('are not held to guarantees that etcd does not make', () => {
    const long = 'a value of twenty bytes';
    const hash = { KVs: [{ Key: 'l', Value: { Hash: 855_193_760 } }], Count: 1 };
    const text = [
      written(1, [1, 4], txn(put('k', 'leased', 5), put('l', long)), done({}, {})),
      written(2, [2, 3], { Type: 'leaseGrant', LeaseGrant: { LeaseID: 5 } }, {}),
      written(2, [5, 6], { Type: 'leaseRevoke', LeaseRevoke: { LeaseID: 5 } }, {}),
      written(1, [7, 8], range('k'), found()),
      written(1, [9, 10], range('k', '', 2), found(['k', 'ages ago'])),
      written(2, [11, 12], range('l'), { Range: hash }),
      written(2, [13, 14], range('l'), { Error: 'timeout' }),
    ];
    expect(checkLinearizability(kv, read(text.join(''))).verdict).toMatchObject({ kind: 'pass' });
  });

  test('are rejected if they come from a single client, which may have read the writes of others', () => {
    const one = written(1, [1, 2], range('k'), found(['k', '1'])) + written(1, [3, 4], txn(put('k', '2')), done({}));
    expect(readHistory(one)).toMatchObject({
      kind: 'malformed',
      problems: [{ what: /one client/, right: /cat client-/ }],
    });
  });

  // A history without any read would be undecided.
  const otherRead = written(9, [0, 1], range('0'), found());
  const verdictOf = (...parts: string[]) => checkLinearizability(kv, read(otherRead + parts.join(''))).verdict.kind;
  const abc = written(1, [1, 2], txn(put('a', '1'), put('b', '2'), put('c', '3')), done({}, {}, {}));
  const list = (options: object, Output: object) =>
    written(2, [5, 6], { Type: 'range', Range: { Start: 'a', End: 'z', ...options } }, Output);
  const counted = (Count: number, ...pairs: (readonly [string, string])[]) => ({
    Range: { ...found(...pairs).Range, Count },
  });

  test.each([
    ['KeysOnly has no values', { KeysOnly: true }, found(['a', ''], ['b', ''], ['c', '']), 'pass'],
    ['KeysOnly lacks a key', { KeysOnly: true }, found(['a', ''], ['c', '']), 'violation'],
    ['KeysOnly has a key that was never written', { KeysOnly: true, Start: 'd' }, found(['d', '']), 'violation'],
    ['a list lacks its last key', {}, found(['a', '1'], ['b', '2']), 'violation'],
    ['a list is empty', {}, found(), 'violation'],
    ['End is exclusive', { End: 'c' }, found(['a', '1'], ['b', '2']), 'pass'],
    ['a zero byte as End has no bound', { End: '\0' }, found(['a', '1'], ['b', '2']), 'violation'],
    ['Limit cuts the list', { Limit: 2 }, counted(3, ['a', '1'], ['b', '2']), 'pass'],
    ['a cut list skips a key', { Limit: 2 }, counted(3, ['a', '1'], ['c', '3']), 'violation'],
    ['Count says that nothing was cut', { Limit: 2 }, counted(2, ['a', '1'], ['b', '2']), 'violation'],
    ['an old revision had no keys', { Revision: 1 }, { ...found(), Revision: 2 }, 'pass'],
    ['the current revision is asked for', { Revision: 2 }, { ...found(), Revision: 2 }, 'violation'],
    ['an unknown option may change the response', { CountOnly: true }, counted(3), 'pass'],
    ['etcd rejected the read', {}, { ClientError: 'compacted' }, 'pass'],
  ])('range reads: %s', (_, options, response, verdict) => {
    expect(verdictOf(abc, list(options, response))).toBe(verdict);
  });

  test('keys are ordered by their bytes', () => {
    const write = written(1, [1, 2], txn(put('\u{1F600}', '1')), done({}));
    expect(verdictOf(write, list({ End: '\uFF00' }, found()))).toBe('pass');
    expect(verdictOf(write, list({ Start: '\uFF00', End: '\0' }, found()))).toBe('violation');
  });

  test.each([
    ['grow, with a gap', 5, 7, 'pass'],
    ['repeat', 5, 5, 'violation'],
    ['go back', 5, 4, 'violation'],
  ])('revisions of two writes that %s', (_, first, second, verdict) => {
    const write = (client: number, key: string, Revision: number) =>
      written(client, [client * 10, client * 10 + 5], txn(put(key, '1')), { ...done({}), Revision });
    expect(verdictOf(write(1, '(revision)', first), write(2, 'b', second))).toBe(verdict);
  });

  test('unchecked aspects are reported', () => {
    const conditional = { Type: 'txn', Txn: { Conditions: [{ Key: 'a', ExpectedRevision: 2 }] } };
    const text = [
      abc,
      list({ Revision: 1 }, found()),
      written(3, [7, 8], conditional, done()),
      written(3, [9, 10], { Type: 'compact', Compact: { Revision: 2 } }, { Revision: -1 }),
    ];
    const paired = readHistory(text.join(''));
    const warning = paired.kind === 'history' ? paired.warnings[0]?.what : '';
    for (const aspect of ['atomicity', 'old revisions (1 request)', 'conditions', 'compaction'])
      expect(warning).toContain(aspect);
  });

  test('times since 1970 keep their last digit', () => {
    const text = written(1, [1, 2], txn(put('k', '1')), done({})) + written(2, [3, 4], range('k'), found());
    const history = read(text.replace(/("Call": |"Return": )/g, '$1179000000000000000'));
    expect([...history.invokedNs, ...history.completedNs]).toEqual([0, 2, 1, 3]);
  });

  test.each([
    ['another request', { Type: 'pop' }, /not a request to etcd/],
    ['steps that are not a list', { Type: 'txn', Txn: { OperationsOnSuccess: 5 } }, /not a request to etcd/],
    ['a delete without a result', txn(remove('a'), remove('b')), /not a request to etcd with its response/],
    ['a delete of a range', txn({ ...remove('a'), Delete: { Key: 'a', End: 'z' } }), /the option End/],
  ])('%s among them is rejected', (_, request, what) => {
    const paired = readHistory(abc + written(2, [3, 4], request, { Txn: { Results: [{}] } }));
    expect(paired.kind === 'malformed' && paired.problems[0]?.what).toMatch(what);
  });
});

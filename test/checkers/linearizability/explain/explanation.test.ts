import { describe, expect, test } from 'vitest';
import { checkLinearizability } from '../../../../checkers/linearizability/linearizability.ts';
import { models } from '../../../../checkers/models/models.ts';
import { type Call, record } from '../recording.ts';

const never = Number.POSITIVE_INFINITY;

/** A call from one moment to another; operations are numbered by when they begin. */
const call = (f: string, invokedAt: number, returnedAt: number, more: Partial<Call> = {}): Call => ({
  f,
  invokedAt,
  returnedAt,
  outcome: returnedAt === never ? 'unknown' : 'ok',
  ...more,
});
const write = (value: number, from: number, to: number) => call('write', from, to, { input: value });
const read = (value: number | null, from: number, to: number) => call('read', from, to, { output: value });

function explained(model: string, calls: readonly Call[]) {
  const [key] = checkLinearizability(models.get(model)!, record(calls, false)).perKey;
  if (key?.kind !== 'violation') throw new Error(`expected a violation, found ${JSON.stringify(key)}`);
  return key.explanation;
}

/** The shrunk history, without its work statistics. */
function shrunkOf(model: string, calls: readonly Call[]) {
  const { core, maybe, facets, minimal, before } = explained(model, calls).shrunk!;
  expect(minimal).toBe(true);
  expect(before).toBe(calls.length);
  return { core, maybe, ...(facets === undefined ? {} : { facets }) };
}

/** Calls that are unrelated to the later violation and use separate values. */
const noise = (count: number, f: (i: number) => Partial<Call> & { readonly f: string }): Call[] =>
  Array.from({ length: count }, (_, i) => call(f(i).f, i / 1000, (i + 0.5) / 1000, f(i)));

describe('illegal histories of different models shrink to the relevant operations', () => {
  test('register: a stale read, with the write that it missed and the one before', () => {
    const calls = [
      ...noise(30, (i) => ({ f: 'write', input: 100 + i })),
      write(3, 1, 2),
      write(7, 1.5, never),
      read(3, 2.2, 2.5),
      write(5, 3, 4),
      write(8, 3.5, 9),
      read(3, 6, 7),
    ];
    expect(shrunkOf('register', calls)).toEqual({ core: [30, 33, 35], maybe: [] });
  });

  test('register: of two writes of one value, the one that the read can have seen', () => {
    const calls = [write(0, 0, 1), write(1, 2, 3), write(0, 4, 8), read(0, 5, 6), read(1, 7, 9)];
    expect(shrunkOf('register', calls)).toEqual({ core: [1, 3, 4], maybe: [2] });
  });

  test('cas-register: two exchanges of one value', () => {
    const cas = (from: number, to: number, at: number) => call('cas', at, at + 5, { input: [from, to], result: true });
    const calls = [...noise(20, (i) => ({ f: 'write', input: 100 + i })), write(1, 1, 2), cas(1, 2, 3), cas(1, 4, 4)];
    expect(shrunkOf('cas-register', calls)).toEqual({ core: [21, 22], maybe: [20] });
  });

  test('fifo-queue: an earlier element is overtaken', () => {
    const enqueue = (value: number, at: number) => call('enqueue', at, at + 0.5, { input: value });
    const dequeue = (value: number, at: number) => call('dequeue', at, at + 0.5, { output: value });
    const pairs = [10, 11, 12].flatMap((value, i) => [enqueue(value, 2 * i), dequeue(value, 2 * i + 1)]);
    const calls = [...pairs, enqueue(1, 20), enqueue(2, 21), enqueue(3, 22), dequeue(2, 23), dequeue(1, 24)];
    const { core, maybe } = shrunkOf('fifo-queue', calls);
    expect([...core, ...maybe].sort((a, b) => a - b)).toEqual(expect.arrayContaining([6, 9]));
    expect(core.length + maybe.length).toBeLessThanOrEqual(4);
  });

  test('set: an element goes missing among hundreds that do not', () => {
    const calls = [
      ...noise(300, (i) => ({ f: 'add', input: i })),
      call('read', 5, 6, { output: Array.from({ length: 300 }, (_, i) => i).filter((i) => i !== 250) }),
    ];
    expect(shrunkOf('set', calls)).toEqual({ core: [250, 300], maybe: [], facets: ['250'] });
  });

  test('mutex: granted twice', () => {
    const rounds = [0, 1, 2, 3].flatMap((i) => [
      call('acquire', 4 * i, 4 * i + 1),
      call('release', 4 * i + 2, 4 * i + 3),
    ]);
    const { core } = shrunkOf('mutex', [...rounds, call('acquire', 20, 21), call('acquire', 22, 23)]);
    expect(core.slice(-2)).toEqual([8, 9]);
    expect(core.length).toBeLessThanOrEqual(3);
  });

  test('kv: a list in another order than it was appended to', () => {
    const append = (value: string, at: number) => call('append', at, at + 0.5, { input: value });
    const calls = [
      ...['a', 'b', 'c', 'd'].map((value, i) => append(value, i)),
      call('read', 10, 11, { output: ['a', 'b', 'd', 'c'] }),
    ];
    const { core } = shrunkOf('kv', calls);
    expect(core).toHaveLength(2);
    expect(core).toContain(4);
  });

  test('kv: of hundreds of appends, a read that forgot one that the read before it found', () => {
    const read = (at: number, length: number, without?: number) =>
      call('read', at, at + 0.5, { output: Array.from({ length }, (_, i) => i).filter((i) => i !== without) });
    const appends = Array.from({ length: 400 }, (_, i) => call('append', i, i + 0.5, { input: i }));
    const reads = [read(100.6, 101), read(200.6, 201), read(300.6, 301, 150)];
    const { shrunk, paragraph } = explained('kv', [...appends, ...reads]);
    expect(shrunk).toMatchObject({ core: [202, 303], anchor: 202, maybe: [], before: 403, after: 2, minimal: true });
    expect(paragraph).toMatch(
      /^Lost append: the read .* has 151 in place of 150, which the read .* had already returned\.$/,
    );
  });

  test('counter, multi-register and locks', () => {
    const add = (delta: number, at: number) => call('add', at, at + 0.5, { input: delta });
    expect(shrunkOf('counter', [add(1, 0), add(2, 1), add(4, 2), read(0, 5, 6)]).core).toHaveLength(2);
    const txn = (at: number, ...steps: [string, string, number | null][]) =>
      call('txn', at, at + 0.5, { input: steps.map(([f, x, v]) => [f, x, f === 'r' ? null : v]), output: steps });
    const lost = [txn(0, ['w', 'x', 1], ['w', 'y', 1]), txn(1, ['w', 'z', 1]), txn(2, ['r', 'z', 1], ['r', 'x', null])];
    expect(shrunkOf('multi-register', lost)).toEqual({ core: [0, 2], maybe: [], facets: ['"x"'] });
    const acquire = (owner: string, at: number) => call('acquire', at, at + 0.5, { input: { owner }, result: true });
    const release = (owner: string, at: number) => call('release', at, at + 0.5, { input: { owner }, result: true });
    const grants = [
      acquire('a', 0),
      release('a', 1),
      acquire('b', 2),
      release('b', 3),
      acquire('c', 4),
      acquire('d', 5),
    ];
    expect(shrunkOf('owner-mutex', grants)).toEqual({ core: [4, 5], maybe: [] });
  });

  test('the prefix of a long history is truncated when its values recur', () => {
    const calls = [
      ...noise(300, (i) => (i % 3 === 2 ? { f: 'read', output: i % 2 } : { f: 'write', input: (i + 1 - (i % 3)) % 2 })),
    ];
    const values = calls.map(({ f, input }) => (f === 'write' ? input : undefined));
    const right = calls.map((each, i) =>
      each.f === 'read' ? { ...each, output: values.slice(0, i).findLast((value) => value !== undefined)! } : each,
    );
    const { shrunk } = explained('register', [...right, write(7, 1, 2), read(0, 3, 4)]);
    expect(shrunk).toMatchObject({ core: [298, 300, 301], anchor: 298, maybe: [], before: 302, after: 3 });
  });
});

describe('the contradiction in prose', () => {
  const prose = (model: string, calls: readonly Call[]) => explained(model, calls).paragraph;

  test('describes a replaced value with a single writer', () => {
    expect(prose('register', [write(3, 0, 1), write(5, 2, 3), read(3, 4, 5)])).toBe(
      'Stale read: read -> 3 by process 2 (index 4) found 3, which had already been replaced. ' +
        'Only write 3 by process 0 (index 0) had written it by then. ' +
        'Write 3 (index 0) returned before write 5 by process 1 (index 2) began, ' +
        'and write 5 (index 2) returned before read -> 3 (index 4) began.',
    );
  });

  test('describes a replaced value with several writers, including indeterminate ones', () => {
    const found = prose('register', [write(3, 0, 1), write(3, 2, 3), write(5, 4, 5), read(3, 6, 7)]);
    expect(found).toContain(
      'Every operation that had written 3 by then had returned before write 5 by process 2 (index 4)',
    );
    const calls = [write(0, 0, 1), write(3, 2, never), write(3, 3, never), read(3, 6, 7), read(0, 8, 9)];
    const { paragraph, states } = explained('register', calls);
    expect(paragraph).not.toContain('write 3');
    expect(states).toEqual(['3']);
  });

  test('a write that timed out explains only one of two reads', () => {
    const first = [write(3, 0, 1), write(3, 2, never), write(4, 3, 4), read(3, 5, 6)];
    const { anomaly, proof, paragraph } = explained('register', [...first, write(5, 7, 8), read(3, 9, 10)]);
    expect({ anomaly, proof }).toEqual({ anomaly: 'stale read', proof: [0, 1, 2, 3, 4, 5] });
    expect(paragraph).toContain(
      'Only write 3 (unknown) by process 1 (index 2) can explain the earlier read -> 3 by process 3 (index 5), ' +
        'since it followed write 4',
    );
  });

  test('a compare-and-set that timed out cannot restore a value without the one that it expects', () => {
    const swap = call('cas', 2, never, { input: [7, 3] });
    const { proof, paragraph } = explained('cas-register', [write(3, 0, 1), swap, write(4, 3, 4), read(3, 5, 6)]);
    expect(proof).toEqual([0, 1, 2, 3]);
    expect(paragraph).toContain(
      'cannot have restored 3: it needs 7, which the register cannot have held after write 4',
    );
  });

  test('does not name an uncertain writer of a rewritten value', () => {
    const calls = [write(0, 0, 1), write(1, 2, 3), write(0, 4, 8), read(0, 5, 6), read(1, 7, 9)];
    expect(prose('register', calls)).not.toContain('write 0');
  });

  test('describes a value that was never written, or written only later', () => {
    expect(prose('register', [write(3, 0, 1), read(7, 4, 5)])).toBe(
      'Unwritten value: read -> 7 by process 1 (index 2) found 7, but nothing had written it by then.',
    );
    expect(prose('register', [read(7, 0, 1), write(7, 2, 3)])).toMatch(/ Write 7 .* began only later\.$/);
  });

  test('describes a write that was reported as failed but was read', () => {
    const failed: Call = { f: 'write', input: 5, outcome: 'failed', invokedAt: 2, returnedAt: 3 };
    const { why, paragraph, misreported, involved } = explained('register', [write(1, 0, 1), failed, read(5, 4, 5)]);
    expect(why).toBe(
      'no order explains read -> 5 by process 2 (index 4): unwritten value; nothing had written 5 by then; ' +
        'alternatively, write 5 by process 1 (index 2) was reported as failed but took effect',
    );
    expect(paragraph).toContain(
      'Alternatively, write 5 by process 1 (index 2) was reported as failed but took effect.',
    );
    expect({ misreported, involved }).toEqual({ misreported: [1], involved: [1, 2] });
  });

  test('describes an exchange that was reported as failed and depends on an earlier write', () => {
    const failed: Call = { f: 'cas', input: [1, 2], outcome: 'failed', invokedAt: 2, returnedAt: 3 };
    const { misreported } = explained('cas-register', [write(1, 0, 1), failed, read(2, 4, 5)]);
    expect(misreported).toEqual([1]);
  });

  test('describes a stale read of the initial value', () => {
    expect(prose('register', [write(3, 0, 1), read(null, 4, 5)])).toContain('It is the initial value');
  });

  test('lists the possible states', () => {
    expect(prose('counter', [call('add', 0, 1, { input: 2 }), read(0, 4, 5)])).toBe(
      'Add 2 by process 0 (index 0) began first. Read -> 0 by process 1 (index 2) began after it had returned. ' +
        'No order of these allows read -> 0 (index 2): it read 0 while the counter was 2.',
    );
  });

  test('includes times if the history has them', () => {
    const [key] = checkLinearizability(models.get('register')!, record([write(3, 0, 1), read(7, 4, 5)])).perKey;
    expect(key).toMatchObject({
      explanation: { paragraph: expect.stringContaining('(index 2, from 2 ms to 3 ms)') },
    });
  });
});

test('limits the number of keys explained in full', () => {
  const calls = Array.from({ length: 25 }, (_, i) => ({ ...read(7, i, i + 0.5), key: i }));
  const { perKey } = checkLinearizability(models.get('register')!, record(calls));
  const shrunk = perKey.filter((key) => key.kind === 'violation' && key.explanation.shrunk !== undefined);
  expect(shrunk).toHaveLength(20);
});

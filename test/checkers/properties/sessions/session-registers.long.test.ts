import { describe, expect, test } from 'vitest';
import type { Value } from '../../../../checkers/history/operation.ts';
import { causal } from '../../../../checkers/properties/sessions/causal.ts';
import { causalReverse } from '../../../../checkers/properties/sessions/causal-reverse.ts';
import {
  monotonicReads,
  monotonicWrites,
  readYourWrites,
  writesFollowReads,
} from '../../../../checkers/properties/sessions/session-guarantees.ts';
import type { Short } from '../../history/events.ts';
import type { Random } from '../../linearizability/random.ts';
import { sweep } from '../../sweep.ts';
import { checkShorts } from '../check-helpers.ts';
import { forSeeds } from '../simulated/simulator.ts';

const checkers = {
  'read-your-writes': readYourWrites,
  'monotonic-reads': monotonicReads,
  'monotonic-writes': monotonicWrites,
  'writes-follow-reads': writesFollowReads,
  causal,
};
type Name = keyof typeof checkers;
const names = Object.keys(checkers) as Name[];

interface Call {
  readonly process: number;
  readonly f: string;
  readonly key: string;
  readonly value: Value;
  readonly type: 'ok' | 'info' | 'fail';
}

/** `0 write x 1, 1 read x null`: one call after the other. */
const calls = (text: string): Call[] =>
  text.split(', ').map((words) => {
    const [process, f, key, value, type = 'ok'] = words.split(' ') as [string, string, string, string, Call['type']?];
    return { process: Number(process), f, key, value: JSON.parse(value), type };
  });

const plain = (all: readonly Call[]): Short[] =>
  all.flatMap(({ process, f, key, value, type }): Short[] => [
    [process, 'invoke', f, f === 'read' ? { key } : { key, value }],
    [process, type, f, { key, value }],
  ]);

/** Successive acknowledged calls of a process become one transaction. */
function transactions(all: readonly Call[], f: (first: Call) => string = () => 'txn'): Short[] {
  const groups: Call[][] = [];
  for (const call of all) {
    const last = groups.at(-1)?.[0];
    if (last?.process === call.process && last.type === 'ok' && call.type === 'ok') groups.at(-1)!.push(call);
    else groups.push([call]);
  }
  return groups.flatMap((group): Short[] => {
    const steps = (isAnswer: boolean) =>
      group.map((call) =>
        call.f === 'read' ? ['r', call.key, isAnswer ? call.value : null] : ['w', call.key, call.value],
      );
    const { process, type } = group[0]!;
    return [
      [process, 'invoke', f(group[0]!), { value: steps(false) }],
      [process, type, f(group[0]!), { value: steps(type === 'ok') }],
    ];
  });
}

const violated = (shorts: Short[]): Name[] =>
  names.filter((name) => checkShorts(checkers[name](), shorts).verdict.kind === 'violation');

test.each<[string, Name[]]>([
  ['0 write x 1, 0 read x null', ['read-your-writes', 'causal']],
  ['0 write x 1, 0 write x 2, 0 read x 1', ['read-your-writes', 'causal']],
  ['0 write x 1, 1 read x 1, 1 read x null', ['monotonic-reads', 'causal']],
  ['0 write x 1, 1 write x 2, 2 read x 1, 2 read x 2, 2 read x 1', ['monotonic-reads', 'causal']],
  ['0 write x 1, 0 write y 2, 1 read y 2, 1 read x null', ['monotonic-writes', 'causal']],
  ['0 write x 1, 0 write x 2, 1 read x 2, 1 read x 1', ['monotonic-reads', 'monotonic-writes', 'causal']],
  ['0 write x 1, 1 read x 1, 1 write y 2, 2 read y 2, 2 read x null', ['writes-follow-reads', 'causal']],
  ['0 write x 1, 0 write y 2, 1 read y 2, 1 write z 3, 2 read z 3, 2 read x null', ['causal']],
  ['0 write x 1, 1 read x 7', ['causal']],
  ['0 write x 1 fail, 1 read x 1', ['causal']],
  // Real time does not order writes, and clients may disagree on concurrent ones.
  ['0 write x 1, 1 write x 2, 1 read x 1', []],
  ['0 write x 1, 1 write x 2, 0 read x 2, 1 read x 1', []],
  ['0 write x 1 fail, 0 read x null, 0 write x 1, 0 read x 1', []],
  ['0 write x [1], 0 write x [2], 0 read x [2]', []],
])('%s violates %j', (text, expected) => {
  expect(violated(plain(calls(text)))).toEqual(expected);
  expect(violated(transactions(calls(text)))).toEqual(expected);
  expect(violated(transactions(calls(text), ({ f }) => f))).toEqual(expected);
});

test('a violation names why the read had to see the write, and why that write is newer', () => {
  expect(
    checkShorts(monotonicReads(), plain(calls('0 write x 1, 0 write x 2, 1 read x 2, 1 read x 1'))).verdict,
  ).toEqual({
    kind: 'violation',
    why:
      'process 0 wrote 2 to "x", then process 1 read "x" as 2, then process 1 read "x" as 1, which is older than 2: ' +
      'process 0 wrote 1 to "x", then process 0 wrote 2 to "x"',
    operations: [0, 2, 4, 6],
  });
});

test('transactions that read each other are not causal', () => {
  const steps = (read: string, write: string, value: Value) => ({
    value: [
      ['r', read, value],
      ['w', write, 1],
    ],
  });
  const shorts: Short[] = [
    [0, 'invoke', 'txn', steps('x', 'y', null)],
    [1, 'invoke', 'txn', steps('y', 'x', null)],
    [0, 'ok', 'txn', steps('x', 'y', 1)],
    [1, 'ok', 'txn', steps('y', 'x', 1)],
  ];
  expect(violated(shorts)).toEqual(['causal']);
});

test('the initial value can be specified', () => {
  const shorts = plain(calls('0 write x 1, 0 read x 1, 1 read x 0'));
  expect(checkShorts(causal(), shorts).verdict).toMatchObject({ why: expect.stringContaining('--initial') });
  expect(checkShorts(readYourWrites(), shorts).verdict.kind).toBe('undecided');
  expect(checkShorts(causal({ initial: 0 }), shorts).verdict.kind).toBe('pass');
  const stale = plain(calls('0 write x 1, 0 read x 0'));
  expect(checkShorts(readYourWrites({ initial: 0 }), stale).verdict.kind).toBe('violation');
});

describe('a part that cannot be checked', () => {
  test.each([
    ['1 write y 5, 2 write y 5', 'violation'],
    ['1 write y null', 'violation'],
    ['1 cas y [1,2]', 'violation'],
    ['1 cas x [1,2] fail', 'violation'],
    ['1 delete x null', 'undecided'],
  ])('%s', (odd, kind) => {
    for (const checker of [readYourWrites(), causal()]) {
      expect(checkShorts(checker, plain(calls(`0 write x 1, ${odd}, 0 read x null`))).verdict.kind).toBe(kind);
      expect(checkShorts(checker, plain(calls(`0 write x 1, ${odd}, 0 read x 1`))).verdict.kind).toBe('undecided');
    }
  });

  test('a data type that the property does not apply to is named', () => {
    const register = plain(calls('0 write x 1, 0 read x 1'));
    const set = plain(calls('0 add x 1, 0 read x [1]'));
    expect([checkShorts(causalReverse(), register).verdict, checkShorts(causal(), set).verdict]).toEqual([
      { kind: 'undecided', why: 'causal-reverse expects sets or lists, found registers' },
      { kind: 'undecided', why: 'causal expects registers, found sets or lists' },
    ]);
  });
});

/** Up to five writes, and reads that return any earlier one of their key. */
function randomCalls(random: Random): Call[] {
  const all: Call[] = [];
  const processes = [0, 1, 2].slice(0, 2 + random.below(2));
  const keys = ['x', 'y'].slice(0, 1 + random.below(2));
  for (let count = 4 + random.below(12); all.length < count; ) {
    const client = random.below(processes.length);
    const key = random.pick(keys);
    const process = processes[client]!;
    const writes = all.filter(({ f }) => f === 'write');
    if (writes.length < 5 && random.chance(0.4)) {
      const type = random.pick(['ok', 'ok', 'ok', 'ok', 'info', 'fail'] as const);
      all.push({ process, f: 'write', key, value: writes.length + 1, type });
      if (type === 'info') processes[client]! += 3;
      continue;
    }
    const values = writes.filter((write) => write.key === key && write.type !== 'fail').map(({ value }) => value);
    const value = random.chance(0.5) ? (values.at(-1) ?? null) : random.pick([null, ...values, ...values]);
    all.push({ process, f: 'read', key, value, type: 'ok' });
  }
  return all;
}

function* permutations<Item>(items: readonly Item[]): Generator<Item[]> {
  if (items.length === 0) yield [];
  for (const [at, item] of items.entries())
    for (const rest of permutations(items.toSpliced(at, 1))) yield [item, ...rest];
}

/**
 * The definition in docs/reference/session-guarantees.md, by search: each session needs an order of all writes that extends causal order, in
 * which each of its reads returns the last of the writes that it must see, or a later one.
 */
function bruteForce(all: readonly Call[], name: Name): 'pass' | 'undecided' | 'violation' {
  const writes = all.filter(({ f, type }) => f === 'write' && type !== 'fail');
  const reads = all.filter(({ f }) => f === 'read');
  const sourceOf = (call: Call) => writes.filter(({ value }) => call.f === 'read' && value === call.value);
  const earlier = (call: Call) =>
    all.slice(0, all.indexOf(call)).filter(({ process, type }) => process === call.process && type === 'ok');
  const closure = (call: Call, direct: (of: Call) => Call[]): Set<Call> => {
    const found = new Set(direct(call));
    for (const each of found) for (const other of direct(each)) found.add(other);
    return found;
  };
  const past = new Map(all.map((call) => [call, closure(call, (of) => [...earlier(of), ...sourceOf(of)])]));
  const written = (call: Call) => earlier(call).filter(({ f }) => f === 'write');
  const observed = (call: Call) => earlier(call).flatMap(sourceOf);
  const prerequisites = (write: Call) => [...closure(write, name === 'monotonic-writes' ? written : observed)];
  const mustSee = (read: Call): Call[] => {
    if (name === 'read-your-writes') return written(read);
    if (name === 'monotonic-reads') return observed(read);
    if (name === 'causal') return writes.filter((write) => past.get(read)!.has(write));
    const ahead = observed(read).filter((write) => prerequisites(write).includes(sourceOf(read)[0]!));
    return [...observed(read).flatMap(prerequisites), ...ahead];
  };
  const required = new Map(reads.map((read) => [read, mustSee(read).filter(({ key }) => key === read.key)]));
  const orders = [...permutations(writes)].filter((order) =>
    order.every((write, at) => order.slice(at).every((later) => !past.get(write)!.has(later))),
  );
  const isExplained = (process: number, order: readonly Call[]): boolean =>
    reads.every(
      (read) =>
        read.process !== process ||
        required.get(read)!.every((write) => order.indexOf(write) <= order.indexOf(sourceOf(read)[0]!)),
    );
  if (!reads.every(({ process }) => orders.some((order) => isExplained(process, order)))) return 'violation';
  return reads.some((read) => required.get(read)!.length > 0) ? 'pass' : 'undecided';
}

test.each(names)('%s agrees with a search over all orders of the writes', { timeout: 3_600_000 }, (name) => {
  const runs = sweep(500);
  const counts = { pass: 0, undecided: 0, violation: 0 };
  forSeeds(runs, (random) => {
    const all = randomCalls(random);
    const expected = bruteForce(all, name);
    counts[expected]++;
    for (const shorts of [plain(all), transactions(all)])
      expect(checkShorts(checkers[name](), shorts).verdict.kind, JSON.stringify(all)).toBe(expected);
  });
  if (process.env.FAULTLINE_SWEEP) console.log(name, counts);
  expect(Math.min(counts.pass, counts.violation)).toBeGreaterThan(runs / 30);
});

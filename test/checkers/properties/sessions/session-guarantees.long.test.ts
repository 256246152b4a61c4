import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Value } from '../../../../checkers/history/operation.ts';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import { causalReverse } from '../../../../checkers/properties/sessions/causal-reverse.ts';
import {
  monotonicReads,
  monotonicWrites,
  readYourWrites,
  writesFollowReads,
} from '../../../../checkers/properties/sessions/session-guarantees.ts';
import { forbids, type Isolation } from '../../../../checkers/transactions/isolation.ts';
import { checkTransactions } from '../../../../checkers/transactions/transactions.ts';
import { eventsOf, type Short } from '../../history/events.ts';
import { sweep } from '../../sweep.ts';
import { databases, eventsOf as eventsOfTransactions, run } from '../../transactions/databases.ts';
import { checkEvents, checkShorts, unlimited } from '../check-helpers.ts';
import { bayou, guarantees, type Move } from './bayou.ts';

const checkers = {
  'read-your-writes': readYourWrites(),
  'monotonic-reads': monotonicReads(),
  'monotonic-writes': monotonicWrites(),
  'writes-follow-reads': writesFollowReads(),
  'causal-reverse': causalReverse(),
} as const;
type Name = keyof typeof checkers;
const names = Object.keys(checkers) as Name[];

const add = (process: number, value: number, node = 'n1'): Short[] => [
  [process, 'invoke', 'add', { key: 's', value }],
  [process, 'ok', 'add', { key: 's', value, node }],
];
const read = (process: number, value: readonly number[], node = 'n1'): Short[] => [
  [process, 'invoke', 'read', { key: 's' }],
  [process, 'ok', 'read', { key: 's', value, node }],
];

test('sets that hold the same elements, added in another order, are not mixed up', () => {
  const inSet = (key: string, shorts: Short[]): Short[] =>
    shorts.map(([process, type, f, fields]) => [process, type, f, { ...(fields as object), key }] as Short);
  const history = [
    ...inSet('a', [...add(0, 1), ...add(0, 2), ...add(0, 3)]),
    ...inSet('b', [...add(0, 3), ...add(0, 1), ...add(0, 2)]),
    ...inSet('a', read(1, [1, 2, 3])),
    ...inSet('b', read(1, [3, 1, 2])),
  ];
  for (const name of ['monotonic-writes', 'causal-reverse'] as const)
    expect(checkShorts(checkers[name], history).verdict.kind, name).toBe('pass');
});

describe('a violation is described with its processes, nodes and delays', () => {
  test.each<[Name, Short[], string, number[]]>([
    [
      'read-your-writes',
      [...add(0, 5), ...read(1, [5]), ...read(0, [], 'n2')],
      'process 0 added 5 to "s" on n1, and 3 ms later process 0 read "s" on n2 without 5',
      [0, 4],
    ],
    [
      'monotonic-reads',
      [...add(1, 5), ...read(0, [5]), ...read(1, [5]), ...read(0, [], 'n2')],
      'process 0 read "s" on n1 with 5, and 3 ms later process 0 read "s" on n2 without 5',
      [2, 6],
    ],
    [
      'monotonic-writes',
      [...add(0, 5), ...add(0, 6, 'n2'), ...read(1, [6], 'n2')],
      'process 0 added 5 to "s" on n1, 1 ms later process 0 added 6 to "s" on n2, and 1 ms later process 1 read "s" on n2 with 6 and without 5',
      [0, 2, 4],
    ],
    [
      'writes-follow-reads',
      [...add(2, 5), ...read(0, [5]), ...add(0, 6, 'n2'), ...read(1, [6], 'n2')],
      'process 0 read "s" on n1 with 5, 1 ms later process 0 added 6 to "s" on n2, and 1 ms later process 1 read "s" on n2 with 6 and without 5',
      [2, 4, 6],
    ],
    [
      'causal-reverse',
      [...add(2, 5), ...add(0, 6, 'n2'), ...read(1, [6], 'n2')],
      'process 2 added 5 to "s" on n1, 1 ms later process 0 added 6 to "s" on n2, and 1 ms later process 1 read "s" on n2 with 6 and without 5',
      [0, 2, 4],
    ],
  ])('%s', (name, shorts, why, operations) => {
    expect(checkShorts(checkers[name], shorts).verdict).toEqual({ kind: 'violation', why, operations });
  });
});

describe('an uncheckable history is undecided, with the reason', () => {
  test.each<[string, Short[], string]>([
    [
      'a guarantee that no read tested',
      [...add(0, 5), ...read(1, [5])],
      'no read could have violated read-your-writes',
    ],
    [
      'a set read that does not return a list',
      [...add(0, 5), ...read(0, [5]), [0, 'invoke', 'read', { key: 's' }], [0, 'ok', 'read', { key: 's', value: 5 }]],
      'expected a read to return a list, found 5 at index 4',
    ],
    [
      'an element that may come from two writes',
      [...add(0, 5), ...add(1, 5), ...read(0, [5])],
      '5 was written to "s" twice, at index 0 and 2; written values must be unique for each key',
    ],
  ])('%s', (_, shorts, why) => {
    expect(checkShorts(readYourWrites(), shorts).verdict).toEqual({ kind: 'undecided', why });
  });
});

/** One call, as the definitions see it: it adds an element to one collection, or reads several in sequence. */
interface Call {
  readonly process: number;
  readonly keys: readonly string[];
  readonly added: number | undefined;
  readonly responses: readonly (readonly number[])[];
  outcome: 'ok' | 'fail' | 'info';
  readonly began: number;
  ended: number;
}

const elements = Array.from({ length: 12 }, (_, element) => element);
const response = fc.oneof(
  fc.subarray(elements),
  fc.subarray(elements, { maxLength: 1 }).map((missing) => elements.filter((each) => !missing.includes(each))),
);

/** Processes take turns: an idle one invokes a call, and a busy one completes it. Responses are random. */
const callsOver = (keys: fc.Arbitrary<readonly string[]>) => {
  const turn = fc.record({
    process: fc.nat(2),
    keys,
    isAdd: fc.boolean(),
    answers: fc.tuple(response, response, response),
    outcome: fc.constantFrom('ok' as const, 'ok' as const, 'ok' as const, 'fail' as const, 'info' as const),
  });
  return fc.array(turn, { minLength: 12, maxLength: 24 }).map((turns) => {
    const all: Call[] = [];
    const open = new Map<number, Call>();
    const numbers = [0, 1, 2];
    let written = 0;
    for (const [at, { process, keys, isAdd, answers: responses, outcome }] of turns.entries()) {
      const call = open.get(process);
      if (call === undefined) {
        const begun: Call = {
          process: numbers[process]!,
          keys: isAdd ? keys.slice(0, 1) : keys,
          added: isAdd ? written++ : undefined,
          responses: responses.slice(0, keys.length),
          outcome: 'info',
          began: at,
          ended: Infinity,
        };
        open.set(process, begun);
        all.push(begun);
        continue;
      }
      call.outcome = outcome;
      if (outcome === 'info') numbers[process]! += 3;
      else call.ended = at;
      open.delete(process);
    }
    return all;
  });
};
const calls = callsOver(fc.constantFrom(['a'], ['a'], ['a'], ['b']));
const transactions = callsOver(fc.constantFrom(['a'], ['b'], ['a', 'b'], ['b', 'a'], ['c', 'a'], ['b', 'c']));

/** A literal implementation of the definitions: the writes that must be visible, given those observed. */
function before(all: readonly Call[], name: Name, found: readonly Call[]): Call[] {
  const writes = all.filter(({ added }) => added !== undefined);
  const inSession = (a: Call, b: Call) => a.process === b.process && a.began < b.began;
  const comesBefore = (write: Call, later: Call): boolean => {
    if (name === 'monotonic-writes') return write.outcome === 'ok' && inSession(write, later);
    if (name === 'causal-reverse') return write.outcome === 'ok' && write.ended < later.began;
    return all.some((read) => inSession(read, later) && finds(read, write));
  };
  const must = new Set(writes.filter((write) => found.some((later) => comesBefore(write, later))));
  if (name !== 'writes-follow-reads') return [...must];
  for (let size = 0; size < must.size; ) {
    size = must.size;
    for (const write of writes) if ([...must].some((later) => comesBefore(write, later))) must.add(write);
  }
  return [...must];
}

/** Only the first `count` collections of the read are considered. */
const finds = (read: Call, write: Call, count = 3): boolean =>
  read.added === undefined &&
  read.outcome === 'ok' &&
  read.keys.slice(0, count).some((key, at) => key === write.keys[0] && read.responses[at]!.includes(write.added!));

/** The verdict according to the definitions. */
function expected(all: readonly Call[], name: Name): 'pass' | 'undecided' | 'violation' {
  const writes = all.filter(({ added }) => added !== undefined);
  const reads = all.filter(({ added, outcome }) => added === undefined && outcome === 'ok');
  let isTested = false;
  let isBroken = false;
  let isOpen = false;
  for (const read of reads) {
    const earlier = reads.filter(({ process, began }) => process === read.process && began < read.began);
    const foundEarlier = writes.filter((write) => earlier.some((other) => finds(other, write)));
    const own = writes.filter(
      ({ process, began, outcome }) => process === read.process && began < read.began && outcome === 'ok',
    );
    const found = (count: number) => writes.filter((write) => finds(read, write, count));
    for (const [at, key] of read.keys.entries()) {
      const isMissed = (write: Call) => write.keys[0] === key && !read.responses[at]!.includes(write.added!);
      const certain =
        name === 'read-your-writes'
          ? own
          : name === 'monotonic-reads'
            ? foundEarlier
            : before(all, name, found(name === 'causal-reverse' ? 3 : at + 1));
      isTested ||= certain.some(({ keys }) => keys[0] === key);
      isBroken ||= certain.some(isMissed);
      if (name !== 'monotonic-writes' && name !== 'writes-follow-reads') continue;
      isOpen ||= before(all, name, found(3)).some(isMissed);
      isOpen ||= !foundEarlier.some(isMissed) && before(all, name, foundEarlier).some(isMissed);
    }
  }
  if (isBroken) return 'violation';
  return isTested && !isOpen ? 'pass' : 'undecided';
}

const asSets = ({ keys, added, responses }: Call) => ({
  asked: { f: added === undefined ? 'read' : 'add', key: keys[0]!, ...(added === undefined ? {} : { value: added }) },
  answered: { value: added ?? responses[0]! },
});
const asLists = ({ keys, added, responses }: Call) => ({
  asked: { f: 'txn', value: keys.map((key) => (added === undefined ? ['r', key, null] : ['append', key, added])) },
  answered: {
    value: keys.map((key, at) => (added === undefined ? ['r', key, responses[at]!] : ['append', key, added])),
  },
});

/** Each collection numbers its own elements from a different start, so that values overlap across collections. */
const asSharedLists = (all: readonly Call[]): typeof asLists => {
  const own = (key: string) => all.filter(({ added, keys }) => added !== undefined && keys[0] === key);
  const written = new Map(['a', 'b', 'c'].map((key) => [key, own(key).map(({ added }) => added!)]));
  const nameIn = (key: string, element: number): number => {
    const others = written.get(key)!;
    const at = others.indexOf(element);
    return at === -1 ? 100 + element : (at + key.charCodeAt(0)) % others.length;
  };
  return (call) =>
    asLists({
      ...call,
      added: call.added === undefined ? undefined : nameIn(call.keys[0]!, call.added),
      responses: call.keys.map((key, at) => call.responses[at]!.map((element) => nameIn(key, element))),
    });
};

const historyIn = (all: readonly Call[], write: typeof asSets | typeof asLists) =>
  all
    .flatMap((call) => {
      const { asked, answered } = write(call);
      const begun = { at: call.began, event: { process: call.process, type: 'invoke' as const, ...asked } };
      if (call.ended === Infinity) return [begun];
      const seen = call.outcome === 'ok' ? answered : {};
      return [begun, { at: call.ended, event: { process: call.process, type: call.outcome, ...asked, ...seen } }];
    })
    .sort((a, b) => a.at - b.at)
    .map(({ event }, index) => ({ index, time: index * 1e6, ...event }));

test.each(names)('%s agrees with its definition, of sets and of lists, one or several at a time', (name) => {
  const count = { pass: 0, undecided: 0, violation: 0 };
  const agree = (all: readonly Call[], notations: readonly (typeof asSets | typeof asLists)[]) => {
    const kind = expected(all, name);
    count[kind]++;
    for (const write of notations) {
      expect(checkEvents(checkers[name], historyIn(all, write)).verdict.kind).toBe(kind);
    }
  };
  const options = { seed: 7, numRuns: sweep(400) };
  fc.assert(
    fc.property(calls, (all) => agree(all, [asSets, asLists])),
    options,
  );
  fc.assert(
    fc.property(transactions, (all) => agree(all, [asLists, asSharedLists(all)])),
    options,
  );
  for (const times of Object.values(count)) expect(times, JSON.stringify(count)).toBeGreaterThan(50);
});

test('terminates on cyclic reads of writes that were invoked later', () => {
  const call = (process: number, key: string, did: number | readonly number[], began: number, ended: number): Call => ({
    process,
    keys: [key],
    added: typeof did === 'number' ? did : undefined,
    responses: [typeof did === 'number' ? [] : did],
    outcome: ended === Infinity ? 'info' : 'ok',
    began,
    ended,
  });
  const all = [
    call(0, 'a', elements, 0, 10),
    call(2, 'a', [4], 1, 2),
    call(1, 'a', 0, 3, 4),
    call(1, 'a', [0, 1, 2, 3, 4, 6], 5, 7),
    call(2, 'a', 1, 6, 9),
    call(1, 'a', [], 8, 14),
    call(0, 'b', 2, 11, 12),
    call(0, 'a', 3, 13, 16),
    call(1, 'a', 4, 15, Infinity),
    call(0, 'a', 5, 17, 18),
  ];
  const { kind } = checkEvents(writesFollowReads(), historyIn(all, asLists)).verdict;
  expect(kind).toBe(expected(all, 'writes-follow-reads'));
});

const moves: fc.Arbitrary<Move[]> = fc.array(
  fc.record({
    kind: fc.constantFrom('add', 'add', 'read', 'read', 'sync'),
    client: fc.nat(2),
    server: fc.nat(2),
    other: fc.nat(2),
    isLost: fc.integer({ min: 0, max: 15 }).map((dice) => dice === 0),
  }),
  { minLength: 10, maxLength: 40 },
);

/** Every choice of guarantees. */
const subsets = Array.from({ length: 2 ** guarantees.length }, (_, bits) =>
  guarantees.filter((_, at) => (bits & (1 << at)) !== 0),
);

test.each(subsets.map((promised) => ({ promised })))(
  'clients that enforce $promised never violate those guarantees',
  ({ promised }) => {
    const broken = new Set<Name>();
    fc.assert(
      fc.property(moves, (made) => {
        const history = historyOf(eventsOf(bayou(made, promised)));
        for (const name of names)
          if (checkers[name].check(history, unlimited).verdict.kind === 'violation') broken.add(name);
      }),
      { seed: 5, numRuns: sweep(200) },
    );
    expect([...broken].sort()).toEqual(names.filter((name) => !(promised as Name[]).includes(name)).sort());
  },
);

const programs = fc.array(
  fc.record({
    steps: fc.array(fc.record({ isWrite: fc.boolean(), key: fc.constantFrom('x', 'y') }), {
      minLength: 1,
      maxLength: 4,
    }),
    fate: fc.constantFrom('ok', 'ok', 'ok', 'ok', 'abort', 'lost-answer'),
  }),
  { minLength: 2, maxLength: 8 },
);

/** The guarantees that each of `databases` violates. */
const brokenBy: Readonly<Record<string, readonly Name[]>> = {
  serial: [],
  lagging: ['monotonic-reads', 'read-your-writes'],
  snapshot: [],
  committed: [],
  /** An abort rolls back writes that others have read. */
  uncommitted: ['monotonic-reads', 'writes-follow-reads'],
};

/** The databases whose transactions read from a snapshot. */
const isSnapshot = ['serial', 'lagging', 'snapshot'];

test.each(Object.keys(databases))('a database that is %s violates only what its isolation level allows', (database) => {
  const broken = new Set<Name>();
  fc.assert(
    fc.property(programs, fc.array(fc.nat(2), { maxLength: 40 }), (wanted, turns) => {
      const history = historyOf(eventsOfTransactions(run(database, wanted, turns, true)));
      const { anomalies } = checkTransactions('list-append', history);
      const has = (isolation: Isolation) => !anomalies.some(({ anomaly }) => forbids(isolation, anomaly));
      for (const name of names) {
        if (checkers[name].check(history, unlimited).verdict.kind !== 'violation') continue;
        broken.add(name);
        // The checkers must agree: a history that violates a guarantee also violates the isolation level that implies
        // it.
        expect(has(name === 'causal-reverse' ? 'strong-snapshot-isolation' : 'strong-session-snapshot-isolation')).toBe(
          false,
        );
      }
    }),
    { seed: 5, numRuns: sweep(600) },
  );
  // Rarely, a transaction without a snapshot reads one list before a write and another after a later one.
  if (!isSnapshot.includes(database)) broken.delete('causal-reverse');
  expect([...broken].sort()).toEqual(brokenBy[database]);
});

describe('a part that cannot be checked', () => {
  const call = (f: string, fields: object): Short[] => [
    [8, 'invoke', f, fields],
    [8, 'ok', f, fields],
  ];
  const kindOf = (name: Name, shorts: Short[]) => checkShorts(checkers[name], shorts).verdict.kind;
  const histories = (between: Short[], last: number[]): Short[] => [
    ...[...add(0, 1), ...read(0, [1]), ...add(0, 2)],
    ...between,
    ...read(0, last),
  ];

  test.each<[string, Short[]]>([
    [
      'an element twice on another key',
      [...call('add', { key: 't', value: 1 }), ...call('add', { key: 't', value: 1 })],
    ],
    ['an add without a value on another key', call('add', { key: 't' })],
    ['a malformed read of the same key', call('read', { key: 's', value: 'busy' })],
    ['a malformed transaction on another key', call('txn', { key: 't', value: 7 })],
    ['a register on another key', [...call('write', { key: 't', value: 1 }), ...call('read', { key: 't', value: 1 })]],
  ])('%s hides no violation, and prevents a pass', (_, odd) => {
    for (const name of names) {
      expect(kindOf(name, histories(odd, [2])), name).toBe('violation');
      expect(kindOf(name, histories([], [1, 2])), name).toBe('pass');
      expect(kindOf(name, histories(odd, [1, 2])), name).toBe('undecided');
    }
  });

  test('an unknown operation may have removed the element', () => {
    for (const name of names) expect(kindOf(name, histories(call('remove', { key: 's' }), [2]))).toBe('undecided');
  });

  test('an unknown operation cannot remove what is added or read after it', () => {
    const init = call('init', {});
    expect(kindOf('read-your-writes', [...init, ...add(0, 1), ...read(0, [])])).toBe('violation');
    const again = [...add(1, 1), ...read(0, [1]), ...init, ...read(0, [1]), ...read(0, [])];
    expect(checkShorts(monotonicReads(), again).verdict).toMatchObject({ kind: 'violation', operations: [6, 8] });
  });
});

describe('monotonic-writes and the order of a list', () => {
  const plain = (f: string, second: number, list: number[]): Short[] => [
    [0, 'invoke', f, { value: 1 }],
    [0, 'ok', f, { value: 1 }],
    [0, 'invoke', f, { value: 2 }],
    [0, 'ok', f, { value: 2 }],
    [second, 'invoke', f, { value: 3 }],
    [second, 'ok', f, { value: 3 }],
    [2, 'invoke', 'read', {}],
    [2, 'ok', 'read', { value: list }],
  ];

  test.each<[string, Short[], string]>([
    ['appends of one client in the wrong order', plain('append', 0, [1, 3, 2]), 'violation'],
    ['appends of two clients in either order', plain('append', 1, [3, 1, 2]), 'pass'],
    ['an append that is applied again', plain('append', 0, [1, 2, 1, 3]), 'pass'],
    ['a set, which has no order', plain('add', 0, [3, 2, 1]), 'pass'],
  ])('%s', (_, shorts, kind) => {
    expect(checkShorts(monotonicWrites(), shorts).verdict.kind).toBe(kind);
  });
});

describe('anomalies across collections', () => {
  const txn = (process: number, asked: Value, response: Value = asked): Short[] => [
    [process, 'invoke', 'txn', { value: asked }],
    [process, 'ok', 'txn', { value: response }],
  ];
  const appends = (process: number, key: string, value: number) => txn(process, [['append', key, value]]);
  const finds = (process: number, found: Record<string, number[]>) =>
    txn(
      process,
      Object.keys(found).map((key) => ['r', key, null]),
      Object.entries(found).map(([key, list]) => ['r', key, list]),
    );
  const thread = [...appends(0, 'question', 1), ...finds(1, { question: [1] }), ...appends(1, 'answer', 2)];

  test('appends of one client in the wrong order', () => {
    const history = [...appends(0, 'x', 1), ...appends(0, 'x', 2), ...finds(1, { x: [2, 1] })];
    expect(checkShorts(monotonicWrites(), history).verdict).toEqual({
      kind: 'violation',
      why: 'process 0 appended 1 and then 2 to "x", but process 1 read 2 before 1',
      operations: [0, 2, 4],
    });
  });

  test('an unknown step hides a violation only on its own key', () => {
    const around = (key: string) => [...appends(0, 'x', 1), ...txn(1, [['pop', key, 1]]), ...finds(0, { x: [] })];
    expect(checkShorts(readYourWrites(), around('y')).verdict.kind).toBe('violation');
    expect(checkShorts(readYourWrites(), around('x')).verdict.kind).toBe('undecided');
  });

  test('a reply without the message that it answers', () => {
    const history = [...thread, ...finds(2, { answer: [2], question: [] })];
    expect(checkShorts(writesFollowReads(), history).verdict).toEqual({
      kind: 'violation',
      why: 'process 1 read "question" with 1, 1 ms later process 1 added 2 to "answer", and 1 ms later process 2 read "answer" with 2 and "question" without 1',
      operations: [2, 4, 6],
    });
    expect(checkShorts(causalReverse(), history).verdict.kind).toBe('violation');
  });

  test('a reply to a reply, when the intermediate one is not read', () => {
    const further = [...thread, ...finds(3, { answer: [2] }), ...appends(3, 'thanks', 3)];
    const history = [...further, ...finds(2, { thanks: [3], question: [] })];
    expect(checkShorts(writesFollowReads(), history).verdict).toMatchObject({ operations: [2, 4, 6, 8, 10] });
  });

  test('the original is read first: it may have arrived meanwhile, unless transactions are atomic', () => {
    const history = [...thread, ...finds(2, { question: [], answer: [2] })];
    expect(checkShorts(writesFollowReads(), history).verdict).toMatchObject({
      kind: 'undecided',
      why: expect.stringContaining('only if the reads of a transaction are atomic'),
    });
    expect(checkShorts(causalReverse(), history).verdict.kind).toBe('violation');
  });

  test('in separate reads: either the reader fell behind, or the order is violated', () => {
    const history = [...thread, ...finds(2, { answer: [2] }), ...finds(2, { question: [] })];
    expect(checkShorts(writesFollowReads(), history).verdict).toEqual({
      kind: 'undecided',
      why: 'process 1 read "question" with 1, 1 ms later process 1 added 2 to "answer", 1 ms later process 2 read "answer" with 2, and 1 ms later process 2 read "question" without 1: either monotonic-reads or writes-follow-reads is violated, but the history does not show which',
    });
  });
});

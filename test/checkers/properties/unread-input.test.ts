/** What the checkers of counters, locks, queues, sessions and transactions do with input that they cannot rely on. */
import { expect, test } from 'vitest';
import type { HistoryEvent, Value } from '../../../checkers/history/operation.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import {
  bank,
  type Checker,
  causal,
  causalReverse,
  checkTransactions,
  counterBounds,
  definiteHoldOverlap,
  fencing,
  isolated,
  lostUpdates,
  monotonicReads,
  notesOf,
  pnCounter,
  queue,
  queueOrder,
  readYourWrites,
  tokenOrder,
  totalQueue,
  uniqueIds,
} from '../../../checkers/index.ts';
import { checkEvents } from './check-helpers.ts';

/** `out` is the value of the completion: by default the argument, and `none` for no value. */
type Call = Partial<HistoryEvent> & { readonly f: string; readonly out?: Value };
const none = 'no value';

const eventsOf = (calls: readonly Call[]): HistoryEvent[] =>
  calls
    .flatMap(({ value, out = value, result, type = 'ok', error, ...call }) => [
      { process: 0, ...call, type: 'invoke' as const, ...(value !== undefined && { value }) },
      {
        process: 0,
        ...call,
        type,
        ...(out !== undefined && out !== none && { value: out }),
        ...(result !== undefined && { result }),
        ...(error !== undefined && { error }),
      },
    ])
    .map((event, index) => ({ ...event, index, time: index * 1e6 }));

const named =
  (f: string) =>
  (value: Value, more: Partial<Call> = {}): Call => ({ f, value, ...more });
const returning =
  (f: string) =>
  (out: Value, more: Partial<Call> = {}): Call => ({ f, out, ...more });
const add = named('add');
const write = named('write');
const txn = named('txn');
const enqueue = named('enqueue');
const acknowledge = named('acknowledge');
const acquire = named('acquire');
const release = named('release');
const fencedWrite = named('fenced-write');
const fencedRead = named('fenced-read');
const read = returning('read');
const dequeue = returning('dequeue');
const drain = returning('drain');
const generate = returning('generate');

const refused = { result: false };
const final = { phase: 'final' };
const timedOut = { type: 'info', error: 'timeout', process: 9 } as const;
const n1 = { ...final, node: 'n1' };
const n2 = { ...final, node: 'n2' };
const a = { owner: 'a' };
const b = { owner: 'b' };
const delivery = { element: 1, receipt: 7 };
const balances = [read([4, 6]), read([5, 5])];
const readBoth = txn(
  [
    ['r', 'a', null],
    ['r', 'b', null],
  ],
  {
    out: [
      ['r', 'a', 4],
      ['r', 'b', 6],
    ],
  },
);
const readX = (list: Value) => txn([['r', 'x', null]], { out: [['r', 'x', list]] });
const appendX = (more: Partial<Call>) => txn([['append', 'x', 1]], more);
const lists = isolated('list-append', 'strict-serializable');

/** `expected` matches the verdict, its reason and the notes: `pass; a note`. */
test.each<[name: string, checker: Checker, calls: Call[], expected: RegExp]>([
  ['bank: a read without a value', bank(), [...balances, read(none)], /^undecided.*found nothing/],
  ['bank: a rejected read', bank(), [...balances, read([0, 0], refused)], /^undecided.*"result":false/],
  [
    'bank: a step without a balance',
    bank(),
    [
      readBoth,
      txn([
        ['r', 'a'],
        ['r', 'b'],
      ]),
    ],
    /^undecided.*\["r","a"\]/,
  ],
  [
    'bank: two balances of one account',
    bank({ total: 1 }),
    [
      txn([
        ['r', 'a', 2],
        ['r', 'a', 1],
      ]),
    ],
    /^undecided.*two balances/,
  ],
  [
    'bank: a misspelled step',
    bank(),
    [
      readBoth,
      readBoth,
      txn([
        ['rd', 'a', 1],
        ['r', 'b', 1],
      ]),
    ],
    /^pass;.*"rd"/,
  ],
  ['bank: a partial read', bank(), [readBoth, readBoth, txn([['r', 'a', 1]])], /^pass;.*only some/],
  ['bank: another bank is read once', bank(), [...balances, read([1], { key: 'k' })], /^pass;.*key "k" was not read/],
  [
    'bank: a failed final read',
    bank(),
    [...balances, read(none, { ...n2, ...timedOut })],
    /^pass;.*on n2 did not succeed/,
  ],
  [
    'bank: a repeated final read',
    bank(),
    [read(none, { ...n2, ...timedOut }), read([4, 6], n2), read([4, 6], n1)],
    /^pass$/,
  ],

  ['counter-bounds: a refused add', counterBounds(), [add(1, refused), read(0)], /^pass$/],
  ['counter-bounds: a refused add that counts', counterBounds(), [add(1, refused), read(1)], /^violation/],
  ['counter-bounds: an acknowledged add', counterBounds(), [add(1, { result: true }), read(1)], /^pass$/],
  [
    'counter-bounds: a total in the wrong field',
    counterBounds(),
    [add(1), read(null, { result: 1 })],
    /^undecided.*"value"/,
  ],
  [
    'counter-bounds: an add returns a value',
    counterBounds(),
    [add(1, { out: 9 }), read(1)],
    /^pass;.*other than its amount/,
  ],
  ['pn-counter: a refused add', pnCounter(), [add(1, refused), read(0, final)], /^pass$/],
  ['pn-counter: a result as text', pnCounter(), [add(1, { result: 'false' }), read(0, final)], /^undecided.*"false"/],
  [
    'pn-counter: a node has no final answer',
    pnCounter(),
    [add(1), read(1, n1), read(none, { ...n2, ...timedOut })],
    /^undecided.*on n2/,
  ],
  [
    'pn-counter: that node had converged',
    pnCounter(),
    [add(1), read(1, { node: 'n2' }), read(1, n1), read(none, { ...n2, ...timedOut })],
    /^pass;.*on n2/,
  ],
  [
    'pn-counter: a new process repeats the read',
    pnCounter(),
    [add(1), read(none, { ...final, ...timedOut }), read(1, { ...final, process: 10 })],
    /^pass;/,
  ],
  ['pn-counter: a node is not asked', pnCounter(), [add(1, { node: 'n2' }), read(1, n1)], /^pass;.*n2 served clients/],
  ['unique-ids: a refusal', uniqueIds(), [generate(1), generate(2), generate(1, refused)], /^pass$/],
  [
    'unique-ids: ids in the wrong field',
    uniqueIds(),
    [generate(null, { result: 1 }), generate(null, { result: 2 })],
    /^undecided.*no id/,
  ],
  ['unique-ids: null', uniqueIds(), [generate(null)], /^pass;.*returned null/],
  ['unique-ids: two types', uniqueIds(), [generate(1), generate('1')], /^pass;.*different types/],
  [
    'unique-ids: one id for each key',
    uniqueIds(),
    [generate(1, { key: 1 }), generate(1, { key: 2 })],
    /^pass;.*none were compared/,
  ],

  [
    'definite-hold: a refusal as text',
    definiteHoldOverlap(),
    [acquire(a), acquire(b, { result: 'false' })],
    /^undecided.*"false"/,
  ],
  [
    'definite-hold: a refusal as an object',
    definiteHoldOverlap(),
    [acquire(a), acquire(b, { result: { held: true } })],
    /^undecided.*held/,
  ],
  [
    'definite-hold: a refusal in the wrong field',
    definiteHoldOverlap(),
    [acquire(a), acquire(b, { out: false })],
    /^undecided.*refusal/,
  ],
  [
    'definite-hold: a misspelled owner',
    definiteHoldOverlap(),
    [acquire({ ownr: 'a' }), acquire({ ownr: 'b' })],
    /^undecided.*"ownr"/,
  ],
  [
    'definite-hold: a null owner',
    definiteHoldOverlap(),
    [acquire({ owner: null }), acquire({ owner: null }, { process: 1 })],
    /^violation/,
  ],
  [
    'definite-hold: a lease under another name',
    definiteHoldOverlap(),
    [acquire({ ...a, ttl: 1 }), acquire({ ...b, ttl: 1 })],
    /^undecided.*"ttl"/,
  ],
  [
    'definite-hold: a negative lease',
    definiteHoldOverlap(),
    [acquire({ ...a, ttlMs: -1 }), acquire(b)],
    /^undecided.*ttlMs/,
  ],
  [
    'definite-hold: a bare argument',
    definiteHoldOverlap(),
    [acquire('a'), acquire('b')],
    /^pass;.*not an object.*no holds were compared/,
  ],
  ['definite-hold: owners in turn', definiteHoldOverlap(), [acquire(a), release(a), acquire(b)], /^pass$/],
  [
    'token-order: a token in a list',
    tokenOrder(),
    [acquire(a, { result: 2 }), acquire(b, { result: [1] })],
    /^undecided.*\[1\]/,
  ],
  [
    'token-order: a grant without a token',
    tokenOrder(),
    [acquire(a, { result: 2 }), acquire(b, { result: 'x' })],
    /^pass;.*no integer token.*no tokens were compared/,
  ],
  [
    'token-order: a refused release as text',
    tokenOrder(),
    [acquire(a, { result: 2 }), release({ ...a, token: 2 }, { result: 'false' }), acquire(a, { result: 2 })],
    /^undecided/,
  ],
  ['lost-updates: a refused write', lostUpdates(), [write({ n: 1 }), write({ n: 1 }, refused)], /^pass$/],
  [
    'lost-updates: an unknown result',
    lostUpdates(),
    [write({ n: 1 }), write({ n: 1 }, { result: 'conflict' })],
    /^undecided.*conflict/,
  ],
  [
    'lost-updates: a revision as the result',
    lostUpdates(),
    [write({ n: 1 }, { result: 5 }), write({ n: 1 }, { result: 6 })],
    /^violation/,
  ],
  [
    'lost-updates: the last update is not read',
    lostUpdates(),
    [write({ n: 1 }), read(null)],
    /^pass;.*n = 0 after n = 1/,
  ],
  ['lost-updates: no update', lostUpdates({ vacuous: 'pass' }), [acquire(a)], /^pass;.*nothing was updated/],
  [
    'fencing: a refusal as text',
    fencing(),
    [fencedWrite({ token: 2, value: 1 }), fencedWrite({ token: 1, value: 2 }, { result: 'false' })],
    /^undecided.*"false"/,
  ],
  ['fencing: a misspelled value', fencing(), [fencedWrite({ token: 1, vaule: 1 })], /^undecided.*"vaule"/],
  [
    'fencing: only tokens',
    fencing(),
    [fencedWrite({ token: 1 })],
    /^pass;.*only its token.*owner of a write is unknown.*lost updates were not checked/,
  ],
  [
    'fencing: an unwritten value',
    fencing({ parts: ['order'] }),
    [fencedWrite({ token: 1, value: 1 }), fencedRead({ token: 1 }, { out: { value: 2 } })],
    /^violation.*no fenced write wrote/,
  ],
  [
    'fencing: an initial value',
    fencing({ parts: ['order'] }),
    [fencedRead({ token: 1 }, { out: { value: 2 } }), fencedWrite({ token: 1, value: 1 })],
    /^pass;.*no fenced write wrote/,
  ],

  ['queue: a refused enqueue', queue(), [enqueue(1), enqueue(2, refused), dequeue(1), dequeue(null)], /^pass$/],
  ['queue: an empty dequeue returns false', queue(), [enqueue(1), dequeue(none, refused)], /^violation/],
  ['queue: an element in the wrong field', queue(), [enqueue(1), dequeue(none, { result: 1 })], /^undecided.*"value"/],
  ['queue: null as an element', queue(), [enqueue(null), dequeue(null)], /^undecided.*no element/],
  [
    'queue: an element that resembles a delivery',
    queue(),
    [enqueue(delivery), dequeue(delivery), dequeue(null)],
    /^pass$/,
  ],
  ['queue: a misspelled element', queue(), [enqueue(1), dequeue({ elemnt: 1, receipt: 7 })], /^undecided.*"elemnt"/],
  [
    'queue: a timeout as text',
    queue(),
    [enqueue(1), dequeue({ ...delivery, returnsWithinMs: '1' }), dequeue(null)],
    /^undecided.*returnsWithinMs/,
  ],
  [
    'queue: a bare receipt',
    queue(),
    [enqueue(1), dequeue(delivery), acknowledge(7, { out: true })],
    /^undecided.*earlier dequeue/,
  ],
  [
    'queue: a refused acknowledgement',
    queue(),
    [enqueue(1), dequeue(delivery), acknowledge(delivery, refused)],
    /^undecided.*still be in the queue/,
  ],
  [
    'queue: a confirmation as text',
    queue(),
    [enqueue(1), dequeue(delivery), acknowledge(delivery, { out: 'true' }), dequeue(null)],
    /^pass;.*confirms nothing.*redelivery was not checked/,
  ],
  ['queue: never found empty', queue(), [enqueue(1), dequeue(1)], /^pass;.*not found empty/],
  ['total-queue: a refused enqueue', totalQueue(), [enqueue(1), enqueue(2, refused), drain([1])], /^pass$/],
  ['total-queue: a drain without a value', totalQueue(), [enqueue(1), drain(none)], /^undecided.*list of elements/],
  ['total-queue: never found empty', totalQueue(), [enqueue(1), dequeue(1)], /^pass;.*not found empty/],
  [
    'total-queue: "empty" is an answer',
    totalQueue(),
    [enqueue(1), dequeue(1), dequeue(none, { ...final, type: 'fail', error: 'empty' })],
    /^pass$/,
  ],
  [
    'queue-order: a refused enqueue',
    queueOrder(),
    [enqueue(0, refused), enqueue(1), enqueue(2), dequeue(1), dequeue(2)],
    /^pass$/,
  ],
  [
    'queue-order: an unknown element',
    queueOrder(),
    [enqueue(1), enqueue(2), dequeue(3), dequeue(1), dequeue(2)],
    /^pass;.*never enqueued/,
  ],
  [
    'queue-order: an excused overtaking',
    queueOrder(),
    [enqueue(1), enqueue(2), dequeue(none, timedOut), dequeue(2)],
    /^pass;.*overtook/,
  ],
  [
    'queue-order: an indeterminate drain',
    queueOrder(),
    [enqueue(1), enqueue(2), dequeue(1), dequeue(2), drain(none, { ...timedOut, key: 'k' })],
    /^undecided.*key "k"/,
  ],

  ['sessions: a refused write', readYourWrites(), [write(1), write(2, refused), read(1)], /^pass$/],
  ['sessions: a refused write that is read', causal(), [write(1), write(2, refused), read(2)], /^violation/],
  [
    'sessions: an unknown result',
    readYourWrites(),
    [write(1), write(2, { result: 0 }), read(1)],
    /^undecided.*"result", found 0/,
  ],
  [
    'sessions: a value in the wrong field',
    readYourWrites(),
    [write(1), read(null, { result: 1 })],
    /^undecided.*"value"/,
  ],
  [
    'sessions: an unwritten element',
    monotonicReads(),
    [add(1), read([1, '2']), read([1])],
    /^pass;.*"2" was read.*never written/,
  ],
  [
    'sessions: an initial value for a set',
    readYourWrites({ initial: [5] }),
    [add(1), read([1])],
    /^pass;.*initial value was ignored/,
  ],

  ['transactions: a refusal', lists, [appendX(refused), readX([])], /^pass$/],
  ['transactions: a refusal that is read', lists, [appendX(refused), readX([1])], /^violation.*G1a/],
  ['transactions: an unknown result', lists, [appendX({ result: 'aborted' }), readX([])], /^undecided.*"aborted"/],
  ['transactions: a commit timestamp', lists, [appendX({ result: 17 }), readX([])], /^violation/],
  [
    'transactions: a read without a response',
    lists,
    [appendX({}), readX([1]), txn([['r', 'x']])],
    /^undecided.*no response/,
  ],
  [
    'transactions: a key of two types',
    lists,
    [txn([['append', 1, 1]]), txn([['r', '1', []]])],
    /^undecided.*differ only in their type/,
  ],
])('%s', (_, checker, calls, expected) => {
  const { verdict, details } = checkEvents(checker, eventsOf(calls));
  const reason = verdict.kind === 'pass' ? [] : [verdict.why];
  expect([verdict.kind, ...reason, ...notesOf(details)].join('; ')).toMatch(expected);
});

const history = historyOf(eventsOf([readX([])]));
const ofLists = (options: never) => checkTransactions('list-append', history, options);

test.each<[create: (options: never) => unknown, options: unknown, message: string]>([
  [bank, { totl: 10 }, 'bank: unknown option "totl"; its options are: total, accounts, negativeBalances'],
  [bank, { total: Number.NaN }, 'bank: expected a finite number as "total", got NaN'],
  [bank, { accounts: new Set(['a']) }, '"accounts", got Set'],
  [bank, { negativeBalances: 'false' }, '"negativeBalances", got "false"'],
  [bank, 100, 'bank: expected an object of options, got 100'],
  [counterBounds, { initial: '5' }, '"initial"'],
  [pnCounter, { start: 5 }, '"start"'],
  [uniqueIds, { perKey: false }, 'its options are: none'],
  [definiteHoldOverlap, { margin: 10 }, '"margin"'],
  [fencing, { parts: ['ordering'] }, '"parts"'],
  [fencing, { parts: [] }, '"parts"'],
  [lostUpdates, { vacuous: true }, '"vacuous"'],
  [tokenOrder, { initial: 5 }, '"initial"'],
  [queue, { initial: [1] }, '"initial"'],
  [queueOrder, { initial: [1] }, '"initial"'],
  [totalQueue, { initial: '12' }, '"initial"'],
  [causal, { inital: 0 }, '"inital"'],
  [readYourWrites, { initial: 1n }, '"initial", got BigInt'],
  [causalReverse, { initial: 0 }, '"initial"'],
  [ofLists, { level: 'read-committed' }, '"level"'],
  [ofLists, { initial: [1] }, 'lists start empty'],
  [(model) => checkTransactions(model, history), 'list_append', '"list-append" or "rw-register"'],
])('invalid options are rejected: %#', (create, options, message) => {
  expect(() => create(options as never)).toThrow(message);
});

test('an undefined option is absent', () => {
  const options = { total: undefined, other: undefined } as never;
  expect(checkEvents(bank(options), eventsOf(balances)).verdict.kind).toBe('pass');
});

import { describe, expect, test } from 'vitest';
import type { Checker } from '../../../../checkers/checker.ts';
import { standalone } from '../../../../checkers/framework/property.ts';
import type { Value } from '../../../../checkers/history/operation.ts';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import { calls } from '../../../../checkers/properties/applications/calls.ts';
import { consistentCut } from '../../../../checkers/properties/applications/consistent-cut.ts';
import { jobs } from '../../../../checkers/properties/applications/jobs.ts';
import { oneChain } from '../../../../checkers/properties/applications/one-chain.ts';
import { placement } from '../../../../checkers/properties/applications/placement.ts';
import { saga } from '../../../../checkers/properties/applications/saga.ts';
import { tcc } from '../../../../checkers/properties/applications/tcc.ts';
import { definiteHoldOverlap } from '../../../../checkers/properties/locks/definite-hold.ts';
import { fencing } from '../../../../checkers/properties/locks/fencing.ts';
import { lostUpdates } from '../../../../checkers/properties/locks/lost-updates.ts';
import { tokenOrder } from '../../../../checkers/properties/locks/token-order.ts';
import type { Short } from '../../history/events.ts';
import { checkShorts, kindsOf, unlimited } from '../check-helpers.ts';
import { op } from './operations.ts';

/** The second operation runs within the first. */
const around = ([invoke, complete]: readonly Short[], inner: readonly Short[]): Short[] => [
  invoke!,
  ...inner,
  complete!,
];

/** Expects a verdict, or the kinds of violation. */
type Case = [what: string, operations: readonly Short[][], expected: 'pass' | 'undecided' | readonly string[]];

function cases(checker: Checker, all: readonly Case[]): void {
  describe(checker.name, () => {
    test.each(all)('%s', (_, operations, expected) => {
      const finding = checkShorts(standalone(checker), operations.flat());
      const found = finding.verdict.kind === 'violation' ? kindsOf(finding) : finding.verdict.kind;
      expect(found, JSON.stringify(finding.verdict)).toEqual(expected);
    });
  });
}

const phase = 'final';
const unknown = op('repair', undefined);
const garbled = (f: string, key?: string) => op(f, key, { output: 7, phase });

{
  const start = (key: string, ...steps: Value[]) => op('start-saga', key, { input: { steps } });
  const statement = (key: string, balance: number, ...entries: Value[]) =>
    op('statement', key, { output: { balance, entries }, phase });
  const status = (output: string, process = 0) => op('saga-status', 's', { output, phase, process });
  const move = start('s', ['a', -1], ['b', 1]);
  const debited = statement('a', -1, ['s', 0, -1]);
  const credited = statement('b', 1, ['s', 1, 1]);
  const halfway = [move, debited, statement('b', 0)];
  const tenths = (balance: number) => [
    start('s', ['a', 0.7], ['a', 0.1]),
    statement('a', balance, ['s', 0, 0.7], ['s', 1, 0.1]),
  ];
  const unmarkedTwice = op('statement', 'a', { output: { balance: -2, entries: Array(2).fill(['s', 0, -1]) } });
  const rejected = op('start-saga', 's', { input: { steps: [['a', -9]] }, type: 'fail' });
  cases(saga(), [
    ['decimals add up exactly', tenths(0.8), 'pass'],
    ['a wrong decimal balance', tenths(0.81), ['wrong-balance']],
    ['a rounding error proves nothing', tenths(0.7 + 0.1), 'undecided'],
    ['the steps of a failed attempt do not count', [rejected, move, debited, credited], 'pass'],
    ['attempts that differ', [start('s', ['a', -9]), move, debited, credited], 'undecided'],
    ['a malformed saga hides no other one', [start('t', 'x'), ...halfway], ['unfinished']],
    ['entries of a malformed saga', [start('t', 'x'), statement('c', 1, ['t', 0, 1])], 'undecided'],
    ['a later saga hides no other one', [...halfway, start('t', ['c', 1])], ['unfinished']],
    ['a final read of another account hides nothing', [move, unmarkedTwice, credited], ['counted-twice']],
    ['a skipped statement may supersede one', [...halfway, garbled('statement', 'b')], 'undecided'],
    ['a skipped statement of another account', [...halfway, garbled('statement', 'c')], ['unfinished']],
    ['a skipped status may be the end', [move, status('running'), garbled('saga-status', 's')], 'undecided'],
    ['concurrent polls', [move, around(status('completed'), status('running', 1)), debited, credited], 'pass'],
    ['an unknown operation may have changed accounts', [op('refund', 'x'), ...halfway], 'undecided'],
    [
      'an unknown operation cannot change a reported outcome',
      [unknown, move, status('completed'), status('compensated')],
      ['contradiction'],
    ],
  ]);
}

{
  const begin = (key: string, ...branches: Value[]) => op('tcc', key, { input: { branches }, output: 'confirmed' });
  const holdings = (available: number, frozen: number, spent = 0, ...entries: Value[]) =>
    op('holdings', 'a', { output: { available, frozen, spent, entries }, phase });
  const spent = (frozen: number) => [begin('t', ['a', 0.1]), holdings(0.7, frozen, 0.1, ['t', 0, 0.1])];
  cases(tcc(), [
    ['decimals add up exactly', [holdings(0.8, 0), ...spent(0)], 'pass'],
    ['a rounding error proves nothing', spent(1e-17), 'undecided'],
    ['a later transaction does not hide frozen money', [...spent(1), begin('u', ['a', 1])], ['left-frozen']],
    [
      'a malformed transaction may be in progress',
      [around(op('tcc', 'u', { process: 1 }), holdings(1, 1))],
      'undecided',
    ],
    ['an unknown operation may change a total', [holdings(1, 0), unknown, holdings(2, 0)], 'undecided'],
    [
      'an unknown operation cannot change a later total',
      [holdings(1, 0), unknown, holdings(2, 0), holdings(3, 0)],
      ['wrong-total'],
    ],
  ]);
}

{
  const submit = (key: string, texts: Value, type: 'ok' | 'fail' = 'ok') =>
    op('submit-job', key, { input: { texts }, type });
  const result = (output: Value, process = 0) => op('job-result', 'j', { output, phase, process });
  const job = submit('j', ['a']);
  const right = result({ words: { a: 1 } });
  cases(jobs(), [
    ['the texts of a failed attempt do not count', [submit('j', ['b'], 'fail'), job, right], 'pass'],
    ['a job that was never read', [job, submit('k', ['a']), right], 'undecided'],
    ['concurrent polls', [job, around(result('running', 1), right)], 'pass'],
    ['a skipped response may be the result', [job, result('running'), garbled('job-result', 'j')], 'undecided'],
    ['a malformed job is not a phantom', [submit('j', 1), right], 'undecided'],
    ['a malformed job must not be forgotten', [submit('j', 1), result(null)], ['forgotten']],
    ['a malformed job hides no other violation', [submit('k', 1), job, result({ words: { a: 2 } })], ['wrong-result']],
  ]);
}

{
  const call = (key: string, backend: string, route = {}) =>
    op('call', key, { output: { call: key, backend, ...route } });
  const served = (node: string, ...calls: string[]) => op('served', undefined, { output: { node, calls } });
  const plan = (node: string, ...backends: string[]) =>
    op('get-plan', undefined, { output: { node, epoch: 1, backends } });
  const routed = call('x', 'a', { node: 'n1', epoch: 1 });
  cases(calls(), [
    ['a backend that was never read', [call('x', 'a'), call('y', 'b'), served('a', 'x')], 'undecided'],
    ['a backend that was read too early', [served('a'), call('x', 'a')], 'undecided'],
    ['two calls with one name', [call('x', 'a'), call('x', 'a'), served('a', 'x', 'x')], 'undecided'],
    [
      'two calls with one name hide no other violation',
      [call('x', 'a'), call('x', 'a'), call('y', 'b'), served('b', 'y', 'y')],
      ['repeated'],
    ],
    ['a call with a malformed response was made', [garbled('call', 'x'), served('a', 'x')], 'undecided'],
    [
      'a balancer is checked against its own plan',
      [routed, plan('n1', 'a'), plan('n2', 'b'), served('a', 'x')],
      'pass',
    ],
    ['an unknown operation may have made a call', [call('x', 'a'), unknown, served('b', 'x')], 'undecided'],
  ]);
}

{
  const lookup = (key: string, owner: string, weights: Value, epoch = 1) =>
    op('lookup', key, { output: { epoch, weights, owner, nodes: [owner], tokens: 128 } });
  const even = { a: 1, b: 1 };
  const many = (each: (key: string) => Short[]) => Array.from({ length: 200 }, (_, at) => each(`k${at}`));
  const ofA = many((key) => lookup(`a${key}`, 'a', even));
  cases(placement(), [
    ['a drained member without keys', [lookup('x', 'a', { a: 1, b: 0 })], 'pass'],
    ['two keys are not an imbalance', ['x', 'y'].map((key) => lookup(key, 'a', { a: 1, b: 19 })), 'pass'],
    ['all keys on one member', ofA, ['imbalance']],
    ['unless the lookups of the others were skipped', [...ofA, ...many((key) => garbled('lookup', key))], 'undecided'],
    ['or failed', [...ofA, ...many((key) => op('lookup', key, { type: 'fail' }))], 'pass'],
    [
      'the weights reported with another key hide no move',
      [lookup('x', 'a', even), lookup('y', 'b', { a: 1, b: 2 }, 2), lookup('x', 'b', even, 2)],
      ['needless-move'],
    ],
  ]);
}

{
  const snapshot = (key: string, one: number, other: number, sent = {}) =>
    op('get-snapshot', key, {
      output: { n1: { balance: one, sent, received: {} }, n2: { balance: other, sent: {}, received: {} } },
    });
  const decimal = op('transfer', undefined, { input: { from: 'n1', to: 'n2', number: 1, amount: 0.5 } });
  const large = Number.MAX_SAFE_INTEGER;
  const lost = snapshot('s', 1, 1, { n2: 1 });
  cases(consistentCut(), [
    ['a decimal payment is refused', [snapshot('s', 1, 1), decimal], 'undecided'],
    ['malformed operations hide nothing', [decimal, garbled('get-snapshot', 't'), lost], ['lost']],
    ['large totals are exact', [snapshot('s', large, large - 1), snapshot('t', large, large - 2)], ['wrong-total']],
  ]);
}

{
  const pay = (amount: Value) => ({ id: 't', from: 'a', to: 'b', amount });
  const submit = (input: Value) => op('submit', undefined, { input, output: { height: 1, index: 0 } });
  const issue = { height: 0, hash: 'h0', previous: '', transactions: [{ id: 'i', from: null, to: 'a', amount: 5 }] };
  const block = { height: 1, hash: 'h1', previous: 'h0', transactions: [pay(2)] };
  const read = (...blocks: Value[]) =>
    op('get-blocks', undefined, { output: { blocks, height: blocks.length - 1 }, phase });
  const reordered = Object.fromEntries(Object.entries(block).reverse());
  const timedOut: Short[] = [[1, 'invoke', 'submit', { value: pay(1) }]];
  const fork = [read(issue, block), read(issue, { ...block, hash: 'other' })];
  cases(oneChain(), [
    ['the order of fields does not matter', [submit(pay(2)), read(issue, block), read(reordered)], 'pass'],
    ['either attempt may be in the chain', [timedOut, submit(pay(2)), read(issue, block)], 'pass'],
    ['a decimal amount is refused, and no phantom', [submit(pay(1.5)), read(issue, block)], 'undecided'],
    ['a malformed submit hides no fork', [submit(1), ...fork], ['fork']],
    ['a chain that ends too early', [submit(pay(2)), read(issue)], ['lost']],
    ['unless a skipped read has the block', [submit(pay(2)), read(issue), garbled('get-blocks')], 'undecided'],
  ]);
}

{
  const write = (input: Value, key = 'r') => op('write', key, { input });
  const one = write({ n: 1 });
  cases(lostUpdates(), [
    ['a malformed write prevents a pass', [one, write('x')], 'undecided'],
    ['a malformed write may be a reset', [one, write(null), one], 'undecided'],
    ['a malformed write hides no later loss', [one, write(null), one, one], ['lost-update']],
    ['a malformed write hides no loss on another key', [one, write(null, 'other'), one], ['lost-update']],
  ]);
}

{
  const write = (token: Value, value: Value, result = true) =>
    op('fenced-write', 'r', { input: { token, value }, result });
  const read = (token: number, value: Value) =>
    op('fenced-read', 'r', { input: { token }, output: { token, value }, result: true });
  const update = (token: number) => [...read(token, null), ...write(token, { n: 1 })];
  cases(fencing(), [
    ['the initial null is not a later write of null', [read(1, null), write(2, null)], 'pass'],
    ['the initial null is not a refused write of null', [read(2, null), write(1, null, false), write(2, 'a')], 'pass'],
    [
      'a write without a token hides no stale one',
      [write('x', 'a'), write(2, 'b'), write(1, 'c')],
      ['stale-token-accepted'],
    ],
    ['a lock on the same key hides no lost update', [op('acquire', 'r'), update(1), update(2)], ['lost-update']],
    ['a later unfenced write hides no lost update', [update(1), update(2), op('write', 'r')], ['lost-update']],
    [
      'an unfenced write explains a lost update that it precedes',
      [update(1), op('write', 'r'), update(2)],
      'undecided',
    ],
  ]);
}

{
  const grant = (owner: string, result: Value) => op('acquire', 'l', { input: { owner }, result });
  cases(tokenOrder(), [
    ['a token that has lost digits prevents a pass', [grant('a', 1), grant('b', 2 ** 60)], 'undecided'],
    [
      'a token that has lost digits hides no violation',
      [grant('a', 2), grant('b', 1.5), grant('c', 1)],
      ['token-back'],
    ],
    ['an unknown operation may reset tokens', [grant('a', 2), unknown, grant('b', 1)], 'undecided'],
    ['an unknown operation cannot reset later tokens', [unknown, grant('a', 2), grant('b', 1)], ['token-back']],
  ]);
}

{
  const grant = (owner: string, lease = {}) => op('acquire', 'l', { input: { owner, ...lease } });
  cases(definiteHoldOverlap(), [
    ['a malformed lease may have ended', [grant('a', { ttlMs: '1s' }), grant('b')], 'undecided'],
    [
      'a malformed lease hides no overlap of others',
      [grant('a'), grant('c', { ttlMs: '1s' }), grant('b')],
      ['overlap'],
    ],
    ['an unknown operation may release a lock', [grant('a'), unknown, grant('b')], 'undecided'],
  ]);
  test('definite-hold does not treat validMs as an infinite lease in a history without times', () => {
    const leased = ['a', 'b'].flatMap((owner) =>
      op('acquire', 'l', { input: { owner }, output: { owner, validMs: 5 } }),
    );
    const history = historyOf(leased.map(([process, type, f, fields]) => ({ process, type, f, ...fields })));
    expect(definiteHoldOverlap().check(history, unlimited).verdict.kind).toBe('undecided');
  });
}

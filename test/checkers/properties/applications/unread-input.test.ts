import { describe, expect, test } from 'vitest';
import type { Checker } from '../../../../checkers/checker.ts';
import type { Value } from '../../../../checkers/history/operation.ts';
import {
  calls,
  consistentCut,
  idempotency,
  jobQueue,
  jobs,
  notesOf,
  oneChain,
  placement,
  saga,
  tcc,
} from '../../../../checkers/index.ts';
import { echoes } from '../../../../checkers/properties/applications/echoes.ts';
import type { Short } from '../../history/events.ts';
import { checkShorts } from '../check-helpers.ts';
import { op } from './operations.ts';

/** The text must occur in the reason or, for a pass, in a note. A pass without text must have no notes. */
type Case = [verdict: 'pass' | 'undecided' | 'violation', text: string, operations: readonly Short[][]];

function cases(checker: Checker, all: readonly Case[]): void {
  describe(checker.name, () => {
    test.each(all)('%s: %s', (kind, text, operations) => {
      const { verdict, details } = checkShorts(checker, operations.flat());
      const shown = verdict.kind === 'pass' ? notesOf(details).join('\n') : verdict.why;
      expect(verdict.kind, shown).toBe(kind);
      if (text === '') expect(shown).toBe('');
      else expect(shown).toContain(text);
    });
  });
}

const phase = 'final';

{
  const request = (result: Value = { reply: 'r' }, key = 'k') => op('idempotent-request', key, { input: 5, result });
  const effects = op('idempotent-effects', 'k', { output: ['e'] });
  const timedOut = (key: string): Short[] => [[1, 'invoke', 'idempotent-request', { key, value: 5 }]];
  const read = [request(), request(), effects];
  cases(idempotency(), [
    ['pass', '', read],
    ['undecided', 'not read after its request at index 4', [request(), effects, request()]],
    ['undecided', 'not read after its request at index 6', [...read, timedOut('k')]],
    ['undecided', 'the final idempotent-effects', [...read, op('idempotent-effects', 'k', { phase, type: 'fail' })]],
    ['undecided', 'expected the result', [request({ reply: 'r', inProgress: true }), ...read]],
    ['pass', 'the effects of key other were not read', [...read, timedOut('other')]],
    ['pass', 'no replies were compared', [request({ inProgress: true }), request(), effects]],
    ['pass', 'unknown field "status"', [request({ reply: 'r', status: 500 }), ...read]],
    ['pass', 'have different values', [op('idempotent-request', 'k', { input: 6, result: { reply: 's' } }), ...read]],
  ]);
}

{
  const submit = (input: Value) => op('job-submit', 'j', { input });
  const status = (effects: number, more = {}) =>
    op('job-status', 'j', { output: { finished: true, effects, ...more } });
  const once = submit({ effects: 'exactly-once' });
  const alone = submit({ effects: 'exactly-once', mayOverlap: false });
  const runs = (end: object) => ({ executions: [1, 2].map((startedMs) => ({ worker: 'w', startedMs, ...end })) });
  const lost = [status(0), status(0)];
  cases(jobQueue(), [
    ['pass', '', [once, status(1)]],
    ['undecided', 'found "at-most-once"', [submit('at-most-once'), status(2)]],
    ['undecided', 'found "delivery"', [submit({ delivery: 'at-most-once' }), ...lost]],
    ['undecided', 'as "effects", found null', [submit({ effects: null }), status(2)]],
    ['undecided', 'as "mayRerun", found "no"', [submit({ mayRerun: 'no' }), status(1)]],
    ['violation', 'took effect twice', [submit({ effects: 'exactly-once', payload: 1 }), status(2)]],
    ['undecided', 'the same guarantees as at index 0', [submit({}), once, status(3)]],
    ['violation', 'took effect twice', [op('job-submit', 'j', { type: 'fail' }), once, status(2)]],
    ['undecided', 'not read after its submission at index 4', [once, status(1), once]],
    ['undecided', 'found {"result":false}', [op('job-submit', 'j', { result: false }), ...lost]],
    ['undecided', 'expected the field "endedMs"', [alone, status(1, runs({ ended_ms: 9 }))]],
    ['pass', 'without a valid "endedMs"', [alone, status(1, runs({}))]],
    ['pass', 'lists no execution', [alone, status(1, { executions: [] })]],
    ['pass', 'declares no "effects"', [op('job-submit', 'j'), status(1)]],
    ['pass', 'which at-least-once allows', [submit({ effects: 'at-least-once' }), status(2)]],
    ['pass', 'may have been accepted', [once, status(1), [[1, 'invoke', 'job-submit', { key: 'k' }]]]],
  ]);
}

{
  const submit = op('submit-job', 'j', { input: { texts: ['a'] } });
  const result = (more: object) => op('job-result', 'j', { output: { words: { a: 1 }, ...more } });
  cases(jobs(), [
    ['pass', '', [submit, result({ paid: 1 })]],
    ['pass', 'has no "paid"', [submit, result({ payed: 2 })]],
    ['undecided', 'an integer as "paid"', [submit, result({ paid: '2' })]],
    ['undecided', 'not read after its submission at index 4', [submit, result({ paid: 1 }), submit]],
    ['undecided', 'the response in "value"', [submit, op('job-result', 'j', { result: 'running' })]],
  ]);
}

{
  const start = (key: string, more = {}) => op('start-saga', key, { input: { steps: [['a', 1]], ...more } });
  const statement = (marked?: string) =>
    op('statement', 'a', { output: { balance: 1, entries: [['s', 0, 1]] }, phase: marked });
  const status = (output: string) => op('saga-status', 't', { output });
  cases(saga(), [
    ['pass', '', [start('s'), statement(phase)]],
    ['undecided', 'expected the field "pivot"', [start('s', { piovt: 0 }), statement(phase)]],
    ['undecided', 'as "pivot", found 2', [start('s', { pivot: 2 }), statement(phase)]],
    ['undecided', 'last reported as running', [start('s'), start('t'), status('running'), statement()]],
    ['undecided', 'the final statement', [start('s'), statement(), op('statement', 'a', { phase, type: 'fail' })]],
    ['pass', 'no read that is marked as final', [start('s'), statement()]],
    ['pass', 'read again after its final read', [start('s'), statement(phase), statement()]],
    ['pass', 'but no client started it', [start('s'), status('completed'), statement(phase)]],
  ]);
}

{
  const begin = (more = {}) => op('tcc', 't', { input: { branches: [['a', 1]], ...more }, output: 'confirmed' });
  const holdings = (frozen: number, marked?: string) =>
    op('holdings', 'a', { output: { available: 5, frozen, spent: 1, entries: [['t', 0, 1]] }, phase: marked });
  cases(tcc(), [
    ['pass', '', [begin(), holdings(0), holdings(0, phase)]],
    ['undecided', 'had 2 frozen in its last read', [begin(), holdings(2)]],
    ['pass', 'was read only once', [begin(), holdings(0, phase)]],
    ['pass', 'unknown field "pivot"', [begin({ pivot: 0 }), holdings(0, phase)]],
  ]);
}

{
  const call = (key: string, backend: string, more = {}) =>
    op('call', key, { output: { call: key, backend, node: 'n', epoch: 1, turn: 0, ...more } });
  const served = (node: string, name: string, refused: Value = []) =>
    op('served', undefined, { output: { node, calls: [name], refused } });
  const plan = (backends: Value) => op('get-plan', undefined, { output: { node: 'n', epoch: 1, backends } });
  const finalAt = (node: string, type: 'ok' | 'fail') =>
    op('served', undefined, { output: { node, calls: ['x'], refused: [] }, phase, node, type });
  const x = call('x', 'a');
  const read = served('a', 'x');
  cases(calls(), [
    ['pass', '', [x, plan(['a']), finalAt('a', 'fail'), finalAt('a', 'ok')]],
    ['undecided', 'the final served at index 4', [x, finalAt('a', 'ok'), finalAt('b', 'fail')]],
    ['undecided', 'served by a were not read after call y', [x, read, call('y', 'b'), served('b', 'y')]],
    ['undecided', 'an integer as "epoch"', [call('x', 'a', { epoch: '1' }), plan(['b']), read]],
    ['undecided', 'a list as "backends"', [x, plan('b'), read]],
    ['undecided', 'a list as "refused"', [x, served('a', 'x', 3)]],
    ['pass', 'has no "turn"', [call('x', 'a', { turn: null }), read]],
    ['pass', 'the backends of plan 1 are unknown', [x, read]],
    ['pass', 'served by b were never read', [x, plan(['a', 'b']), read]],
  ]);
}

{
  const lookup = (epoch: number, more = {}, key = 'k') =>
    op('lookup', key, { output: { epoch, weights: { a: 1 }, owner: 'a', nodes: ['n'], tokens: 8, ...more } });
  cases(placement(), [
    ['pass', '', [lookup(1), lookup(2)]],
    ['pass', 'unknown field "via"', [lookup(1, { via: 'n1' }), lookup(1, { via: 'n2' })]],
    ['pass', 'different "weights"', [lookup(1), lookup(1, { weights: { a: 2 } }, 'other')]],
    ['pass', 'moves were not checked', [lookup(1), lookup(2, {}, 'other')]],
    [
      'pass',
      'has no "tokens"',
      [op('lookup', 'k', { output: { epoch: 1, weights: { a: 1 }, owner: 'a', nodes: ['n'] } })],
    ],
    ['undecided', 'as the "owner", found "b"', [lookup(1, { owner: 'b' })]],
    ['undecided', 'a list of names as "nodes"', [lookup(1, { nodes: [{ id: 1 }, { id: 1 }] })]],
  ]);
}

{
  const n1 = { balance: 1, sent: { n2: 1 }, received: {} };
  const n2 = { balance: 1, sent: {}, received: { n1: 1 } };
  const snapshot = (key: string, output: Value) => [
    ...op('start-snapshot', key),
    ...op('get-snapshot', key, { output }),
  ];
  const two = [snapshot('s', { n1, n2 }), snapshot('t', { n1, n2 })];
  const misspelled = { ...n2, received: {}, in_transit: { n1: [[1, 1]] } };
  cases(consistentCut(), [
    ['pass', '', two],
    ['undecided', 'but no state of n2', [snapshot('s', { n1 })]],
    ['undecided', 'expected the field "inTransit"', [snapshot('s', { n1, n2: misspelled })]],
    ['pass', 'only one snapshot', two.slice(1)],
    ['pass', 'snapshot "u" was never read complete', [...two, snapshot('u', '{"n1": {}}')]],
    ['pass', 'transfer has no "number"', [...two, op('transfer', undefined, { input: { from: 'n1', to: 'n2' } })]],
  ]);
}

{
  const pay = { id: 't', from: null, to: 'a', amount: 1 };
  const submit = op('submit', undefined, { input: pay, output: { height: 1, index: 0 } });
  const block = { height: 1, hash: 'h1', previous: 'h0', transactions: [pay] };
  const read = (height: Value, more = {}) =>
    op('get-blocks', undefined, { output: { blocks: [{ ...block, ...more }], height } });
  const balance = op('get-balance', 'a', { output: { balance: 99, height: 1 } });
  cases(oneChain(), [
    ['undecided', 'was submitted again at index 4', [submit, read(1), submit]],
    ['undecided', 'an integer as "height"', [submit, read('1')]],
    ['undecided', '"root" as text', [submit, read(1, { root: 7 })]],
    ['pass', 'has no "root"', [submit, read(1)]],
    ['pass', 'block 0 was never read', [submit, read(1)]],
    ['pass', 'the balance of a was not checked', [submit, read(1), balance]],
    ['pass', 'no block after 1 was read', [submit, read(5)]],
    ['pass', 'assumed to predate the history', [read(1)]],
  ]);
}

cases(echoes(), [
  ['undecided', 'expected a "value"', [op('echo', undefined)]],
  ['undecided', 'expected the echo as "result"', [op('echo', undefined, { input: 'a' })]],
]);

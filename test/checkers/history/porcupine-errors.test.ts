import { expect, test } from 'vitest';
import {
  check,
  checkLinearizability,
  checkSequential,
  type ReadOptions,
  readHistory,
} from '../../../checkers/index.ts';
import { kv } from '../../../checkers/models/kv.ts';

const put = (Value: string, Err = 'OK') => ({ Input: { Op: 1, Key: 'k', Value }, Output: { Err } });
const get = (Value: string, Err: unknown = 'OK') => ({ Input: { Op: 0, Key: 'k' }, Output: { Value, Err } });

function read(calls: readonly object[], errors: ReadOptions['errors'] = {}) {
  const text = JSON.stringify(
    calls.map((call, at) => ({ ClientId: 0, ...call, Call: 2 * at + 1, Return: 2 * at + 2 })),
  );
  const found = readHistory(text, { rename: { 0: 'read', 1: 'write' }, errors });
  if (found.kind !== 'history') throw new Error(found.problems[0]?.what);
  return found;
}

const written = [put('a'), get('a')];
const lost = [...written, get('', 'ErrNoKey')];
const applied = (error: string) => [...written, put('b', error), get('b')];

test.each<[string, string, object[], ReadOptions['errors']?]>([
  ['an error before the write', 'pass', [get('', 'ErrNoKey'), ...written]],
  ['an error after the write', 'undecided', lost],
  ['an error code after the write', 'undecided', [...written, get('', { Code: 5 })]],
  ['a timeout', 'pass', [...written, get('', 'timeout')]],
  ['an error that means absent', 'violation', lost, { Err: 'info', NoKey: 'absent' }],
  ['an error that means ok', 'violation', lost, { ErrNoKey: 'ok' }],
  ['an error that means fail', 'pass', lost, { ErrNoKey: 'fail' }],
  ['an error beside a violation', 'violation', [...lost, get('c')]],
  ['a rejected write without an effect', 'pass', [...written, put('b', 'ErrVersion'), get('a')]],
  ['a rejected write with an effect', 'undecided', applied('ErrVersion')],
  ['the same, mapped to fail', 'violation', applied('ErrVersion'), { ErrVersion: 'fail' }],
  ['the same, mapped to info', 'pass', applied('ErrVersion'), { ErrVersion: 'info' }],
  ['an indeterminate write with an effect', 'pass', applied('ErrMaybe')],
])('%s: %s', async (_, kind, calls, errors) => {
  const { history } = read(calls, errors);
  expect(await check(kv, history)).toMatchObject({ verdict: { kind }, perKey: [{ kind }] });
  expect(checkLinearizability(kv, history).verdict).toMatchObject({ kind });
  expect(checkSequential(kv, history).verdict).toMatchObject({ kind });
});

test('a missing key has the initial value', () => {
  const { history } = read([get('', 'ErrNoKey'), ...written]);
  expect(checkLinearizability(kv, history, { initial: '' }).verdict.kind).toBe('pass');
});

test('the verdict names the flag, and a mapping that matches nothing gets a warning', () => {
  const { history, warnings } = read(lost, { ErrNokey: 'absent' });
  const { verdict } = checkLinearizability(kv, history);
  expect(verdict).toMatchObject({ why: expect.stringContaining('--map-error ErrNoKey=MEANING') });
  expect(warnings.map(({ what }) => what)).toContain('no error with "ErrNokey" was mapped');
});

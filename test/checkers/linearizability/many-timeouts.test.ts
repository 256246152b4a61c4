import { expect, test } from 'vitest';
import type { LooseEvent } from '../../../checkers/history/event.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import { models } from '../../../checkers/models/models.ts';

type Step = readonly [f: string, value: Value, response: Partial<LooseEvent>];

/** Each step has its own process, and ends before the next begins. */
function check(model: string, steps: readonly Step[], initial?: Value) {
  const events = steps.flatMap(([f, value, response], process): LooseEvent[] => [
    { process, f, value, type: 'invoke', time: 2e6 * process },
    { process, f, value, type: 'ok', time: 2e6 * process + 1e6, ...response },
  ]);
  const options = { explain: 0, ...(initial !== undefined && { initial }) };
  return checkLinearizability(models.get(model)!, historyOf(events), options);
}

const timeout = { type: 'info' } as const;

test.for(['owner-mutex', 'fenced-mutex'])(
  '%s passes with hundreds of timeouts of one owner without the search',
  (model) => {
    const steps = Array.from({ length: 300 }, (_, token): Step[] => [
      ['acquire', { owner: `a${token}` }, { result: token }],
      ['acquire', { owner: 'b', ttlMs: 1000 }, timeout],
      ['acquire', { owner: `c${token}` }, { result: false }],
      ['release', { owner: `a${token}`, token }, { result: true }],
    ]).flat();
    const { verdict, perKey } = check(model, steps);
    expect([verdict.kind, perKey[0]!.procedure]).toEqual(['pass', 'likely-order']);
  },
);

test('a key with only adds and reads is a counter, which reads as null until its first add', () => {
  const steps: Step[] = [
    ['read', null, { value: 0 }],
    ['add', 2, timeout],
    ['add', 3, { result: 5 }],
  ];
  expect(check('kv', steps, 0)).toMatchObject({ verdict: { kind: 'pass' }, perKey: [{ procedure: 'counter' }] });
  expect(check('kv', steps).verdict.kind).toBe('violation');
  const fromNull = steps.with(0, ['read', null, { value: null }]);
  expect(check('kv', fromNull)).toMatchObject({ verdict: { kind: 'pass' }, perKey: [{ procedure: 'counter' }] });
  const backToZero: Step[] = [
    ['add', 1, {}],
    ['add', -1, {}],
    ['read', null, { value: null }],
  ];
  expect(check('kv', backToZero).verdict.kind).toBe('violation');
});

/** The search's work for a history that repeats these steps, and ends with a wrong one. */
function workToRefute(model: string, round: (number: number) => Step[], wrong: readonly Step[], rounds: number) {
  const { verdict, stats } = check(model, [...Array.from({ length: rounds }, (_, at) => round(at)).flat(), ...wrong]);
  expect(verdict.kind).toBe('violation');
  return stats.configurations;
}

test.for(['owner-mutex', 'fenced-mutex'])('%s is refuted without trying each timed-out acquire', (model) => {
  const round = (token: number): Step[] => [
    ['acquire', { owner: `b${token}` }, timeout],
    ['acquire', { owner: 'a' }, { result: token }],
    ['acquire', { owner: 'c' }, { result: false }],
    ['release', { owner: 'a', token }, { result: true }],
  ];
  const wrong: Step[] = [['release', { owner: 'a', token: 1000 }, { result: true }]];
  const secondGrant: Step[] = [
    ['acquire', { owner: 'a' }, { result: 1000 }],
    ['acquire', { owner: 'c' }, { result: 1001 }],
  ];
  expect(workToRefute(model, round, secondGrant, 30)).toBe(0);
  expect(workToRefute(model, round, wrong, 300)).toBeLessThan(15 * workToRefute(model, round, wrong, 30));
});

test('kv is refuted without trying each timed-out write before each delete', () => {
  const round = (value: number): Step[] => [
    ['write', value, timeout],
    ['write', -1 - value, timeout],
    ['delete', null, { result: true }],
  ];
  const wrong: Step[] = [
    ['write', 'old', {}],
    ['cas', ['old', 'new'], { result: true }],
    ['read', null, { value: 'old' }],
  ];
  const start: Step = ['delete', null, { result: false }];
  const work = (rounds: number) => workToRefute('kv', (at) => (at === 0 ? [start] : round(at)), wrong, rounds);
  expect(work(300)).toBeLessThan(15 * work(30));
});

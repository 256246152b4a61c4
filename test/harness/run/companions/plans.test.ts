import { expect, test } from 'vitest';
import { companionPlans, withCompanions } from '../../../../harness/run/companions/plans.ts';
import { defaults, plan, type RunRequest } from '../../../../harness/run/plan.ts';
import { workloadsIn } from '../../../../harness/workloads/sharing.ts';

const planOf = (workload: string, more: Partial<RunRequest> = {}) =>
  plan({
    ...defaults,
    environment: 'simulated',
    nodes: 3,
    rate: 90,
    seed: 1,
    bugs: [],
    options: {},
    workload,
    ...more,
  });

test.each([
  ['set+set', 'expected each workload once'],
  ['set+lock', "'lock' can only be the first workload"],
  ['set+watch', "'watch' needs a cluster of its own"],
  ['fenced-lock+set', "'fenced-lock' needs a cluster of its own"],
  ['set+sett', "unknown workload 'sett'"],
])('%s is refused', (workload, message) => {
  expect(() => planOf(workload)).toThrow(message);
});

test.each(['./a+b.ts', 'own.ts+set', 'set+own.js+bank'])('%s is not split, so a list never names a module', (text) => {
  expect(workloadsIn(text)).toEqual([text]);
});

test('a companion is the main workload of its own request, which leaves out what cannot share', () => {
  const [set, bank] = companionPlans(planOf('lock+set+bank', { concurrency: '2' }));
  expect(set).toMatchObject({
    rate: 30,
    concurrency: 6,
    request: { workload: 'set+bank', rate: 90, concurrency: '6' },
  });
  expect(bank?.request.workload).toBe('bank+set');
});

test('the options of the main workload apply to no companion', () => {
  const [keyspace] = companionPlans(planOf('register+keyspace', { options: { 'value-bytes': '100' } }));
  expect(keyspace?.workload.valueBytes).toBeUndefined();
  expect(keyspace?.request.options).toEqual({});
});

test('an isolation level applies to the workloads that check one', () => {
  const main = planOf('set+append+counter', { isolation: 'serializable' });
  const levels = [main, ...companionPlans(main)].map(({ isolation }) => isolation);
  expect(levels).toEqual([undefined, 'serializable', undefined]);
  expect(withCompanions(main).request).not.toHaveProperty('isolation');
  expect(() => planOf('set+counter', { isolation: 'serializable' })).toThrow('checks an isolation level');
});

import { expect, test } from 'vitest';
import { documentedOptionName } from '../../../harness/config/option-aliases.ts';
import { defaults, plan } from '../../../harness/run/plan.ts';
import { errorFields } from '../../../harness/store/run-summary.ts';
import { parseNemesis, scenarioNames, scenarioSummaries } from '../../../nemesis/parse-nemesis.ts';
import { systems } from '../../../system-under-test/catalogue.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { defineSystem } from '../../../system-under-test/define/define-system.ts';

const request = { ...defaults, workload: 'register', seed: 1, bugs: [], options: {} };

test.each(['max-sessions', 'sessions-max'])('--option %s sets the declared option', (name) => {
  expect(plan({ ...request, options: { [name]: '7' } }).options).toEqual({ 'sessions-max': '7' });
});

test('no two options of a system have the same documented name', () => {
  for (const { name, options } of Object.values(systems)) {
    const documented = Object.keys(options).map((option) => documentedOptionName(name, option));
    expect(documented).toEqual([...new Set(documented)]);
  }
});

test("the options of a user's system keep their names", () => {
  expect(documentedOptionName('my-db', 'sessions-max')).toBe('sessions-max');
});

test('a scenario is accepted by both of its names, and keeps the one given', () => {
  expect(scenarioSummaries.map(([name]) => name)).toContain('reelected-leader');
  for (const [at, [documented, summary]] of scenarioSummaries.entries())
    for (const name of [documented, scenarioNames[at]!])
      expect(parseNemesis(name)).toMatchObject({ kind: 'faults', faults: [{ name, summary }] });
});

test.each(['heal', 'mend'])('defineSystem accepts the hook %s', async (name) => {
  const external = { addresses: ['10.0.0.1:1'] as const, cut: () => 'block', [name]: () => 'unblock' };
  const system = defineSystem({ name: 'lab', connect: () => 1, operations: {}, external }) as unknown as System;
  expect(await system.external!.hook('mend', {})).toBe('unblock');
});

test('JSON output has an infrastructure error under both names', () => {
  expect(errorFields('disk full')).toEqual({ infrastructureError: 'disk full', trouble: 'disk full' });
  expect(errorFields(undefined)).toEqual({});
});

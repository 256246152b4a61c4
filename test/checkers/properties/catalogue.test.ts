import { expect, test } from 'vitest';
import { jobQueue, linearizable, watch } from '../../../checkers/index.ts';
import { properties } from '../../../checkers/properties/catalogue.ts';
import { checkShorts } from './check-helpers.ts';

test.each([...properties])('%s declares a summary and how to present its violations', (_, { summary, checker }) => {
  expect(summary).not.toBe('');
  expect(checker.traits?.violations ?? checker.traits?.counterexample).toBeDefined();
});

test('guarantees that are passed as options instead of being recorded are an error', () => {
  expect(() => Reflect.apply(jobQueue, null, [{ effects: 'exactly-once' }])).toThrow('unknown option "effects"');
  expect(() => Reflect.apply(watch, null, [{ order: 'per-key' }])).toThrow('unknown option "order"');
});

test('a misspelled option of linearizability prevents a pass', () => {
  const { verdict } = checkShorts(linearizable('kv', { failedCAS: 'assert' } as never), [
    [0, 'invoke', 'read', {}],
    [0, 'ok', 'read', { value: null }],
  ]);
  expect(verdict).toEqual({ kind: 'undecided', why: 'unknown option "failedCAS"; did you mean failedCas?' });
});

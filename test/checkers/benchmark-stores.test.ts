import { expect, test } from 'vitest';
import type { Checker } from '../../checkers/checker.ts';
import { standalone } from '../../checkers/framework/property.ts';
import { isolated, linearizable } from '../../checkers/index.ts';
import { properties } from '../../checkers/properties/catalogue.ts';
import { transactionModels } from '../../checkers/transactions/model.ts';
import { generate } from '../bench/models/load.ts';
import { catalogue, subjects } from '../bench/models/subjects.ts';
import { checkEvents } from './properties/check-helpers.ts';

function checkerOf(model: string): Checker {
  const transactional = transactionModels.find((name) => name === model);
  if (transactional !== undefined) return isolated(transactional);
  return standalone(properties.get(model)?.checker ?? linearizable(model));
}

test('the benchmark has a store for every model of the catalogue', () => {
  expect(new Set(subjects.map(({ model }) => model))).toEqual(new Set(catalogue));
});

test.each(subjects)('$name passes, unless a violation is planted', ({ model, store }) => {
  const verdictOf = (timeouts: number, turnover: boolean, violation: boolean) =>
    checkEvents(checkerOf(model), generate(store, { operations: 300, timeouts, turnover, violation }).events).verdict;
  expect(verdictOf(0, false, false)).toEqual({ kind: 'pass' });
  expect(verdictOf(0.03, false, false)).toEqual({ kind: 'pass' });
  expect(verdictOf(0.03, true, false)).toEqual({ kind: 'pass' });
  expect(verdictOf(0.03, false, true)).toMatchObject({ kind: 'violation' });
});

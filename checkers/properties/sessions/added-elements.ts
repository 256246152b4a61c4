import type { Checker } from '../../checker.ts';
import { byKey } from '../../framework/keyed.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import { FAILED, OK } from '../../history/history.ts';
import { canonical } from '../../history/tables/values.ts';
import { onlyWritten } from '../../traits.ts';
import { pass } from '../../verdict.ts';

const spec: PropertySpec = {
  name: 'added-elements',
  summary: 'sets: every element that is read was added',
  promise: onlyWritten,
  writes: ['add'],
  reads: ['read'],
  perKey: true,
  keySubsets: true,
  violations: {
    phantom: {
      kind: 'phantom value',
      headline: 'A read[ of {key}] returned an element that was never added',
      what: 'reads with a phantom element',
    },
  },
};

/** Finds an element that no client added, or whose add failed. Session guarantees allow that. */
export const addedElements = (): Checker =>
  property(spec, (history, budget, { violations }) => {
    const [add, read] = ['add', 'read'].map((name) => history.names.find(name));
    for (const { operations } of byKey(history)) {
      const adds = operations.filter((op) => history.f[op] === add && history.outcome[op] !== FAILED);
      const added = new Set(Array.from(adds, (op) => canonical(history.operation(op).input ?? null)));
      for (const op of operations) {
        budget.step();
        if (history.f[op] !== read || history.outcome[op] !== OK) continue;
        const { key = null, output } = history.operation(op);
        const phantom = Array.isArray(output) ? output.map(canonical).find((one) => !added.has(one)) : undefined;
        if (phantom === undefined) continue;
        const why = `${phantom} was read from ${canonical(key)}, but was never added`;
        violations.add('phantom', op, () => ({ why, operations: [op] }));
      }
    }
    return { verdict: violations.any ? violations.verdict(history) : pass, details: violations.details(history) };
  });

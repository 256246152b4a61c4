import { expect, test } from 'vitest';
import { checkLinearizability } from '../../../../checkers/linearizability/linearizability.ts';
import { registerBeam } from '../../../../checkers/linearizability/monitors/register/beam.ts';
import { models } from '../../../../checkers/models/models.ts';
import { generatedHistory } from '../../../bench/checkers/generator.ts';
import { sweep } from '../../sweep.ts';
import { explainable } from '../brute-force.ts';
import { generated } from '../generated.ts';
import { objects } from '../objects.ts';
import { agreesWithDefinition, decide, noCounts } from './agreement.ts';

test.for(['register', 'cas-register'])(
  '%s: finds a valid order for nearly all legal histories, and for no other',
  (name) => {
    const object = { ...objects.find(({ model }) => model === name)!, keyed: false };
    const counts = noCounts();
    let legal = 0;
    for (let seed = 1; seed <= sweep(1500); seed++) {
      const calls = generated(object, seed, 9);
      agreesWithDefinition({ monitor: registerBeam, object, calls }, counts);
      legal += Number(explainable(object, calls, { failedCas: 'ignore' }));
    }
    expect(counts.illegal).toBe(0);
    expect(counts.notApplicable).toBeGreaterThan(legal / 10);
    expect(counts.legal).toBeGreaterThan(0.95 * legal);
  },
);

test('leaves an operation that a register does not have to the model, even an indeterminate one', () => {
  const object = objects.find(({ model }) => model === 'register')!;
  const cas = { f: 'cas', input: [1, 2], outcome: 'unknown', invokedAt: 1, returnedAt: Infinity } as const;
  expect(decide({ monitor: registerBeam, object, calls: [cas] })).toBeUndefined();
});

const fiveValues = {
  ...({ name: '', object: 'cell', model: 'kv', values: 5, operations: 3000, processes: 10 } as const),
  mix: { read: 0.4, write: 0.3, cas: 0.3 },
};

const outcomesOf = (history: ReturnType<typeof generatedHistory>, searchOnly: boolean) =>
  checkLinearizability(models.get('kv')!, history, { searchOnly, explain: 0 }).perKey;

test('agrees with the search on long histories with timeouts and wrong reads', () => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= sweep(12); seed++) {
    const history = generatedHistory({ ...fiveValues, keys: 10, unknown: (seed % 3) / 20, lieAt: 0.5, lies: 5 }, seed);
    const found = outcomesOf(history, false);
    expect(found.map(({ kind }) => kind)).toEqual(outcomesOf(history, true).map(({ kind }) => kind));
    for (const { kind, procedure } of found) seen.add(`${kind} by ${procedure}`);
  }
  expect(seen).toEqual(new Set(['pass by register-beam', 'pass by search', 'violation by search']));
});

test('leaves a contended key to the search', () => {
  const history = generatedHistory({ ...fiveValues, operations: 500, processes: 40 }, 1);
  expect(outcomesOf(history, false)).toMatchObject([{ kind: 'pass', procedure: 'search' }]);
});

import { describe, expect, test } from 'vitest';
import type { History } from '../../../checkers/history/history.ts';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import type { FailedCas } from '../../../checkers/linearizability/part.ts';
import { models } from '../../../checkers/models/models.ts';
import { sweep } from '../sweep.ts';
import { explainable, replays } from './brute-force.ts';
import { knownBy } from './explain/known-by.ts';
import { generated } from './generated.ts';
import { objects } from './objects.ts';
import { type Call, inOrder, record } from './recording.ts';

const perModel = sweep(1000);
const maxCalls = 7;
/** Explaining is slower than deciding, so evidence is checked for only one in this many histories. */
const explainedEvery = 10;
/** Seeds 1 to `perModel` of each model; another base tests other histories. */
const seedBase = Number(process.env.FAULTLINE_SEED ?? 0);

/** The options for checking one history, and the brute-force verdict. */
interface CheckMode {
  readonly seed: number;
  readonly failedCas: FailedCas;
  readonly legal: boolean;
  readonly searchOnly: boolean;
}

describe('procedures and search agree with the definition', () => {
  test('every model has a reference object', () => {
    expect(objects.map(({ model }) => model).sort()).toEqual([...models.keys()].sort());
  });

  for (const object of objects) {
    const meanings = ['cas-register', 'kv'].includes(object.model)
      ? (['ignore', 'assert'] as const)
      : (['ignore'] as const);
    for (const failedCas of meanings) {
      test(`${object.model}, failed compare-and-sets: ${failedCas}`, { timeout: 3_600_000 }, () => {
        const count = { legal: 0, illegal: 0 };
        for (let seed = seedBase + 1; seed <= seedBase + perModel; seed++) {
          const legal = compare(seed, failedCas);
          count[legal ? 'legal' : 'illegal']++;
        }
        if (process.env.FAULTLINE_SWEEP) console.log(`${object.model} (${failedCas})`, JSON.stringify(count));
        expect(count.legal).toBeGreaterThan(perModel / 8);
        expect(count.illegal).toBeGreaterThan(perModel / 8);
      });
    }

    /** Checks one history in every mode, fails if the verdicts differ, and verifies the evidence. */
    function compare(seed: number, failedCas: 'ignore' | 'assert'): boolean {
      const calls = generated(object, seed, maxCalls);
      const history = record(calls);
      const legal = explainable(object, calls, { failedCas });
      for (const searchOnly of [false, true]) verify(calls, history, { seed, failedCas, legal, searchOnly });
      return legal;
    }

    function verify(calls: readonly Call[], history: History, { seed, failedCas, legal, searchOnly }: CheckMode): void {
      const explain = !searchOnly && seed % explainedEvery === 0 ? 1 : 0;
      const options = { failedCas, linearizations: true, searchOnly, explain, vacuous: 'pass' } as const;
      const found = checkLinearizability(models.get(object.model)!, history, options);
      const context = () => `seed ${seed}: ${JSON.stringify(inOrder(calls))}\n${JSON.stringify(found)}`;
      if (found.verdict.kind !== (legal ? 'pass' : 'violation')) throw new Error(`the verdict is wrong; ${context()}`);
      for (const key of found.perKey) {
        if (key.kind === 'pass') {
          const replay = replays(object, calls, key.key, key.linearization!, { failedCas });
          if (!replay) throw new Error(`the linearization cannot be replayed; ${context()}`);
        }
        if (key.kind !== 'violation') continue;
        const { operation, unexplained, prefix } = key.explanation;
        if (prefix === undefined || operation !== unexplained) continue;
        const before = knownBy(calls, inOrder(calls)[operation]!.returnedAt, false);
        if (!replays(object, before, key.key, prefix, { failedCas }))
          throw new Error(`the prefix cannot be replayed; ${context()}`);
      }
    }
  }
});

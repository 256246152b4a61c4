import { describe, expect, test } from 'vitest';
import { headline } from '../../../../checkers/linearizability/explain/headline.ts';
import { checkLinearizability } from '../../../../checkers/linearizability/linearizability.ts';
import { models } from '../../../../checkers/models/models.ts';
import { sweep } from '../../sweep.ts';
import { explainable } from '../brute-force.ts';
import { generated } from '../generated.ts';
import { objects } from '../objects.ts';
import { type Call, inOrder, record } from '../recording.ts';
import { knownBy } from './known-by.ts';

const perModel = sweep(120);
const maxCalls = 7;

describe('the operation that a violation names is the first whose completion proves it', () => {
  for (const object of objects) {
    const meanings = ['cas-register', 'kv'].includes(object.model)
      ? (['ignore', 'assert'] as const)
      : (['ignore'] as const);
    for (const failedCas of meanings) {
      test(`${object.model}, failed compare-and-sets: ${failedCas}`, () => {
        const count = { violations: 0, failures: 0 };
        for (let seed = 1; seed <= perModel; seed++) {
          const calls = generated(object, seed, maxCalls);
          for (const searchOnly of [false, true]) expectEarliestOperation(calls, searchOnly, count, `seed ${seed}`);
          expectEarliestKey(calls, `seed ${seed}`);
        }
        expect(count.violations).toBeGreaterThan(perModel / 8);
      });

      /** With several keys, and also with brief explanations, the reported operation must complete a proof. */
      function expectEarliestKey(calls: readonly Call[], seed: string): void {
        const history = record(calls);
        const numbered = inOrder(calls);
        for (const explain of [0, 1]) {
          const found = checkLinearizability(models.get(object.model)!, history, { failedCas, explain });
          const violated = found.perKey.filter((key) => key.kind === 'violation');
          const first = headline(history, violated);
          if (first === undefined || found.verdict.kind !== 'violation') return;
          const { operation, why } = first.explanation;
          const { returnedAt } = numbered[operation]!;
          const context = `${seed}, ${explain}: ${JSON.stringify(numbered)}\n${JSON.stringify(found)}`;
          const legalBy = (inclusive: boolean) =>
            explainable(object, knownBy(calls, returnedAt, inclusive), { failedCas });
          // A brief explanation may rely on later results.
          const known = { failedCas, upTo: { moment: returnedAt, inclusive: true } };
          const proves = explain === 0 ? !explainable(object, calls, known) : !legalBy(true);
          if (!proves) throw new Error(`it proves nothing; ${context}`);
          if (explain === 1 && !legalBy(false)) throw new Error(`another key was first; ${context}`);
          expect(why, context).toContain(`(index ${history.index(operation)}`);
          expect(found.verdict.why, context).toContain(why);
          expect(found.verdict.operations, context).toContain(history.index(operation));
          if (violated.length > 1) expect(found.verdict.why).toContain('1 more key has a violation');
        }
      }

      function expectEarliestOperation(
        calls: readonly Call[],
        searchOnly: boolean,
        count: { violations: number; failures: number },
        seed: string,
      ): void {
        const history = record(calls);
        const { perKey } = checkLinearizability(models.get(object.model)!, history, { failedCas, searchOnly });
        for (const key of perKey) {
          if (key.kind !== 'violation') continue;
          const { operation, unexplained, involved, why, paragraph, shrunk } = key.explanation;
          const last = inOrder(calls)[operation]!;
          const context = `${seed}: ${JSON.stringify(inOrder(calls))}\n${JSON.stringify(key.explanation)}`;
          const legalBy = (inclusive: boolean) =>
            explainable(object, knownBy(calls, last.returnedAt, inclusive), {
              failedCas,
              ...(object.keyed ? { key: { is: key.key } } : {}),
            });
          if (!legalBy(false)) throw new Error(`it was illegal before; ${context}`);
          if (legalBy(true)) throw new Error(`it is legal even so; ${context}`);
          expect(involved, context).toContain(operation);
          const place = `(index ${history.index(operation)}`;
          expect(why, context).toContain(place);
          expect(paragraph, context).toContain(place);
          if (operation === unexplained) expect(shrunk?.core, context).toContain(operation);
          count.violations++;
          if (last.outcome === 'failed') count.failures++;
        }
      }
    }
  }
});

import { describe, expect, test } from 'vitest';
import { linearizationPoints } from '../../../checkers/linearizability/points.ts';
import { models } from '../../../checkers/models/models.ts';
import { sweep } from '../sweep.ts';
import { explainable, replays } from './brute-force.ts';
import { knownBy } from './explain/known-by.ts';
import { generated } from './generated.ts';
import { objects } from './objects.ts';
import { inOrder, record } from './recording.ts';

const perModel = sweep(200);
const maxCalls = 7;
const failedCas = 'ignore';

describe('the points of an object', () => {
  for (const object of objects) {
    test(`${object.model}: an order that its definition allows, as far as there is one`, { timeout: 3_600_000 }, () => {
      const count = { legal: 0, illegal: 0 };
      for (let seed = 1; seed <= perModel; seed++) {
        const calls = generated(object, seed, maxCalls);
        const history = record(calls);
        const key = inOrder(calls).find(({ outcome }) => outcome !== 'failed')?.key;
        const points = linearizationPoints(models.get(object.model)!, history, key === undefined ? {} : { key });
        if (points === undefined) continue;
        const context = `seed ${seed}: ${JSON.stringify(inOrder(calls))}\n${JSON.stringify(points)}`;
        const legal = explainable(object, calls, { failedCas, ...(object.keyed ? { key: { is: key } } : {}) });
        expect(points.legal, context).toBe(legal);
        count[legal ? 'legal' : 'illegal']++;

        let before = 0;
        for (const { operation, atNs } of points.steps) {
          expect(atNs, context).toBeGreaterThanOrEqual(Math.max(before, history.invokedNs[operation]!));
          expect(atNs, context).toBeLessThanOrEqual(history.completedNs[operation]!);
          before = atNs;
        }
        const order = points.steps.map(({ operation }) => operation);
        if (legal) {
          expect(points.refused, context).toEqual([]);
          expect(replays(object, calls, key, order, { failedCas }), context).toBe(true);
          continue;
        }
        const [{ operation: unexplained, why } = { operation: -1, why: '' }] = points.refused;
        // Its result may be legal where others needed it, yet incompatible with what they observed next.
        if (!order.includes(unexplained)) expect(why, context).toBeTypeOf('string');
        const known = knownBy(calls, inOrder(calls)[unexplained]!.returnedAt, false);
        expect(replays(object, known, key, order, { failedCas }), context).toBe(true);
      }
      expect(count.legal).toBeGreaterThan(perModel / 8);
      expect(count.illegal).toBeGreaterThan(perModel / 8);
    });
  }

  test('returns only the last steps of a long order, with the state before them', () => {
    const calls = Array.from({ length: 10 }, (_, at) => ({
      f: 'write',
      input: at,
      outcome: 'ok' as const,
      invokedAt: 2 * at,
      returnedAt: 2 * at + 1,
    }));
    const points = linearizationPoints(models.get('register')!, record(calls), { stepsMax: 3 });
    expect(points).toMatchObject({ legal: true, omitted: 7, initial: '6' });
    expect(points?.steps.map(({ state }) => state)).toEqual(['7', '8', '9']);
  });
});

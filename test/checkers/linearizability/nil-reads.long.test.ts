import { describe, expect, test } from 'vitest';
import { headline } from '../../../checkers/linearizability/explain/headline.ts';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import { models } from '../../../checkers/models/models.ts';
import { sweep } from '../sweep.ts';
import { explainable } from './brute-force.ts';
import { generated } from './generated.ts';
import { objects } from './objects.ts';
import { type Call, inOrder, record } from './recording.ts';

const perModel = sweep(300);
const maxCalls = 7;

/** Makes a read of nil indeterminate, so that it may have read anything. */
function asIndeterminate(call: Call): Call {
  if (call.f !== 'read' || call.outcome !== 'ok' || call.output !== null) return call;
  const { output: _, ...rest } = call;
  return { ...rest, outcome: 'unknown', returnedAt: Number.POSITIVE_INFINITY };
}

describe('reads that returned nil', () => {
  test('never excuse a lost counter', () => {
    const object = objects.find(({ model }) => model === 'counter')!;
    const model = models.get('counter')!;
    let lost = 0;
    for (let seed = 1; seed <= perModel; seed++) {
      const calls = generated(object, seed, maxCalls).map((call) =>
        call.f === 'read' && call.output === 1 ? { ...call, output: null } : call,
      );
      const legal = explainable(object, calls, { failedCas: 'ignore' });
      for (const nilReads of ['absent', 'unknown'] as const) {
        const { verdict } = checkLinearizability(model, record(calls), { nilReads, vacuous: 'pass' });
        expect(verdict.kind, `seed ${seed}`).toBe(legal ? 'pass' : 'violation');
        expect(JSON.stringify(verdict)).not.toContain('--nil-reads');
      }
      if (!legal && explainable(object, calls.map(asIndeterminate), { failedCas: 'ignore' })) lost++;
    }
    expect(lost).toBeGreaterThan(0);
  });

  test.each(['register', 'cas-register', 'kv'])('are unconstrained if nil means "unknown": %s', (name) => {
    const object = objects.find(({ model }) => model === name)!;
    const model = models.get(name)!;
    const count = { legal: 0, illegal: 0, resting: 0 };
    for (let seed = 1; seed <= perModel; seed++) {
      const calls = generated(object, seed, maxCalls);
      const history = record(calls);
      const context = `seed ${seed}: ${JSON.stringify(inOrder(calls))}`;
      const legal = explainable(object, calls.map(asIndeterminate), { failedCas: 'ignore' });
      for (const searchOnly of [false, true]) {
        const options = { nilReads: 'unknown', vacuous: 'pass', explain: 0, searchOnly } as const;
        expect(checkLinearizability(model, history, options).verdict.kind, context).toBe(legal ? 'pass' : 'violation');
      }
      count[legal ? 'legal' : 'illegal']++;

      const { perKey, verdict } = checkLinearizability(model, history);
      const violated = perKey.flatMap((key) => (key.kind === 'violation' ? [key] : []));
      for (const { key, restsOnNilReads = false } of violated) {
        const own = calls.filter((call) => JSON.stringify(call.key) === JSON.stringify(key)).map(asIndeterminate);
        expect(restsOnNilReads, context).toBe(explainable(object, own, { failedCas: 'ignore' }));
        if (restsOnNilReads) count.resting++;
      }
      const hasNote = verdict.kind === 'violation' && verdict.why.includes('--nil-reads unknown');
      expect(hasNote, context).toBe(headline(history, violated)?.restsOnNilReads === true);
    }
    expect(count.legal).toBeGreaterThan(perModel / 8);
    expect(count.illegal).toBeGreaterThan(perModel / 8);
    expect(count.resting).toBeGreaterThan(0);
  });
});

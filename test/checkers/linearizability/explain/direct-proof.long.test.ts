import { expect, test } from 'vitest';
import { upTo } from '../../../../checkers/linearizability/explain/cuts.ts';
import { type ValueReason, valueReason } from '../../../../checkers/linearizability/explain/value-reason.ts';
import { checkLinearizability } from '../../../../checkers/linearizability/linearizability.ts';
import { models } from '../../../../checkers/models/models.ts';
import { sweep } from '../../sweep.ts';
import { explainable } from '../brute-force.ts';
import { generated } from '../generated.ts';
import { objects } from '../objects.ts';
import { Random } from '../random.ts';
import { type Call, record } from '../recording.ts';
import { callsOf, subproblemsOf } from './subproblems.ts';

const casRegister = objects.find(({ model }) => model === 'cas-register')!;

/** Short calls with random results on three values. Many time out, so that values can be restored. */
function randomCalls(seed: number): Call[] {
  const random = new Random(seed);
  const overwritten: Call[] = [
    { f: 'write', input: 0, outcome: 'ok', invokedAt: -6, returnedAt: -5 },
    { f: 'write', input: 0, outcome: 'unknown', invokedAt: -4, returnedAt: Number.POSITIVE_INFINITY },
    { f: 'write', input: 1, outcome: 'ok', invokedAt: -2, returnedAt: -1 },
  ];
  const calls = Array.from({ length: 4 + random.below(3) }, (_, at): Call => {
    const f = random.pick(['read', 'read', 'write', 'write', 'cas']);
    const invokedAt = at + random.fraction();
    const value = random.pick([null, 0, 0, 0, 1, 1]);
    const input = f === 'cas' ? [random.pick([0, 1, 2]), value] : value;
    if (f !== 'read' && random.chance(0.3))
      return { f, input, outcome: 'unknown', invokedAt, returnedAt: Number.POSITIVE_INFINITY };
    const common = { f, outcome: 'ok', invokedAt, returnedAt: invokedAt + 1.5 * random.fraction() } as const;
    if (f === 'read') return { ...common, output: value };
    return f === 'cas' ? { ...common, input, result: random.chance(0.6) } : { ...common, input };
  });
  return seed % 3 === 0 ? [...overwritten, ...calls] : calls;
}

function ruleOf(reason: ValueReason): string {
  if (reason.kind === 'unwritten') return 'unwritten';
  if (reason.blocked.length > 0) return 'blocked';
  if (reason.spent === undefined) return 'returned';
  return reason.spent.after === undefined ? 'spent' : 'spent after another value';
}

test('brute force finds no order for any prefix that has a reason', () => {
  const rules = new Set<string>();
  for (let seed = 1; seed <= sweep(2000); seed++) {
    const calls = randomCalls(seed);
    const whole = subproblemsOf('cas-register', calls)[0]!;
    for (const [at, event] of whole.part.events.entries()) {
      if ((event & 1) === 0) continue;
      const prefix = upTo(whole, at + 1);
      const reason = valueReason(prefix, whole);
      if (reason === undefined) continue;
      if (explainable(casRegister, callsOf(prefix, calls), { failedCas: 'ignore' }))
        throw new Error(`seed ${seed}: a legal prefix has the reason ${JSON.stringify(reason)}`);
      // After the first violation, any argument would be vacuously right.
      rules.add(ruleOf(reason));
      break;
    }
  }
  expect([...rules].sort()).toEqual(['blocked', 'returned', 'spent', 'spent after another value', 'unwritten']);
});

test.each(objects)('explaining only the verdict of a $model does not change it', (object) => {
  const model = models.get(object.model)!;
  let violations = 0;
  for (let seed = 1; seed <= sweep(40); seed++) {
    const history = record(generated(object, seed, 7), false);
    const { verdict } = checkLinearizability(model, history);
    expect(checkLinearizability(model, history, { explain: 'verdict' }).verdict, `seed ${seed}`).toEqual(verdict);
    if (verdict.kind === 'violation') violations++;
  }
  expect(violations).toBeGreaterThan(0);
});

test('a direct proof is not shrunk if only the verdict is explained', () => {
  const calls: Call[] = [
    { f: 'write', input: 1, outcome: 'ok', invokedAt: 0, returnedAt: 1 },
    { f: 'read', output: null, outcome: 'ok', invokedAt: 2, returnedAt: 3 },
  ];
  const [key] = checkLinearizability(models.get('register')!, record(calls), { explain: 'verdict' }).perKey;
  expect(key).toMatchObject({ explanation: { anomaly: 'stale read', proof: [0, 1], shrunk: undefined } });
});

import { expect, test } from 'vitest';
import { prepareSearch } from '../../../../checkers/linearizability/explain/decider.ts';
import { split } from '../../../../checkers/linearizability/part.ts';
import { Cell } from '../../../../checkers/linearizability/search/cell.ts';
import { doubleGrant, staleValue } from '../../../../checkers/linearizability/search/plain-contradictions.ts';
import { timingOf } from '../../../../checkers/linearizability/search/timing.ts';
import { models } from '../../../../checkers/models/models.ts';
import { sweep } from '../../sweep.ts';
import { explainable } from '../brute-force.ts';
import { generated } from '../generated.ts';
import { objects, type SequentialObject } from '../objects.ts';
import { Random } from '../random.ts';
import { type Call, inOrder, record } from '../recording.ts';
import { decide } from './deciding.ts';

function objectWith(model: string, randomCall: SequentialObject['randomCall']): SequentialObject {
  return { ...objects.find((object) => object.model === model)!, keyed: false, randomCall };
}

function kvCall(random: Random) {
  const value = random.below(5);
  const cas = { f: 'cas', input: [random.pick([null, null, 0, 1, 2]), value] };
  const write = { f: 'write', input: value };
  return random.pick([{ f: 'read' }, { f: 'delete' }, { f: 'delete' }, write, write, cas, cas]);
}

const lockCalls = (owners: readonly string[], leaseShare: number) => (random: Random) => {
  const owner = random.pick(owners);
  if (random.chance(0.3))
    return { f: random.pick(['release', 'release', 'renew']), input: { owner, token: 1 + random.below(3) } };
  const lease = { ttlMs: random.pick([1, 4, 12]), startsAt: random.pick(['grant', 'request']) };
  return { f: 'acquire', input: { owner, ...(random.chance(leaseShare) && lease) } };
};

const locks = ['owner-mutex', 'fenced-mutex'].flatMap((model) => [
  objectWith(model, lockCalls(['a', 'b', 'c', 'd'], 0.8)),
  objectWith(model, lockCalls(['a', 'b'], 0)),
]);

const timedOut = ({ output: _, result: __, ...call }: Call): Call => ({
  ...call,
  outcome: 'unknown',
  returnedAt: Infinity,
});

test.for([objectWith('kv', kvCall), ...locks])(
  'the search of $model agrees with the definition if many early calls time out (%#)',
  { timeout: 600_000 },
  (object) => {
    // The definition tries every token for every grant.
    const runs = sweep(object.model === 'fenced-mutex' ? 300 : 4000);
    let legalCount = 0;
    for (let seed = 1; seed <= runs; seed++) {
      const random = new Random(seed);
      const earlier = generated(object, -seed, 3).map((call) =>
        timedOut({ ...call, invokedAt: call.invokedAt - 1000 }),
      );
      const later = generated(object, seed, 6).map((call) => {
        const isFlipped = typeof call.result === 'boolean' && object.model !== 'fenced-mutex' && random.chance(0.3);
        if (isFlipped) return { ...call, result: !call.result };
        return call.f === 'acquire' && call.outcome === 'ok' && random.chance(0.3) ? { ...call, result: false } : call;
      });
      const calls = [...earlier, ...later];
      const { legal } = decide(models.get(object.model)!, record(calls));
      expect(legal, JSON.stringify(inOrder(calls))).toBe(explainable(object, calls, { failedCas: 'ignore' }));
      legalCount += Number(legal);
    }
    expect(legalCount).toBeGreaterThan(runs / 5);
    expect(legalCount).toBeLessThan(0.95 * runs);
  },
);

function plainContradictionOf(object: SequentialObject, calls: readonly Call[]) {
  const model = models.get(object.model)!;
  const history = record(calls);
  const [part] = split(history, model.partition, 'ignore');
  if (part === undefined) return undefined;
  const { window, classes, transitions } = prepareSearch({ history, part, model, initial: model.initial })!;
  const timing = timingOf(window, window.events.length);
  if (object.model !== 'kv') return doubleGrant(window, classes, timing);
  return staleValue(window, Cell.of(window, classes.effects, transitions)!, timing);
}

test.for([objectWith('kv', kvCall), ...locks])(
  'a plain contradiction of $model is illegal by the definition (%#)',
  { timeout: 600_000 },
  (object) => {
    let found = 0;
    for (let seed = 1; seed <= sweep(6000); seed++) {
      const random = new Random(seed);
      const calls = generated(object, seed, 7).map((call) => {
        if (call.outcome !== 'ok' || random.chance(0.5)) return call;
        if (call.f === 'read') return { ...call, output: random.pick([null, 0, 1, 2]) };
        return call.f === 'acquire' ? { ...call, result: 1 + random.below(3) } : call;
      });
      if (plainContradictionOf(object, calls) === undefined) continue;
      expect(explainable(object, calls, { failedCas: 'ignore' }), JSON.stringify(inOrder(calls))).toBe(false);
      found++;
    }
    expect(found).toBeGreaterThan(30);
  },
);

import { describe, expect, test } from 'vitest';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import { models } from '../../../checkers/models/models.ts';
import { checkSequential } from '../../../checkers/sequential/sequential.ts';
import { generated } from '../linearizability/generated.ts';
import { objects } from '../linearizability/objects.ts';
import { Random } from '../linearizability/random.ts';
import { sweep } from '../sweep.ts';
import { clientsOf, recordShared, sequentiallyExplainable, shared } from './brute-force.ts';

const perModel = sweep(600);
const maxCalls = 8;
const untimed = objects.filter(({ model }) => !models.get(model)!.timed);

describe('sequential consistency agrees with its definition', () => {
  for (const object of untimed) {
    const meanings = ['cas-register', 'kv'].includes(object.model)
      ? (['ignore', 'assert'] as const)
      : (['ignore'] as const);
    for (const failedCas of meanings) {
      test(`${object.model}, failed compare-and-sets: ${failedCas}`, { timeout: 3_600_000 }, () => {
        const count = { pass: 0, violation: 0, undecided: 0 };
        for (let seed = 1; seed <= perModel; seed++) {
          const calls = shared(generated(object, seed, maxCalls), new Random(seed));
          const history = recordShared(calls);
          const model = models.get(object.model)!;
          const found = checkSequential(model, history, { failedCas, vacuous: 'pass' });
          const legal = sequentiallyExplainable(object, calls, failedCas);
          const context = `seed ${seed}: ${JSON.stringify(calls)}\n${JSON.stringify(found)}`;
          if (found.verdict.kind !== (legal ? 'pass' : 'violation')) throw new Error(`wrong; ${context}`);
          if (legal && !inProgramOrder(found.order!, calls)) throw new Error(`out of order; ${context}`);
          // Linearizability is stronger (Herlihy and Wing 1990, section 3.3).
          if (!legal && checkLinearizability(model, history, { failedCas }).verdict.kind === 'pass') {
            throw new Error(`linearizable, but not sequentially consistent; ${context}`);
          }
          count[found.verdict.kind]++;
        }
        expect(count.pass).toBeGreaterThan(perModel / 8);
        expect(count.violation).toBeGreaterThan(perModel / 20);
      });
    }
  }
});

/** Each definite operation once, and those of a client in its own order. */
function inProgramOrder(order: readonly number[], calls: ReturnType<typeof shared>): boolean {
  const clients = clientsOf(calls);
  const last = new Map<string, number>();
  for (const op of order) {
    const client = clients[op]!;
    if ((last.get(client) ?? -1) >= op) return false;
    last.set(client, op);
  }
  return calls.every(({ call }, op) => call.outcome !== 'ok' || order.includes(op));
}

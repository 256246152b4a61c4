import { describe, expect, test } from 'vitest';
import { lawsOf } from '../../../../checkers/linearizability/explain/laws/registry.ts';
import { shrink } from '../../../../checkers/linearizability/explain/shrink.ts';
import type { Subproblem } from '../../../../checkers/linearizability/procedure.ts';
import { proceduresFor } from '../../../../checkers/linearizability/procedures.ts';
import { atOnce } from '../../../../checkers/linearizability/turns.ts';
import { sweep } from '../../sweep.ts';
import { explainable } from '../brute-force.ts';
import { generated } from '../generated.ts';
import { objects, type SequentialObject } from '../objects.ts';
import { type Call, inOrder } from '../recording.ts';
import { callsOf, deciderOf, objectOf, projected, subproblemsOf } from './subproblems.ts';

const perModel = sweep(100);
const maxCalls = 8;

/** Times in these histories are event positions, so removing events shifts them, which would affect leases. */
const withoutLeases = (calls: readonly Call[]): Call[] =>
  calls.map((call) => {
    const input = call.input as { owner?: string; ttlMs?: number } | undefined;
    if (input?.ttlMs === undefined) return call;
    const { ttlMs: _, ...rest } = input;
    return { ...call, input: rest };
  });

const meanings = ({ model }: SequentialObject) =>
  ['cas-register', 'kv'].includes(model) ? (['ignore', 'assert'] as const) : (['ignore'] as const);

/** The deciding procedure's core, as `explain` passes it on; empty if the search decides. */
function coreOf(subproblem: Subproblem): number[] {
  for (const procedure of proceduresFor(subproblem.model)) {
    const decision = procedure.decide(subproblem, () => {});
    if (decision?.kind === 'illegal') return decision.core.map((op) => subproblem.part.ops[op]!);
    if (decision !== undefined) return [];
  }
  return [];
}

describe('a shrunk history is illegal and minimal', () => {
  for (const object of objects) {
    for (const failedCas of meanings(object)) {
      for (const truncateAbove of [48, 0]) {
        test(`${object.model}, failed compare-and-sets: ${failedCas}, prefix truncated above ${truncateAbove}`, () => {
          const sizes: number[] = [];
          for (let seed = 1; sizes.length < perModel && seed < 20 * perModel; seed++) {
            const calls = withoutLeases(generated(object, seed, maxCalls));
            for (const subproblem of subproblemsOf(object.model, calls, failedCas)) {
              if (!atOnce(deciderOf(subproblem).illegal(subproblem))) continue;
              sizes.push(verifyShrink(subproblem, calls, `seed ${seed}`));
            }
          }
          expect(sizes.length).toBeGreaterThan(perModel / 3);
          expect(Math.min(...sizes)).toBeLessThan(3);

          function verifyShrink(subproblem: Subproblem, calls: readonly Call[], seed: string): number {
            const decider = deciderOf(subproblem);
            const left = atOnce(
              shrink(subproblem, coreOf(subproblem), lawsOf(subproblem.model), decider, { truncateAbove }),
            );
            const own = objectOf(object, left.subproblem);
            const rest = projected(object.model, callsOf(left.subproblem, calls), left.facets);
            const meaning = { failedCas };
            const context = `${seed}: ${JSON.stringify(inOrder(calls))}\nleft ${JSON.stringify(rest)}`;
            if (explainable(own, rest, meaning)) throw new Error(`the shrunk history is legal; ${context}`);
            for (const [i, call] of rest.entries()) {
              if (call.outcome === 'unknown' || left.subproblem.part.ops[i] === left.anchor) continue;
              const weaker = rest.with(i, { ...call, outcome: 'unknown', returnedAt: Number.POSITIVE_INFINITY });
              if (!explainable(own, weaker, meaning)) throw new Error(`operation ${i} could be removed; ${context}`);
            }
            expect(left.minimal).toBe(true);
            return left.subproblem.part.ops.length;
          }
        });
      }
    }
  }
});

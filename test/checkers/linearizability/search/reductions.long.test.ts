import { describe, expect, test } from 'vitest';
import { DENIES } from '../../../../checkers/linearizability/search/effects.ts';
import { allReductions, type Reductions } from '../../../../checkers/linearizability/search/reductions.ts';
import type { AnyModel } from '../../../../checkers/models/model.ts';
import { models } from '../../../../checkers/models/models.ts';
import { sweep } from '../../sweep.ts';
import { explainable } from '../brute-force.ts';
import { generated } from '../generated.ts';
import { objects } from '../objects.ts';
import { inOrder, record } from '../recording.ts';
import { busyCalls, type Mix } from './busy.ts';
import { decide, none, type Variant } from './deciding.ts';

const perModel = sweep(200);
const names = Object.keys(allReductions) as (keyof Reductions)[];
const without = (name: keyof Reductions): Reductions => ({ ...allReductions, [name]: none[name] });
const only = (name: keyof Reductions): Reductions => ({ ...none, [name]: allReductions[name] });
const seeds = (count: number) => Array.from({ length: count }, (_, i) => i + 1);

describe('no reduction changes a verdict', () => {
  /** Fails unless the verdict is the same with no reductions, each alone, all, and all but one. */
  function compare(model: AnyModel, calls: ReturnType<typeof busyCalls>, context: string): boolean {
    const history = record(calls);
    const meanings = calls.some(({ f }) => f === 'cas') ? (['ignore', 'assert'] as const) : (['ignore'] as const);
    for (const failedCas of meanings) {
      const { legal } = decide(model, history, { failedCas, reductions: none });
      const variants = [
        ['all', allReductions] as const,
        ...names.map((name) => [`without ${name}`, without(name)] as const),
      ];
      const alone = names.map((name) => [`only ${name}`, only(name)] as const);
      for (const [name, reductions] of [...variants, ...alone]) {
        if (decide(model, history, { failedCas, reductions }).legal === legal) continue;
        throw new Error(`${context}, ${name}: should be ${legal}; ${JSON.stringify(inOrder(calls))}`);
      }
    }
    return decide(model, history).legal;
  }

  for (const object of objects) {
    test(`of ${object.model}`, { timeout: 3_600_000 }, () => {
      const model = models.get(object.model)!;
      const legal = seeds(perModel).filter((seed) => compare(model, generated(object, seed, 16), `seed ${seed}`));
      expect(legal.length).toBeGreaterThan(perModel / 8);
      expect(legal.length).toBeLessThan(perModel);
    });
  }

  test('of busy cells', { timeout: 3_600_000 }, () => {
    // Few of them need dominance: with half as many, a wrong comparison of used sets goes unnoticed.
    const count = sweep(900);
    const legal = seeds(count).filter((seed) => {
      const mix: Mix = {
        operations: 10 + (seed % 12),
        processes: 3 + (seed % 7),
        values: 2 + (seed % 3),
        reads: 0.4,
        writes: seed % 2 ? 0.3 : 0.15,
        unknown: seed % 3 ? 0 : 0.2,
        lies: seed % 4 ? 0.1 : 0,
      };
      return compare(models.get('cas-register')!, busyCalls(mix, seed), `busy, seed ${seed}`);
    });
    expect(legal.length).toBeGreaterThan(count / 6);
    expect(legal.length).toBeLessThan(count);
  });
});

describe('unsound reductions are caught by comparison with the definition', () => {
  const object = objects.find(({ model }) => model === 'cas-register')!;
  const casRegister = models.get('cas-register')!;
  type Input = { readonly kind: string };

  /** Whether any of many small histories gets a wrong verdict. */
  function isWrong(model: AnyModel, variant: Variant): boolean {
    const failedCas = variant.failedCas ?? 'assert';
    return seeds(4000).some((seed) => {
      const calls = generated(object, seed, 8);
      const { legal } = decide(model, record(calls), { ...variant, failedCas });
      return legal !== explainable(object, calls, { failedCas });
    });
  }

  test('none is wrong when nothing is changed', () => {
    expect(isWrong(casRegister, {})).toBe(false);
  });

  test('a write of the current value is linearized eagerly, like an observer', () => {
    const eager: AnyModel = {
      ...casRegister,
      observes: (input, seen) => (input as Input).kind === 'write' || casRegister.observes(input, seen),
    };
    expect(isWrong(eager, {})).toBe(true);
  });

  test('crashed writes of unread values are treated as equal, even if a denial distinguishes them (second)', () => {
    const alike: Variant = {
      reductions: { ...allReductions, unobservable: false },
      reclassify(classOf, part, { effects }) {
        const observed = classOf.filter((opClass, op) => part.definite[op] === 1 && effects.kinds[opClass] !== DENIES);
        const needed = new Set(Array.from(observed, (opClass) => effects.needs[opClass]));
        const unread = (opClass: number, op: number) =>
          opClass >= 0 && part.definite[op] === 0 && !needed.has(effects.makes[opClass]);
        const first = classOf.find(unread) ?? -1;
        for (const [op, opClass] of classOf.entries()) if (unread(opClass, op)) classOf[op] = first;
      },
    };
    expect(isWrong(casRegister, alike)).toBe(true);
  });

  test('a value is dead although a crashed compare-and-set may start from it (third)', () => {
    const ignoring: Reductions = {
      ...allReductions,
      deadWrites: (lookAhead, value, never) => lookAhead.neededBefore(value) === never,
    };
    const mix: Mix = { operations: 7, processes: 4, values: 5, reads: 0.3, writes: 0.4, matching: 1, unknown: 0.3 };
    let wrong = 0;
    for (const seed of seeds(1200)) {
      const calls = busyCalls(mix, seed).filter(
        ({ f, outcome, result }) => f !== 'cas' || outcome === 'unknown' || result,
      );
      const history = record(calls);
      const { legal } = decide(casRegister, history, { reductions: ignoring });
      const isLegal = explainable(object, calls, { failedCas: 'ignore' });
      if (legal !== isLegal) wrong++;
      expect(decide(casRegister, history).legal, `seed ${seed}`).toBe(isLegal);
    }
    expect(wrong).toBeGreaterThan(0);
  });
});

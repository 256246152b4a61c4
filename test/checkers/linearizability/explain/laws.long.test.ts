import { describe, expect, test } from 'vitest';
import type { Value } from '../../../../checkers/history/operation.ts';
import { prunedSuffixFrom, upTo } from '../../../../checkers/linearizability/explain/cuts.ts';
import { relevantTo } from '../../../../checkers/linearizability/explain/laws/columns.ts';
import { type Classified, classified, type Laws } from '../../../../checkers/linearizability/explain/laws/laws.ts';
import { lawsOf } from '../../../../checkers/linearizability/explain/laws/registry.ts';
import { GONE, KEPT, MAYBE, weakened } from '../../../../checkers/linearizability/part.ts';
import type { Subproblem } from '../../../../checkers/linearizability/procedure.ts';
import { atOnce } from '../../../../checkers/linearizability/turns.ts';
import { models } from '../../../../checkers/models/models.ts';
import { sweep } from '../../sweep.ts';
import { generated } from '../generated.ts';
import { objects, type SequentialObject } from '../objects.ts';
import { Random } from '../random.ts';
import { inOrder } from '../recording.ts';
import { deciderOf, subproblemsOf } from './subproblems.ts';

const perModel = sweep(600);

type Reduction = (subproblem: Classified, laws: Laws, random: Random) => Subproblem | undefined;

const without = ({ subproblem }: Classified, gone: readonly number[]): Subproblem => {
  const fate = new Uint8Array(subproblem.part.ops.length).fill(KEPT);
  for (const op of gone) fate[op] = GONE;
  return { ...subproblem, part: weakened(subproblem.part, fate) };
};

const reductions: Readonly<Record<string, Reduction>> = {
  'events after a cut are dropped': ({ subproblem }, _, random) =>
    upTo(subproblem, random.below(subproblem.part.events.length + 1)),
  'some operations become indeterminate': ({ subproblem }, _, random) => {
    const fate = Uint8Array.from(subproblem.part.ops, () => (random.chance(0.5) ? MAYBE : KEPT));
    return { ...subproblem, part: weakened(subproblem.part, fate) };
  },
  'some observers are dropped': (known, _, random) =>
    without(
      known,
      [...known.classOf.keys()].filter((op) => known.observer[known.classOf[op]!] === 1 && random.chance(0.5)),
    ),
  'redundant indeterminate operations are dropped': (known, { redundant }) =>
    redundant && without(known, redundant(known)),
  'some facets are dropped': (known, { facets, only }, random) =>
    facets && only!(known, new Set(facets(known).filter(() => random.chance(0.6))), known.subproblem.model),
  'only operations relevant to a core are kept': ({ subproblem }, _, random) => {
    const core = new Set([...subproblem.part.ops].filter(() => random.chance(0.4)));
    const fate = relevantTo(core, subproblem);
    return fate && { ...subproblem, part: weakened(subproblem.part, fate) };
  },
  'the history starts at an operation that determines the state': (known, { startsFrom }, random) => {
    const { part } = known.subproblem;
    const starts = [...part.ops.keys()].flatMap((op) => {
      const opClass = known.classOf[op]!;
      const start =
        part.definite[op] === 1 && startsFrom?.(known.inputs[opClass], known.seen[opClass], known.subproblem);
      return start ? [{ op, state: start.state }] : [];
    });
    if (starts.length === 0) return undefined;
    const { op, state } = random.pick(starts);
    return prunedSuffixFrom(known, op, state);
  },
};

/**
 * Uses the search as the oracle for legal histories and their reductions. Other tests compare it with the definition.
 */
describe('no reduction makes a legal history illegal', () => {
  for (const object of objects) {
    const meanings = ['cas-register', 'kv'].includes(object.model)
      ? (['ignore', 'assert'] as const)
      : (['ignore'] as const);
    for (const failedCas of meanings) {
      test(`${object.model}, failed compare-and-sets: ${failedCas}`, () => {
        const applied = new Map<string, number>();
        for (let seed = 1; seed <= perModel; seed++) tryAll(object, failedCas, seed, applied);
        const model = models.get(object.model)!;
        const { redundant, facets, startsFrom } = lawsOf(model);
        const possible = [redundant, facets, startsFrom, model.cell].filter((law) => law !== undefined);
        expect(applied.size).toBe(3 + possible.length);
        for (const [name, count] of applied) expect(count, name).toBeGreaterThan(perModel / 30);
      });
    }
  }
});

/** Initial values to try besides each object's default. */
const initialValues: Readonly<Record<string, readonly Value[]>> = {
  register: [0, 1],
  'cas-register': [0, 1],
  kv: [0, 'a'],
  counter: [2],
  mutex: [true],
  set: [[1]],
  'fifo-queue': [[0], [1, 0]],
  'unordered-queue': [[0], [0, 1]],
};

/** Reductions are applied one after the other, as a shrink does. */
function tryAll(object: SequentialObject, failedCas: 'ignore' | 'assert', seed: number, applied: Map<string, number>) {
  const random = new Random(seed);
  const fresh = random.pick([object.fresh, ...(initialValues[object.model] ?? [])]);
  const calls = generated({ ...object, fresh }, seed, 10);
  const start = fresh === object.fresh ? undefined : models.get(object.model)!.startingFrom(fresh);
  for (const asked of subproblemsOf(object.model, calls, failedCas)) {
    let subproblem = start?.kind === 'state' ? { ...asked, initial: start.state } : asked;
    if (atOnce(deciderOf(subproblem).illegal(subproblem))) continue;
    const laws = lawsOf(subproblem.model);
    const done: string[] = [];
    for (let round = 0; round < 5; round++) {
      const name = random.pick(Object.keys(reductions));
      const smaller = reductions[name]!(classified(subproblem)!, laws, random);
      if (smaller === undefined) continue;
      done.push(name);
      applied.set(name, (applied.get(name) ?? 0) + 1);
      if (atOnce(deciderOf(smaller).illegal(smaller))) {
        throw new Error(`seed ${seed}: ${JSON.stringify(inOrder(calls))}\nis made illegal: ${done.join(', then ')}`);
      }
      subproblem = smaller;
    }
  }
}

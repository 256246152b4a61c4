import { describe, expect, test } from 'vitest';
import { check } from '../../../checkers/check.ts';
import { type AnyModel, type Model, models } from '../../../checkers/index.ts';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import { findLawViolation } from '../../../checkers/user-model/laws.ts';
import { loadModel } from '../../../checkers/user-model/load.ts';
import { asModel } from '../../../checkers/user-model/shape.ts';
import { generated } from '../linearizability/generated.ts';
import { objects } from '../linearizability/objects.ts';
import { type Call, record } from '../linearizability/recording.ts';
import maxRegister from './max-register.ts';

const url = (file: string) => new URL(file, import.meta.url).href;
const own = (changes: Partial<Model<never, never, never>> | object = {}) =>
  ({ ...maxRegister, ...changes }) as unknown as AnyModel;

const raise = (at: number, input: number): Call => ({
  f: 'raise',
  input,
  outcome: 'ok',
  invokedAt: at,
  returnedAt: at + 1,
});
const read = (at: number, output: number): Call => ({
  f: 'read',
  output,
  outcome: 'ok',
  invokedAt: at,
  returnedAt: at + 1,
});
const legal = record([raise(0, 3), raise(2, 1), read(4, 3)]);
const illegal = record([raise(0, 3), raise(2, 1), read(4, 1)]);

describe('a user-defined model', () => {
  test('checks histories as its file specifies', async () => {
    const loaded = await loadModel(url('./max-register.ts'));
    if (loaded.kind === 'refused') throw new Error(loaded.why);
    expect((await check(loaded.model, legal)).verdict).toEqual({ kind: 'pass' });
    const { verdict } = await check(loaded.model, illegal);
    expect(verdict).toMatchObject({ kind: 'violation', why: expect.stringMatching(/1/) });
  });

  test('must not reuse the name of a built-in model', async () => {
    expect(await loadModel(url('../../../checkers/models/mutex.ts'))).toMatchObject({
      kind: 'refused',
      why: '"mutex" is the name of a built-in model; choose another name',
    });
  });

  test.each([
    ['./no-such-model.ts', /Cannot find module/],
    [
      '../../../checkers/models/value.ts',
      /must be the default export or the only one; the module exports field, keyOf, same, show/,
    ],
    ['../linearizability/random.ts', /a model must be an object .*, got a function/],
  ])('%s is refused', async (file, why) => {
    expect(await loadModel(url(file))).toMatchObject({ kind: 'refused', why: expect.stringMatching(why) });
  });

  test('is rejected if it lacks members, which are listed', () => {
    expect(asModel({ ...maxRegister, observes: undefined, partition: 'keys', step: 7 })).toEqual({
      kind: 'refused',
      why:
        "the model is incomplete: partition is a string (expected 'key', 'whole' or a function); step is a number (expected a function " +
        'of a state, an input and a response); observes is missing (expected a function of an input and a response)',
    });
    expect(asModel(null)).toMatchObject({ kind: 'refused' });
  });
});

describe('a failing model makes the verdict undecided, never wrong', () => {
  const broken = async (changes: object) => (await check(own(changes), illegal)).verdict;

  test('when it throws, naming the operation', async () => {
    const step = (_: number, { kind }: { kind: string }) => {
      if (kind === 'raise') throw new TypeError('no such thing');
      return { legal: true, state: 0 };
    };
    expect(await broken({ step })).toEqual({
      kind: 'undecided',
      why: 'the model max-register threw in step of raise 3 -> ok: TypeError: no such thing (index 0)',
    });
  });

  test.each([
    [{ step: () => undefined }, /returned an invalid value from step/],
    [{ key: () => ({}) }, /returned an invalid value from key/],
    [{ understand: () => ({ kind: 'operation' }) }, /returned an invalid value from understand of raise 3/],
  ])('when it returns an invalid value: %#', async (changes, why) => {
    expect(await broken(changes)).toMatchObject({ kind: 'undecided', why: expect.stringMatching(why) });
  });

  test('when it never returns', async () => {
    const step = () => {
      for (;;);
    };
    const { verdict } = await check(own({ step }), illegal, { timeLimitMs: 20 });
    expect(verdict).toEqual({ kind: 'undecided', why: 'out of time' });
  });
});

describe('the laws of a model are tested on the history', () => {
  let calls = 0;
  const held = { of: 0 };
  test.each([
    ['an observer that writes', { observes: () => true }, /changes the state, although observes\(\) says it does not/],
    ['a step that mutates', mutating(), /modifies its input state/],
    [
      'a nondeterministic step',
      {
        step: (state: number) => (calls++ % 2 === 0 ? { legal: true, state } : { legal: false, why: () => '' }),
      },
      /legal in one call and illegal in another/,
    ],
    ['nondeterministic keys', { key: () => held.of++ }, /modifies its input state/],
    [
      'an unknown response that is rejected',
      {
        step: (state: number, input: unknown, seen: unknown) =>
          (input as { kind: string }).kind === 'read' && seen === undefined
            ? { legal: false, why: () => '' }
            : { legal: true, state },
      },
      /illegal when the response is unknown/,
    ],
    [
      'an effect that disagrees with the step',
      { effect: (input: { to?: number }) => input.to && { kind: 'writes', makes: input.to } },
      /produces a different state than its effect declares/,
    ],
    [
      'a growth that prunes too early',
      { growth: { grows: () => true, mayBecome: () => false } },
      /is legal, though growth.mayBecome\(\) returns false/,
    ],
    [
      'a cell that does not behave like a register',
      { cell: { read: 'read', raise: 'write' } },
      /"raise" as the write of a register, but it behaves differently in the state 3: raise 1/,
    ],
  ])('%s', async (_, changes, law) => {
    const { verdict } = await check(own(changes), legal);
    expect(verdict).toMatchObject({ kind: 'undecided', why: expect.stringMatching(law) });
  });

  test('every built-in model obeys them on random histories', () => {
    for (const object of objects) {
      for (let seed = 1; seed <= 100; seed++) {
        const history = record(generated(object, seed, 8));
        expect(findLawViolation(models.get(object.model)!, history, 'ignore')).toBe(undefined);
      }
    }
  });

  test('a user-defined model gets the same verdict as the built-in one that it copies', async () => {
    for (const object of objects) {
      const model = models.get(object.model)!;
      for (let seed = 1; seed <= 20; seed++) {
        const history = record(generated(object, seed, 8));
        const { verdict } = await check({ ...model, name: 'copy' }, history);
        expect(verdict.kind).toBe(checkLinearizability(model, history).verdict.kind);
      }
    }
  });
});

/** All states are one object, which every step mutates. */
function mutating() {
  const initial = { largest: 0 };
  return {
    initial,
    key: (state: typeof initial) => state.largest,
    show: () => '',
    step(state: typeof initial, input: { to?: number }) {
      state.largest += input.to ?? 0;
      return { legal: true, state };
    },
  };
}

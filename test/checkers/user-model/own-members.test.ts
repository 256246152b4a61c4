import { describe, expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { type CustomModel, check, checkLinearizability, checkSequential } from '../../../checkers/index.ts';
import { asModel } from '../../../checkers/user-model/shape.ts';

const stack: CustomModel<readonly string[], string | undefined, unknown> = {
  name: 'words',
  summary: 'push a word, and read the last one',
  partition: 'key',
  timed: false,
  initial: [],
  startingFrom: () => ({ kind: 'state', state: [] }),
  understand: ({ f, input, output }) =>
    f === 'push'
      ? { kind: 'operation', input: String(input), seen: undefined }
      : { kind: 'operation', input: undefined, seen: output },
  step(words, word, seen) {
    if (word !== undefined) return { legal: true, state: [...words, word] };
    const isLast = seen === undefined || seen === words.at(-1);
    return isLast ? { legal: true, state: [...words] } : { legal: false, why: () => 'another word was last' };
  },
  observes: (word) => word === undefined,
  key: (words) => words.join(),
  show: (words) => `[${words}]`,
};

/** Rounds of two concurrent pushes, each followed by a read of this word. */
const reading = (...words: string[]) =>
  historyOf(
    words
      .flatMap((value) => [
        ...(['invoke', 'ok'] as const).flatMap((type) =>
          ['a', 'b'].map((word, process) => ({ process, type, f: 'push', value: word })),
        ),
        { process: 0, type: 'invoke' as const, f: 'last' },
        { process: 0, type: 'ok' as const, f: 'last', value },
      ])
      .map((event, index) => ({ ...event, index, time: index })),
  );

const lowerCase = (word: { text: string }) => word.text.toLowerCase();

describe.each<[string, object]>([
  ['no further member', {}],
  ['an equals that throws on states', { equals: lowerCase }],
  ['an equals that rejects states', { equals: () => false }],
  ['an equals that accepts all states', { equals: () => true }],
  ['an equals by identity', { equals: Object.is }],
  ['an equals of states, and a hash', { key: () => 0, equals: (a: string[], b: string[]) => a.join() === b.join() }],
  ['a wrong equals, and a hash', { key: () => 0, equals: Object.is }],
  ['flags', { showOperation: false, orderHint: 'none', equals: true, partOf: 'a suite', narrows: true }],
  ['helpers', { showOperation: lowerCase, orderHint: lowerCase, partOf: lowerCase, narrows: lowerCase }],
])('a model with %s', (_, members) => {
  const model = { ...stack, ...members };

  test.each([
    ['pass', reading('a', 'b', 'a', 'b')],
    ['violation', reading('a', 'b', 'a', 'c')],
  ])('finds a %s', async (kind, history) => {
    const loaded = asModel(model);
    if (loaded.kind === 'refused') throw new Error(loaded.why);
    expect((await check(loaded.model, history)).verdict).toMatchObject({ kind });
    expect(checkLinearizability(model, history).verdict).toMatchObject({ kind });
    expect(checkSequential(model, history).verdict).toMatchObject({ kind });
  });

  test('has a shrunk history', async () => {
    const { perKey } = await check(model, reading('a', 'b', 'a', 'c'));
    expect(perKey).toMatchObject([{ explanation: { shrunk: { before: 12, core: expect.arrayContaining([11]) } } }]);
  });
});

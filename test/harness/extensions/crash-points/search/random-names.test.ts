import { expect, test } from 'vitest';
import {
  containsText,
  generalize,
  patternOf,
  randomPatternsIn,
} from '../../../../../harness/extensions/crash-points/file-names.ts';
import { nextObservations } from '../../../../../harness/extensions/crash-points/search/observations.ts';
import {
  pointsWithPatterns,
  randomPatternsOf,
} from '../../../../../harness/extensions/crash-points/search/random-names.ts';
import { randomFrom } from '../../../../../harness/support/random.ts';

const lower = 'abcdefghijklmnopqrstuvwxyz';
const alphabets = {
  python: { characters: `${lower}0123456789_`, length: 8 },
  libc: { characters: `${lower}${lower.toUpperCase()}0123456789`, length: 6 },
  nanoid: { characters: `${lower}${lower.toUpperCase()}0123456789_-`, length: 21 },
  letters: { characters: lower, length: 10 },
};

/** Two runs. Each has `count` files for a name with an `X`, which stands for the random part. */
function runsOf(names: string[], count: number, seed: number, { characters, length } = alphabets.python): string[][] {
  const random = randomFrom(seed, 'names');
  const part = () => Array.from({ length }, () => characters[Math.floor(random() * characters.length)]).join('');
  const filesOf = (name: string) =>
    name.includes('X') ? Array.from({ length: count }, () => name.replaceAll('X', part)) : name;
  return [names.flatMap(filesOf), names.flatMap(filesOf)];
}

test.each(Object.entries(alphabets))('searches agree on the pattern of random names from %s', (_, alphabet) => {
  for (let seed = 1; seed <= 10; seed++)
    for (const count of [1, 50])
      expect(randomPatternsOf(runsOf(['state', '.', 'state.X'], count, seed, alphabet))).toEqual(['state.**']);
});

test.each([
  [['X.part', 'log-1'], ['**.part']],
  [
    ['state_X', 'index_X'],
    ['index_**', 'state_**'],
  ],
  [['log-7.X.new'], ['log-*.**.new']],
  [
    ['work-X/data', 'work-X/X.part', 'done/data'],
    ['work-**', 'work-**/**.part'],
  ],
  [['state.X', 'state.backup', 'other/state.lock'], ['state.**!state.backup']],
  [['stateX', 'state', 'log'], ['**!state']],
  [['tmpX', 'snapshot'], []],
])('finds in %j the patterns %j', (names, expected) => {
  expect(randomPatternsOf(runsOf(names, 5, 1)).sort()).toEqual(expected);
});

test('takes neither counters nor a file of only one run for random', () => {
  expect(
    randomPatternsOf([
      ['log-1', 'log-2', 'snapshot'],
      ['log-3', '0000ab12.wal'],
    ]),
  ).toEqual([]);
});

test('a point is enough to recognize its files in another run', () => {
  const patterns = randomPatternsIn('load: before the sync of d-**/s.**!s.lock (after the creation of d-**) #2');
  expect(['d-k_9xq/s.Ab3Xq9', 'd-qwert/s.lock', 'd-12345/s.abcdef'].map((path) => generalize(path, patterns))).toEqual([
    'd-**/s.**!s.lock',
    'd-**/s.lock',
    'd-*/s.abcdef',
  ]);
});

test('a text with a single star still selects a random name', () => {
  const name = '01HZX3K9QW8R7T6Y5V4B3N2M1P/index';
  expect(containsText(`sync of ${generalize(name, ['**!lock'])}`, `of ${patternOf(name)}`)).toBe(true);
});

test('the points of a recovery get the patterns that its run did not know', () => {
  const fileNames = ['log.qwertz', 'log.asdfgh'];
  const common = { phase: 'recovery', moment: 'before' as const, count: 1, occurrence: 1, losses: [] };
  const points = fileNames.map((name) => ({ ...common, step: `sync of . (after the rename of ${name})` }));
  const renamed = pointsWithPatterns({ at: 'load: before the sync of log', crashes: [], points, fileNames }, [
    'log.**',
  ]);
  expect(renamed.map(({ step }) => step)).toEqual(['sync of . (after the rename of log.**)']);
});

test('a third observation follows only if two differ in their names', () => {
  const after = (...runs: string[][]) =>
    nextObservations(
      runs.map((fileNames) => ({ verdict: 'pass', crash: { at: '', crashes: [], points: [], fileNames } })),
    );
  expect(after()).toEqual(['list', 'list']);
  expect(after(['a.lock'], ['a.lock'])).toEqual([]);
  expect(after(['a.qwertz'], ['a.asdfgh'])).toEqual(['list with a.**']);
  expect(after(['a.qwertz'], ['a.asdfgh'], ['a.yxcvbn'])).toEqual([]);
});

import { expect, test } from 'vitest';
import { randomFrom } from '../../../harness/support/random.ts';
import { stream } from '../../../nemesis/random.ts';
import { seededRandom } from '../../../system-under-test/kit/world/random.ts';

test('the generators keep the sequences from which stored runs replay', () => {
  expect(randomFrom(1, 'load')()).toBe(0.87812813045457);
  expect(randomFrom(2 ** 40 + 1, 'load')()).toBe(0.07317483774386346);
  expect(seededRandom('1/n1/0').next()).toBe(0.07301967055536807);
  expect(stream(1, 'data/log')()).toBe(0.38350596465170383);
});

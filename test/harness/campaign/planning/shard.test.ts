import { describe, expect, test } from 'vitest';
import { itemsOfShard, parseShard } from '../../../../harness/campaign/planning/shard.ts';
import { integer, randomFrom } from '../../../../harness/support/random.ts';

const random = randomFrom(11, 'shards');

describe('shards', () => {
  test('are parsed from INDEX/COUNT', () => {
    expect(parseShard('2/5')).toEqual({ index: 2, of: 5 });
    for (const wrong of ['0/5', '6/5', '2', '2/', 'a/b', '-1/5', '1.5/2', ''])
      expect(() => parseShard(wrong), wrong).toThrow(/--shard: .* 2\/5/);
  });

  test('cover every run once, in order, with balanced load', () => {
    for (let round = 0; round < 200; round++) {
      const of = integer(random, 1, 9);
      const runs = Array.from({ length: integer(random, 0, 60) }, (_, place) => ({
        place,
        ms: integer(random, 1, 90),
      }));
      const parts = Array.from({ length: of }, (_, i) => itemsOfShard(runs, { index: i + 1, of }, ({ ms }) => ms));
      expect(parts.flat().sort((a, b) => a.place - b.place)).toEqual(runs);
      const loads = parts.map((part) => part.reduce((sum, { ms }) => sum + ms, 0));
      const longest = Math.max(0, ...runs.map(({ ms }) => ms));
      expect(Math.max(...loads) - Math.min(...loads)).toBeLessThanOrEqual(longest);
      for (const part of parts) expect([...part].sort((a, b) => a.place - b.place)).toEqual(part);
    }
  });
});

import { expect, test } from 'vitest';
import { nemesisFor } from '../../../../../harness/extensions/maelstrom/cli/faults.ts';
import { parseNemesis } from '../../../../../nemesis/parse-nemesis.ts';
import { schedule } from '../../../../../nemesis/schedule.ts';

const translated = (faults: string, seconds: number, interval: number): string =>
  nemesisFor(
    { faults: faults.split(','), nodes: 3, intervalMs: 1000 * interval, timeLimitMs: 1000 * seconds },
    (line) => expect.fail(line),
  );

function turnsOf(faults: string, seconds: number, interval: number, seed: number) {
  const nemesis = parseNemesis(translated(faults, seconds, interval));
  if (nemesis.kind === 'unknown') throw new Error(nemesis.why);
  return schedule(nemesis.faults, 1000 * seconds, seed);
}

test('20 s with the default interval have two partitions of about 5 s', () => {
  for (let seed = 0; seed < 50; seed++) {
    const holds = turnsOf('partition', 20, 10, seed).map(({ forMs }) => Math.abs(forMs - 5000) <= 1000);
    expect(holds).toEqual([true, true]);
  }
});

test.each(['partition', 'kill,pause', 'partition:one-way,kill,pause,link:loss'])('each of %s runs alone', (faults) => {
  for (const seconds of [3, 5, 20, 60, 600])
    for (const interval of [0.1, 1, 10, 1000]) {
      const alone = turnsOf(faults, seconds, interval, seconds).filter(({ solo }) => solo);
      expect(alone).toHaveLength(faults.split(',').length);
    }
});

test('in a long run, holds and gaps average the interval', () => {
  const turns = turnsOf('partition', 10_000, 10, 1);
  expect(turns.reduce((sum, { forMs }) => sum + forMs, 0) / turns.length / 10_000).toBeCloseTo(1, 1);
  expect(turns.length / 500).toBeCloseTo(1, 1);
});

test.each(['none', 'all', 'pause=2s'])('keeps %s', (faults) => expect(translated(faults, 20, 10)).toBe(faults));

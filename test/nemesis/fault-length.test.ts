import { describe, expect, test } from 'vitest';
import { parseNemesis } from '../../nemesis/parse-nemesis.ts';
import { fitsTimeLimit, schedule } from '../../nemesis/schedule.ts';

const faultsOf = (text: string) => {
  const nemesis = parseNemesis(text);
  if (nemesis.kind === 'unknown') throw new Error(nemesis.why);
  return nemesis.faults;
};

describe("a fault's duration", () => {
  test.each([
    ['pause=10s', 'pause', [10_000, 10_000]],
    ['pause:leader=500ms', 'pause', [500, 500]],
    ['partition:bridge = 5s..1.5m', 'partition', [5000, 90_000]],
  ])('%s', (text, name, holdMs) => {
    expect(faultsOf(text)).toMatchObject([{ name, timing: { holdMs } }]);
  });

  test('applies to every turn, however many faults there are', () => {
    for (let seed = 0; seed < 50; seed++) {
      const turns = schedule(faultsOf('pause=6s..8s,kill,partition'), 60_000, seed).filter(
        ({ fault }) => fault === 'pause',
      );
      expect(turns.length).toBeGreaterThanOrEqual(2);
      for (const { forMs } of turns) {
        expect(forMs).toBeGreaterThanOrEqual(6000);
        expect(forMs).toBeLessThanOrEqual(8000);
      }
    }
  });

  test('may be followed by the gap between turns', () => {
    const turns = schedule(faultsOf('kill=2s+20s..30s'), 300_000, 1);
    const restsMs = turns.slice(1).map(({ atMs }, at) => atMs - turns[at]!.atMs - turns[at]!.forMs);
    expect(restsMs.length).toBeGreaterThan(8);
    expect(restsMs.filter((ms) => ms < 20_000 || ms > 30_000)).toEqual([]);
  });

  test('can be given for all faults at once', () => {
    const faults = faultsOf('all=3s');
    expect(faults.length).toBe(faultsOf('all').length);
    for (const { timing } of faults) expect(timing.holdMs).toEqual([3000, 3000]);
  });

  test.each([
    'pause=',
    'pause=10',
    'pause=soon',
    'pause=9s..3s',
    'pause=1s..2s..3s',
    'pause=0s',
    'all=long',
    'pause=1s+',
    'pause=+1s',
    'pause=1s+2s+3s',
  ])('%s is rejected with an example', (text) =>
    expect(parseNemesis(text)).toMatchObject({ kind: 'unknown', why: expect.stringMatching(/expected \w+=10s/) }),
  );

  test('must fit within the time limit', () => {
    const [fault] = faultsOf('pause=10s');
    expect(fitsTimeLimit(fault!, 10_000)).toBe(false);
    expect(fitsTimeLimit(fault!, 13_000)).toBe(true);
  });
});

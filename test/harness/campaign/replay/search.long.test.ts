import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { Replayer } from '../../../../harness/campaign/replay/attempts.ts';
import { searchSmaller } from '../../../../harness/campaign/replay/search.ts';
import { windowsOf } from '../../../../harness/campaign/replay/windows.ts';
import type { Schedule } from '../../../../harness/schedule/schedule.ts';
import { limitMs } from '../../../../harness/schedule/times.ts';
import { randomFrom } from '../../../../harness/support/random.ts';
import { simulate } from '../../environments/simulation.ts';

const recorded = (await simulate({ nemesis: 'pause=300ms+400ms', timeLimit: '16s', rate: 20, seed: 3 })).schedule!;
/** The one kill among many pauses. */
const culprit = { kind: 'kill', node: recorded.leaders[0]!.node, atMs: 9000, untilMs: 9500 } as const;
const whole: Schedule = { ...recorded, majority: false, actions: [...recorded.actions, culprit] };
const hasCulprit = ({ actions }: Schedule) => actions.some(({ kind }) => kind === 'kill');

/** `kindOf` decides what a replay shows: a kind of violation, nothing, or an `error`. */
async function search(kindOf: (schedule: Schedule) => string | undefined, stopAt?: (schedule: Schedule) => boolean) {
  const stored = new Set<string>();
  const stop = new AbortController();
  let runs = 0;
  const replayer: Replayer = {
    slots: 2,
    async replay(schedule, signal) {
      await setImmediate();
      if (signal.aborted) return { outcome: 'interrupted' };
      const kind = kindOf(schedule);
      if (kind === 'error') return { outcome: 'error', why: 'no port' };
      const directory = `run ${runs++}`;
      stored.add(directory);
      const verdict = (
        kind === undefined ? { verdict: 'pass' } : { verdict: 'violation', diagnosis: { kind } }
      ) as never;
      return { outcome: 'checked', run: { directory, verdict }, wallMs: 1 };
    },
    discard: async ({ directory }) => void stored.delete(directory),
  };
  const result = await searchSmaller({
    starts: [whole],
    kind: 'lost write',
    replayer,
    signal: stop.signal,
    onReplay: () => undefined,
    onSmaller: ({ schedule }) => stopAt?.(schedule) && stop.abort(),
  });
  return { ...result, stored: [...stored] };
}

const atRates = (seed: number, withCulprit: number, without: number) => {
  const random = randomFrom(seed, 'replays');
  return (schedule: Schedule) => (random() < (hasCulprit(schedule) ? withCulprit : without) ? 'lost write' : undefined);
};

test('faults, time, nodes and clients are removed, and only the best run stays stored', async () => {
  const { best, stored, stoppedEarly } = await search(atRates(1, 1, 0));
  expect(whole.actions.length).toBeGreaterThan(15);
  expect(best!.schedule).toMatchObject({ actions: [{ kind: 'kill' }], request: { nodes: 3, concurrency: '1' } });
  expect(limitMs(best!.schedule)).toBeLessThan(3000);
  expect([stored, stoppedEarly]).toEqual([[best!.run.directory], undefined]);
});

test.each([1, 2, 3, 4, 5])('a schedule that fails only by rare chance is not accepted (seed %i)', async (seed) => {
  const { best } = await search(atRates(seed, 0.9, 0.08));
  expect(hasCulprit(best!.schedule)).toBe(true);
  expect(best!.schedule.actions.length).toBeLessThanOrEqual(3);
});

test('a failure of every third replay is still shrunk', async () => {
  const counts = new Map<string, number>();
  const { best } = await search((schedule) => {
    const key = JSON.stringify(schedule);
    counts.set(key, (counts.get(key) ?? 0) + 1);
    return hasCulprit(schedule) && counts.get(key)! % 3 === 2 ? 'lost write' : undefined;
  });
  expect(best!.schedule.actions).toMatchObject([{ kind: 'kill' }]);
});

test('another kind of violation is not accepted, but its first run is kept', async () => {
  const { best, others, stored } = await search((schedule) => (hasCulprit(schedule) ? 'lost write' : 'crash'));
  expect(hasCulprit(best!.schedule)).toBe(true);
  expect(stored.toSorted()).toEqual([best!.run.directory, others[0]!.directory].toSorted());
});

test('nothing is accepted if no replay fails', async () => {
  expect(await search(() => undefined)).toMatchObject({ best: undefined, failed: 0, replays: 5, stored: [] });
});

test('an interrupt keeps the best run so far', async () => {
  const { best, stored, stoppedEarly } = await search(atRates(1, 1, 0), ({ actions }) => actions.length < 10);
  expect(best!.schedule.actions.length).toBeLessThan(10);
  expect([stored, stoppedEarly]).toEqual([[best!.run.directory], 'interrupted']);
});

test('errors in a row end the search', async () => {
  expect(await search(() => 'error')).toMatchObject({ best: undefined, error: 'no port', replays: 3 });
});

test('the windows grow around the events of the story, and keep their faults', () => {
  const loadMs = 2000;
  const story = [0, 8900, 9500, 60_000].map((ms) => ({ atNs: (loadMs + ms) * 1e6, text: '' }));
  const window = { fromNs: story[1]!.atNs, toNs: story[2]!.atNs };
  const windows = windowsOf(whole, { story, window }, loadMs * 1e6);
  // The story of a crash may have only the leader.
  const ofCrash = windowsOf(whole, { story: story.slice(0, 1), window }, loadMs * 1e6);
  expect(ofCrash).toEqual(windows.filter((_, at) => at !== 0 && at !== 2));
  expect(windows[0]!.actions.length).toBeLessThan(windows[1]!.actions.length);
  expect(windows.map(limitMs)).toEqual([2600, 2600, 8600, 8600, 14_500, 14_500, 16_000]);
  expect(windows[0]!.actions).toContainEqual(expect.objectContaining({ ...culprit, atMs: 1100, untilMs: 1600 }));
});

import { expect, test } from 'vitest';
import type { Replayer } from '../../../../harness/findings/replay/attempts.ts';
import { chooseMethod, type Method } from '../../../../harness/findings/replay/choose-method.ts';
import { searchSmaller } from '../../../../harness/findings/replay/reduce.ts';
import { shrinkableRecipe } from '../../../../harness/findings/replay/shrinkable-recipe.ts';
import { defaults } from '../../../../harness/run/plan.ts';
import { isSchedule, type Repeatable } from '../../../../harness/run/recipe.ts';
import { randomFrom } from '../../../../harness/support/random.ts';

const nemesis =
  'random-walk:steps:slow-down.1:restart.2:heal:depose-leaders.3:pause-the-leader.4,partition,kill,pause,link';
const request = { ...defaults, workload: 'set', nemesis, timeLimit: '60s', seed: 1, bugs: [], options: {} };
const methods: Method[] = [
  { name: 'replay', subject: { request: { ...request, timeLimit: '8s' }, actions: [] } as never, guess: 0.5 },
  { name: 'recipe', subject: { request }, guess: 1 },
  { name: 'original', subject: { request, keepsSeed: true }, guess: 0.4 },
];
const nameOf = (subject: Repeatable) => (isSchedule(subject) ? 'replay' : subject.keepsSeed ? 'original' : 'recipe');
const sought = { kind: 'lost write' };

/** The signal aborts after `seconds` of runs. */
function systemWith(kindOf: (subject: Repeatable) => string | undefined, seconds: number) {
  const stored = new Set<string>();
  const over = new AbortController();
  const runs: Repeatable[] = [];
  let elapsed = 0;
  const replayer: Replayer = {
    async untilRoom() {
      await new Promise(setImmediate);
      return !over.signal.aborted;
    },
    async replay(subject) {
      const wallMs = isSchedule(subject) ? 12_000 : 64_000;
      const directory = `run ${runs.push(subject)}`;
      elapsed += wallMs / 1000;
      if (elapsed > seconds) over.abort();
      const kind = kindOf(subject);
      if (kind === 'error') return { outcome: 'error', why: 'no port' };
      stored.add(directory);
      const verdict = {
        verdict: kind ? 'violation' : 'pass',
        diagnosis: kind && { kind },
        doubts: [],
        coverage: [],
        findings: [],
      };
      return { outcome: 'checked', run: { directory, verdict: verdict as never }, wallMs };
    },
    discard: async ({ directory }) => void stored.delete(directory),
  };
  return { stored, runs, options: { replayer, sought, signal: over.signal } };
}

async function choose(kindOf: (subject: Repeatable) => string | undefined) {
  const { stored, runs, options } = systemWith(kindOf, 1200);
  const choice = await chooseMethod(methods, { ...options, isLate: () => false, onRun: () => undefined });
  const kept = [...(choice.chosen ? [choice.chosen.example.run] : []), ...choice.others];
  expect([...stored].sort()).toEqual(kept.map(({ directory }) => directory).sort());
  return { ...choice, runs };
}

test('a replay that fails at once is compared with nothing', async () => {
  const { chosen, runs } = await choose(() => 'lost write');
  expect([chosen?.name, runs.length]).toEqual(['replay', 1]);
});

test.each(['recipe', 'original'])('the %s is chosen if only it fails', async (name) => {
  const { chosen, runs } = await choose((subject) => (nameOf(subject) === name ? 'lost write' : undefined));
  expect(chosen?.name).toBe(name);
  const seeds = runs.filter((subject) => nameOf(subject) === name).map((subject) => subject.request.seed);
  expect(seeds).toEqual(name === 'recipe' ? [1, 2] : [1, 1]);
});

test('without a failure, every method gets time, and another violation is kept', async () => {
  const { chosen, others, runs } = await choose((subject) =>
    nameOf(subject) === 'original' ? 'node crashed' : undefined,
  );
  expect([chosen, others.length, new Set(runs.map(nameOf)).size]).toEqual([undefined, 1, 3]);
});

test('errors of one method leave the others, and errors of all end the choice', async () => {
  const ofReplays = await choose((subject) => (isSchedule(subject) ? 'error' : 'lost write'));
  expect([ofReplays.chosen?.name, ofReplays.error]).toEqual(['recipe', undefined]);
  expect(await choose(() => 'error')).toMatchObject({ chosen: undefined, error: 'no port' });
});

async function shrink(kindOf: (subject: Repeatable) => string | undefined) {
  const { stored, options } = systemWith(kindOf, 20_000);
  const { best } = await searchSmaller({
    ...options,
    parts: shrinkableRecipe({ request }),
    known: { failed: 2, replays: 2 },
    momentsMs: [],
    momentsOf: async () => [],
    onReplay: () => undefined,
    onBest: () => undefined,
  });
  expect([...stored]).toEqual(best ? [best.run.directory] : []);
  return best?.subject.request.nemesis;
}

test.each([1, 2, 3])('a recipe shrinks to the steps that it needs (seed %i)', async (seed) => {
  const random = randomFrom(seed, 'runs');
  const fails = ({ request }: Repeatable) => /restart.*depose/.test(request.nemesis) && random() < 0.9;
  expect(await shrink((subject) => (fails(subject) ? 'lost write' : undefined))).toBe(
    'random-walk:steps:restart.2:heal:depose-leaders.3,partition,kill',
  );
});

test('one lucky failure of a smaller recipe does not replace it', async () => {
  let runs = 0;
  const fails = (subject: Repeatable) => subject.request.nemesis === nemesis || ++runs === 1;
  expect(await shrink((subject) => (fails(subject) ? 'lost write' : undefined))).toBeUndefined();
});

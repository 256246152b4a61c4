import { expect, test } from 'vitest';
import type { Replayer } from '../../../../harness/findings/replay/attempts.ts';
import { chooseMethod, type Method } from '../../../../harness/findings/replay/choose-method.ts';
import { searchSmaller } from '../../../../harness/findings/replay/reduce.ts';
import { shrinkableRecipe } from '../../../../harness/findings/replay/shrinkable-recipe.ts';
import { simpleMethodsOf } from '../../../../harness/findings/replay/simple-methods.ts';
import { defaults } from '../../../../harness/run/plan.ts';
import { isSchedule, type Repeatable } from '../../../../harness/run/recipe.ts';
import type { Schedule } from '../../../../harness/store/schedule/schedule.ts';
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

async function choose(kindOf: (subject: Repeatable) => string | undefined, simple: Method[] = []) {
  const { stored, runs, options } = systemWith(kindOf, 1200);
  const choice = await chooseMethod([...simple, ...methods], {
    ...options,
    isLate: () => false,
    onRun: () => undefined,
  });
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

/** A write at 5 s causes what a final read shows. */
const schedule: Schedule = {
  version: 2,
  request,
  leaders: [],
  progressTest: false,
  final: true,
  endedMs: 60_000,
  actions: [
    { kind: 'pause', node: 'n1', atMs: 6000, untilMs: 7000 },
    { kind: 'kill', node: 'n2', atMs: 30_000, untilMs: 31_000 },
    { kind: 'kill', node: 'n3', atMs: 50_000, untilMs: 51_000 },
  ],
  operations: [5000, 20_000, 59_000].map((atMs) => ({ atMs, client: 0, f: 'add', key: 's0', value: atMs, node: 'n1' })),
};
const simple = simpleMethodsOf(schedule, request, [5000, 60_000]);

test('the simple methods have no fault and then one kind each, and keep only the seconds around the cause', () => {
  expect(simple.map((method) => [method.name, method.simple?.faults])).toEqual([
    ['replay', []],
    ['recipe', []],
    ['replay', ['pause']],
    ['replay', ['kill']],
  ]);
  const replays = simple.map(({ subject }) => subject).filter(isSchedule);
  expect(replays.map(({ operations }) => operations.map(({ value }) => value))).toEqual([[5000], [5000], [5000]]);
  expect(replays.map(({ actions }) => actions)).toMatchObject([[], [{ node: 'n1' }], [{ node: 'n2' }]]);
});

const hasKill = (subject: Repeatable) => isSchedule(subject) && subject.actions.some(({ kind }) => kind === 'kill');

test.each([
  ['always', () => true, 'replay', []],
  ['in fresh runs', (subject: Repeatable) => !isSchedule(subject), 'recipe', []],
  ['with a kill', hasKill, 'replay', ['kill']],
])('a bug that shows %s gets its simplest method, and no other is tried', async (_, fails, name, faults) => {
  const { chosen, tried } = await choose((subject) => (fails(subject) ? 'lost write' : undefined), simple);
  expect([chosen?.name, chosen?.simple?.faults]).toEqual([name, faults]);
  expect(tried.filter((one) => one.simple === undefined && one.sampler.replays > 0)).toEqual([]);
});

test('another kind of violation without faults is not taken for the simplest cause', async () => {
  const { chosen, others } = await choose((subject) => (hasKill(subject) ? 'lost write' : 'stale read'), simple);
  expect([chosen?.simple?.faults, others.length]).toEqual([['kill'], 1]);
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

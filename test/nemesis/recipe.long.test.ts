import { expect, test } from 'vitest';
import { listedFaults, recipesOf, stepsOf } from '../../harness/run/recipe.ts';
import type { Schedule } from '../../harness/store/schedule/schedule.ts';
import { parseNemesis } from '../../nemesis/parse-nemesis.ts';
import { tokenOf } from '../../nemesis/walk/recipe-steps.ts';
import { steps } from '../../nemesis/walk/steps.ts';
import { simulate } from '../harness/environments/simulation.ts';

const faults = 'partition,kill,pause,link,slow-disk,membership';
const load = { workload: 'set', nodes: 3, rate: 40, timeLimit: '25s' };

const takenIn = ({ actions }: Schedule) => [
  ...Map.groupBy(
    actions.filter(({ step }) => step !== undefined),
    ({ step }) => step!.number,
  ).values(),
];

const forRoles = ['separate two groups', 'pause the servers'];
const forLeaders = steps.filter(
  ({ name, needs }) => !['damage', 'graceful-restart'].includes(needs) && !forRoles.includes(name),
);

test.each([
  ...forLeaders.map(({ name }) => tokenOf(name)),
  'restart-all-nodes',
  'replace-a-member-with-a-fault',
  'figure-8',
])('raft-kv passes a recipe that repeats %s', async (name) => {
  const nodes = name === 'figure-8' ? 5 : 3;
  const { verdict, schedule } = await simulate({ ...load, nodes, nemesis: `random-walk:steps:${name},${faults}` });
  expect(verdict.verdict, verdict.why).toBe('pass');
  const names = takenIn(schedule!).map(([first]) => tokenOf(first!.step!.name));
  expect(names.length).toBeGreaterThan(1);
  expect(new Set(names)).toEqual(new Set([name]));
});

test('the first round repeats the choices of a step, and later ones vary them', async () => {
  const nemesis = 'random-walk:steps:pause-the-leader.4711,pause';
  const pausesMs = async (seed: number) =>
    takenIn((await simulate({ ...load, nemesis, seed, failover: '100ms' })).schedule!).map(([pause]) =>
      Math.round(pause!.untilMs - pause!.atMs),
    );
  const one = await pausesMs(1);
  const other = await pausesMs(2);
  expect(one[0]).toBe(other[0]);
  expect(one.slice(1, 6)).not.toEqual(other.slice(1, 6));
  expect(new Set(one).size).toBeGreaterThan(4);
});

test.each([1, 2, 3, 4, 5, 6])('any moment of a walk gives a recipe of its last steps (seed %i)', async (seed) => {
  const variant = seed % 3 === 0 ? ':scenarios' : '';
  const { schedule } = await simulate({ ...load, nemesis: `random-walk${variant},${faults}`, seed });
  const taken = takenIn(schedule!).filter(([first]) => first!.step!.name !== 'slow down');
  for (const [first] of taken) {
    const [recipe] = recipesOf(schedule!, [first!.atMs]);
    expect(stepsOf(recipe!).at(-1)?.seed).toBe(first!.step!.seed);
    expect(listedFaults(recipe!).join()).toBe(faults);
  }
  const { verdict } = await simulate({ ...recipesOf(schedule!, [20_000])[0]!.request, timeLimit: '25s' });
  expect(verdict.verdict, verdict.why).toBe('pass');
});

test('a violation before the walk gives the faults so far', async () => {
  const { schedule } = await simulate({ ...load, nemesis: 'random-walk,kill,pause' });
  const [first] = schedule!.actions;
  expect(recipesOf(schedule!, [first!.atMs])[0]!.request.nemesis).toBe(first!.kind);
  expect(recipesOf(schedule!, [0])[0]!.request.nemesis).toBe('none');
});

test('a recipe whose step misses does not pass', async () => {
  const { verdict } = await simulate({ ...load, nemesis: 'random-walk:steps:restart..typo,kill' });
  expect([verdict.verdict, verdict.why]).toEqual(['undecided', expect.stringContaining('completed no step')]);
});

test.each([
  ['random-walk:steps:restrat,kill', 'unknown step "restrat"'],
  ['random-walk:steps:restart,pause', 'needs the fault kill or power'],
  ['random-walk:steps:heal,pause', 'other than heal'],
  ['random-walk:steps,kill', 'repeats two steps'],
  ['random-walk:steps:restart.x,kill', 'no variant'],
])('%s is refused', (nemesis, why) => {
  expect(parseNemesis(nemesis, { leaseMs: 1000, groups: {} })).toMatchObject({ why: expect.stringContaining(why) });
});

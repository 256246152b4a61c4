import { expect, test } from 'vitest';
import { Exploration } from '../../../../harness/campaign/planning/exploration.ts';
import type { Reached, WalkReached } from '../../../../harness/store/reached.ts';
import { walkIn } from '../../../../nemesis/fault-list.ts';
import { parseNemesis } from '../../../../nemesis/parse-nemesis.ts';
import { scenarios } from '../../../../nemesis/scenarios/catalogue.ts';
import { canBeWalked } from '../../../../nemesis/walk/scenario-steps.ts';

type Kind = Parameters<Exploration['variantFor']>[0];

const reachedBy = (walk: WalkReached): Reached => ({ restarts: 0, overlapMs: 0, situations: {}, logEvents: {}, walk });
const step = (tried: number, situations: string[] = [], completed = tried) => ({ tried, completed, situations });
const namesFrom = (exploration: Exploration, kind: Kind, nodes = 3) =>
  exploration.variantFor(kind, nodes)!.split(':').slice(1);

test.each([3, 4, 5])('without feedback, each scenario for %i nodes is handed out before any is repeated', (nodes) => {
  const fitting = scenarios.filter((one) => canBeWalked(one) && one.sizes.includes(nodes)).map(({ name }) => name);
  const exploration = new Exploration(1);
  const handed = Array.from({ length: 10 }, () => namesFrom(exploration, 'scenarios', nodes)).flat();
  expect(handed.slice(0, fitting.length).sort()).toEqual(fitting.sort());
});

test('without feedback, the steps vary, and depend only on the seed', () => {
  const stepsOf = (seed: number) => {
    const exploration = new Exploration(seed);
    return [1, 2, 3].flatMap(() => namesFrom(exploration, 'steps'));
  };
  expect(new Set(stepsOf(1)).size).toBe(9);
  expect(stepsOf(1)).toEqual(stepsOf(1));
  expect(stepsOf(1)).not.toEqual(stepsOf(2));
});

test('the least tried steps come first, and among equals those that alone reached a situation', () => {
  const exploration = new Exploration(1);
  const steps = {
    'isolate the leader': step(4, ['usual']),
    'depose leaders': step(4, ['usual', 'rare']),
    'cut random links': step(4, ['usual']),
    'hold messages': step(0),
    restart: step(1),
    'admin action move, with a fault': step(0),
    'admin action compact, with a fault': step(1),
  };
  exploration.add(reachedBy({ steps }));
  expect(exploration.variantFor('steps', 3)).toBe(
    'prefer:hold-messages:restart:depose-leaders:admin-action-move-with-a-fault',
  );
});

test('a scenario that a walk did not get to is handed out again, unlike one that missed or was impossible', () => {
  const exploration = new Exploration(1);
  const preferred = namesFrom(exploration, 'scenarios');
  const [missed, impossible, late] = preferred as [string, string, string];
  const others = scenarios.filter(({ name }) => name !== impossible).map(({ name }) => [name, step(1)]);
  const steps = { ...Object.fromEntries(others), [missed]: step(1, [], 0), [late]: step(0) };
  exploration.add(reachedBy({ steps, preferred }));
  const next = [1, 2, 3, 4].flatMap(() => namesFrom(exploration, 'scenarios'));
  expect(next[0]).toBe(late);
  expect(next.filter((name) => name === missed || name === impossible)).toEqual([]);
});

test.each([
  ['steps', 'random-walk'],
  ['scenarios', 'random-walk:scenarios'],
] as const)('a variant for %s is valid with any faults, and its runs are grouped as %s', (kind, group) => {
  const exploration = new Exploration(1);
  for (const nodes of [2, 3, 3, 3, 3, 4, 5, 7]) {
    const nemesis = `random-walk:${exploration.variantFor(kind, nodes)},pause`;
    expect(parseNemesis(nemesis, { leaseMs: 1000 })).toMatchObject({ kind: 'faults' });
    expect(walkIn(nemesis)).toBe(group);
  }
});

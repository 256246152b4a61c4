import { afterAll, expect, test } from 'vitest';
import { registerSystem } from '../../../../../harness/config/in-use.ts';
import { Testbed } from '../../../../../harness/extensions/web-apps/race/application/testbed.ts';
import type { Plan } from '../../../../../harness/extensions/web-apps/race/execution/follower.ts';
import { SearchCounts, search } from '../../../../../harness/extensions/web-apps/race/search/interleavings.ts';
import { type Executed, OrderRunner } from '../../../../../harness/extensions/web-apps/race/search/order-runner.ts';
import { racingOf } from '../../../../../harness/extensions/web-apps/system/race.ts';
import { clusterOf } from '../../../../../harness/run/plan.ts';
import { temporaryStore } from '../../../../support/command-line.ts';
import { nightly } from '../../../../support/nightly.ts';
import { canRun } from './suite/installed.ts';
import { randomRaces } from './suite/random-programs.ts';
import { all, type Group, groups, pair, systemOf } from './suite/suite.ts';

const store = temporaryStore();
afterAll(store.remove);

const sql = [
  pair('deposit?level=none'),
  pair('deposit'),
  all('balances', 'transfer'),
  all('counts?level=repeatable read', 'conditional'),
  all('snapshot?level=repeatable read', 'insert'),
  pair('book?level=repeatable read'),
  all('crossed?id=1', 'crossed?id=2'),
];
const redis = [
  pair('deposit'),
  all('book', 'script'),
  all('deposit', 'book'),
  all('set?batch=pipeline&to=1', 'set?batch=pipeline&to=2'),
];
/** MySQL gets random programs only. */
const cases = [
  { ...groups['postgres-isolation']!, races: sql },
  { ...groups.redis!, races: redis },
];

const withoutIds = (value: unknown) => JSON.stringify(value).replaceAll(/\d{5,}/g, 'ID');

/** The oracle is the server: it executes every order. Resolves to the share of them that the reduced search needs. */
async function compareSearches(group: Group, given: readonly object[], maxPreemptions: number) {
  const races = Object.fromEntries(given.map((race, at) => [`race${at}`, race]));
  const system = registerSystem(systemOf(group, { races }));
  const cluster = clusterOf({ system, environment: 'local', options: {} });
  const where = { environment: 'local', runDirectory: store.path, storeDirectory: store.path };
  const testbed = new Testbed(
    { ...cluster, ...where, bugs: [], seed: 0, clientProcesses: 0 },
    new AbortController().signal,
  );
  const totals = { outcomes: 0, all: 0, reduced: 0 };
  try {
    await testbed.start();
    for (const [at, race] of racingOf(cluster.system)!.declared.entries()) {
      const runner = new OrderRunner({
        testbed,
        race,
        requests: race.requests.map((request, lane) => ({ ...request, node: testbed.servers[lane % group.count]! })),
        restarts: false,
        lateMs: 0,
        enter: () => testbed.reset(race.setUp, 'same'),
        checkLimits() {},
        onExecution() {},
      });
      const executed = new Map<string, Executed>();
      const outcomesOf = async (reducesFrom: number) => {
        const outcomes = new Set<string>();
        const counts = new SearchCounts();
        const execute = async (prefix: Plan) => {
          const key = `${prefix.requests}`;
          if (!executed.has(key)) executed.set(key, await runner.execute({ isSerial: false, ...prefix }));
          const { execution, outcome } = executed.get(key)!;
          const responses = outcome.responses.map((one) => [one!.status, one!.body]);
          outcomes.add(withoutIds([responses, outcome.changes.map(withoutIds).sort()]));
          return execution;
        };
        await search({ maxPreemptions, reducesFrom, execute, async checkpoint() {} }, counts);
        return { outcomes, ...counts };
      };
      const every = await outcomesOf(Infinity);
      const reduced = await outcomesOf(1);
      expect.soft(reduced.outcomes, decodeURIComponent(JSON.stringify(given[at]))).toEqual(every.outcomes);
      totals.outcomes += every.outcomes.size;
      totals.all += every.executed;
      totals.reduced += reduced.executed;
    }
  } finally {
    await testbed.stop();
  }
  console.log(`${group.service}, ${given.length} races:`, totals);
  expect(totals.outcomes).toBeGreaterThan(given.length);
  return totals.reduced / totals.all;
}

test.for(cases)('on $service, the reduced search finds the outcomes of all orders', async (group, context) => {
  context.skip(!canRun(group));
  expect(await compareSearches({ ...group, count: 2 }, group.races, 100)).toBeLessThan(1);
});

const sweep = Number(process.env.FAULTLINE_SWEEP ?? 5);

test.for(['postgres', 'mysql'] as const)(
  'so it does for random programs on %s',
  { ...nightly, timeout: sweep * 48_000 },
  async (service, context) => {
    const group = { service, program: 'programs.mjs', count: 1, cases: {} } as const;
    context.skip(!canRun(group));
    expect(await compareSearches(group, randomRaces(1, sweep), 2)).toBeLessThan(0.5);
  },
);

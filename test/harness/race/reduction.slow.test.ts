import { afterAll, expect, test } from 'vitest';
import { registerSystem } from '../../../harness/config/in-use.ts';
import { Executor } from '../../../harness/race/executor.ts';
import { SearchCounts, search } from '../../../harness/race/search.ts';
import { Testbed } from '../../../harness/race/testbed.ts';
import { clusterOf } from '../../../harness/run/plan.ts';
import { temporaryStore } from '../../support/command-line.ts';
import { isInShare } from '../../support/share.ts';
import { canRun } from './suite/installed.ts';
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
const services = [
  { ...groups['postgres-isolation']!, races: sql },
  { ...groups['mysql-isolation']!, races: sql },
  { ...groups.redis!, races: redis },
];
const cases = services.flatMap((group) =>
  [1, 2].map((half) => ({ ...group, half, races: group.races.filter((_, at) => at % 2 === half % 2) })),
);

test.for(cases)(
  'on $service, the reduced search finds the outcomes of all orders (half $half)',
  async (group, context) => {
    context.skip(!isInShare(cases.indexOf(group), cases.length) || !canRun(group));
    const races = Object.fromEntries(group.races.map((race, at) => [`race${at}`, race]));
    const system = registerSystem(systemOf({ ...group, count: 2 } as Group, { races }));
    const cluster = clusterOf({ system, environment: 'local', options: {} });
    const where = { environment: 'local', runDirectory: store.path, storeDirectory: store.path };
    const testbed = new Testbed(
      { ...cluster, ...where, bugs: [], seed: 0, clientProcesses: 0 },
      new AbortController().signal,
    );
    try {
      await testbed.start();
      for (const race of cluster.system.races!) {
        const requests = race.requests.map((request, at) => ({ ...request, node: testbed.servers[at]! }));
        const executor = new Executor({
          testbed,
          race,
          requests,
          restarts: false,
          lateMs: 0,
          checkLimits() {},
          onExecution() {},
        });
        const withoutIds = (value: unknown) => JSON.stringify(value).replaceAll(/\d{5,}/g, 'ID');
        const outcomesOf = async (reducesFrom: number) => {
          const [outcomes, counts] = [new Set<string>(), new SearchCounts()];
          const execute = async (prefix: readonly number[]) => {
            const { execution, outcome } = await executor.execute({ isSerial: false, requests: prefix });
            outcomes.add(withoutIds([outcome.responses, outcome.changes.map(withoutIds).sort()]));
            return execution;
          };
          await search({ maxPreemptions: 100, reducesFrom, execute, async checkpoint() {} }, counts);
          return { outcomes, ...counts };
        };
        const [every, reduced] = [await outcomesOf(Infinity), await outcomesOf(1)];
        console.log(
          `${race.name}: ${every.outcomes.size} outcomes in ${reduced.executed} of ${every.executed} executions`,
        );
        expect(reduced.outcomes).toEqual(every.outcomes);
        expect(reduced.executed).toBeLessThan(every.executed);
      }
    } finally {
      await testbed.stop();
    }
  },
);

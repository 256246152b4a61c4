import type { Checker } from '../../../../checkers/checker.ts';
import { bank } from '../../../../checkers/properties/counters/bank.ts';
import { counterBounds } from '../../../../checkers/properties/counters/counter-bounds.ts';
import { pnCounter } from '../../../../checkers/properties/counters/pn-counter.ts';
import { uniqueIds } from '../../../../checkers/properties/counters/unique-ids.ts';
import { Execution } from './execution.ts';
import { endingOf, finish, keysOf, ReplicatedList } from './replicas.ts';
import type { Simulator } from './simulator.ts';

const sum = (amounts: readonly number[]) => amounts.reduce((total, amount) => total + amount, 0);

/** Amounts are stored as integer cents, and reported as decimals in half of the runs. */
function replicatedCounter(name: string, checker: () => Checker, lags: boolean): Simulator {
  return {
    name,
    checker,
    keys: 'independent',
    defects: ['loses an add', 'applies an add twice', 'applies a failed add'],
    run(random, scenario) {
      const execution = new Execution(random);
      const scale = random.pick([1, 100]);
      const counters = keysOf(execution).map((key) => ({
        key,
        list: new ReplicatedList<number>(execution, 3),
        sums: [0],
      }));
      const total = (list: ReplicatedList<number>, replica: number, hasSettled: boolean) => ({
        value: sum(list.at(replica, hasSettled || !lags)) / scale,
      });
      const victim = random.below(4);
      for (let at = 0, count = 4 + random.below(12); at < count; at++) {
        const counter = random.pick(counters);
        const cents = (1 + random.below(200)) * random.pick([1, 1, -1]);
        const defect = at === victim ? scenario.defect : undefined;
        const apply = () => {
          if (defect !== 'loses an add') counter.list.push(cents);
          if (defect === 'applies an add twice') counter.list.push(cents);
          return defect === 'applies a failed add' ? { fail: 'refused' } : {};
        };
        execution.call({ f: 'add', ...counter.key, value: cents / scale }, apply, {
          reliable: defect !== undefined,
          onDone: ({ type }) => {
            const added = type === 'fail' ? [] : counter.sums.map((known) => known + cents);
            counter.sums = type === 'ok' ? added : [...new Set([...counter.sums, ...added])];
          },
        });
        if (random.chance(0.4))
          execution.call({ f: 'read', ...counter.key }, () => total(counter.list, random.below(3), false));
      }
      const ending = endingOf(execution, scenario);
      const targets = counters.flatMap((counter) => [0, 1, 2].map((replica) => ({ ...counter, replica })));
      finish(execution, ending, targets, ({ key, list, replica }, hasSettled) =>
        execution.call({ f: 'read', ...key }, () => total(list, replica, hasSettled), {
          reliable: ending === 'complete',
        }),
      );
      const isImpossible = counters.some(({ list, sums }) => {
        const actual = sum(list.items);
        return lags ? !sums.includes(actual) : actual < Math.min(...sums) || actual > Math.max(...sums);
      });
      return { events: execution.events, conclusive: scenario.defect === undefined || isImpossible };
    },
  };
}

const bankSimulator: Simulator = {
  name: 'bank',
  checker: () => bank(),
  keys: 'independent',
  defects: ['shows half a transfer once', 'loses a credit'],
  run(random, scenario) {
    const execution = new Execution(random);
    const scale = random.pick([1, 100]);
    const banks = keysOf(execution).map((key) => {
      const start = [100 + random.below(900), 500, 0];
      return { key, start, list: new ReplicatedList<number[]>(execution, 3), totals: [] as number[] };
    });
    const read = (
      { key, start, list, totals }: (typeof banks)[number],
      hasSettled: boolean,
      reliable: boolean,
      torn = 0,
    ) => {
      let total = 0;
      const effect = () => {
        const changes = list.at(random.below(3), hasSettled);
        const cents = start.map(
          (first, account) => first + sum(changes.map((change) => change[account]!)) - (account === 0 ? torn : 0),
        );
        total = sum(cents);
        return { value: Object.fromEntries(cents.map((amount, account) => [account, amount / scale])) };
      };
      execution.call({ f: 'read', ...key }, effect, {
        reliable,
        onDone: ({ type }) => type === 'ok' && totals.push(total),
      });
    };
    const victim = 2 + random.below(4);
    for (let at = 0, count = 6 + random.below(12); at < count; at++) {
      const one = random.pick(banks);
      const defect = at === victim ? scenario.defect : undefined;
      const from = random.below(3);
      const amount = 1 + random.below(99);
      const to = (from + 1) % 3;
      const credit = defect === 'loses a credit' ? 0 : amount;
      if (random.chance(0.6) || defect)
        read(one, false, defect !== undefined, defect === 'shows half a transfer once' ? amount : 0);
      execution.call({ f: 'transfer', ...one.key, value: { from, to, amount: amount / scale } }, () => {
        one.list.push([0, 1, 2].map((account) => (account === from ? -amount : account === to ? credit : 0)));
        return {};
      });
    }
    const ending = endingOf(execution, scenario);
    finish(execution, ending, [...banks, ...banks], (one, hasSettled) => read(one, hasSettled, ending === 'complete'));
    return {
      events: execution.events,
      conclusive: !scenario.defect || banks.some(({ totals }) => new Set(totals).size > 1),
    };
  },
};

/** Nodes lease blocks of ids, so ids are out of order and have gaps; every key starts at 0. */
const idSimulator: Simulator = {
  name: 'unique-ids',
  checker: uniqueIds,
  keys: 'independent',
  defects: ['leases a block again after a restart'],
  run(random, scenario) {
    const execution = new Execution(random);
    const generators = keysOf(execution).map((key) => ({
      key,
      next: 0,
      blocks: [[], [], []] as number[][],
      returned: [] as unknown[],
    }));
    for (let count = 4 + random.below(24); count > 0; count--) {
      const one = random.pick(generators);
      const effect = () => {
        const block = random.pick(one.blocks);
        if (scenario.defect && random.chance(0.2)) one.next = 0;
        if (block.length === 0) block.push(one.next++, one.next++, one.next++);
        return { value: block.shift()! };
      };
      execution.call({ f: 'generate', ...one.key }, effect, {
        onDone: ({ type, value }) => type === 'ok' && one.returned.push(value),
      });
    }
    execution.settle();
    const conclusive = generators.some(({ returned }) =>
      scenario.defect ? new Set(returned).size < returned.length : returned.length > 0,
    );
    return { events: execution.events, conclusive };
  },
};

export const counterSimulators: Simulator[] = [
  replicatedCounter('pn-counter', () => pnCounter(), true),
  replicatedCounter('counter-bounds', () => counterBounds(), false),
  bankSimulator,
  idSimulator,
];

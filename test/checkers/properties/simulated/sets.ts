import type { Checker } from '../../../../checkers/checker.ts';
import { broadcast, gSet, setFull } from '../../../../checkers/properties/sets/set-full.ts';
import { Execution } from './execution.ts';
import { endingOf, finish, keysOf, ReplicatedList, succeeded } from './replicas.ts';
import type { Simulator } from './simulator.ts';

interface Variant {
  readonly add: string;
  readonly lags: boolean;
  readonly redelivers: boolean;
}

function replicatedSet(name: string, checker: () => Checker, { add, lags, redelivers }: Variant): Simulator {
  return {
    name,
    checker,
    keys: 'independent',
    defects: [
      'loses an element',
      'one replica lacks an element',
      'invents an element',
      'applies a failed add',
      ...(redelivers ? [] : ['stores an element twice']),
    ],
    run(random, scenario) {
      const execution = new Execution(random);
      const replicas = [0, 1, 2];
      const sets = keysOf(execution).map((key) => ({ key, list: new ReplicatedList<number>(execution, 3) }));
      const victim = { element: random.below(4), replica: random.below(3) };
      let shown = false;
      const contents = (list: ReplicatedList<number>, replica: number, hasSettled: boolean) => {
        const items = list.at(replica, hasSettled || !lags);
        const lacks = scenario.defect === 'one replica lacks an element' && replica === victim.replica;
        return items.filter((element) => !lacks || element !== victim.element).sort(() => random.fraction() - 0.5);
      };
      for (let element = 0, count = 4 + random.below(16); element < count; element++) {
        const { key, list } = random.pick(sets);
        const defect = element === victim.element ? scenario.defect : undefined;
        const apply = () => {
          if (defect !== 'loses an element') list.push(element);
          if (defect === 'stores an element twice' || (redelivers && defect === undefined && random.chance(0.2)))
            list.push(element);
          if (defect === 'invents an element') list.push(-1);
          return defect === 'applies a failed add' ? { fail: 'refused' } : {};
        };
        execution.call({ f: add, ...key, value: element }, apply, { reliable: defect !== undefined });
        shown ||= defect !== undefined;
        const read = random.pick(sets);
        if (random.chance(0.4))
          execution.call({ f: 'read', ...read.key }, () => ({
            value: contents(read.list, random.pick(replicas), false),
          }));
      }
      const ending = endingOf(execution, scenario);
      const targets = sets.flatMap((set) => replicas.map((replica) => ({ ...set, replica })));
      finish(execution, ending, targets, ({ key, list, replica }, hasSettled) =>
        execution.call({ f: 'read', ...key }, () => ({ value: contents(list, replica, hasSettled) }), {
          reliable: ending === 'complete',
        }),
      );
      // In a history without any phase, the last read counts as final, as in Jepsen.
      const events = execution.events.map((event) => ({ phase: 'load', ...event }));
      return {
        events,
        conclusive: scenario.defect ? shown : sets.some(({ key }) => succeeded(execution, add, key.key)),
      };
    },
  };
}

export const setSimulators: Simulator[] = [
  replicatedSet('set-full', () => setFull({ linearizable: false, unread: 'noted' }), {
    add: 'add',
    lags: true,
    redelivers: false,
  }),
  replicatedSet('set-full linearizable', () => setFull(), { add: 'add', lags: false, redelivers: false }),
  replicatedSet('broadcast', broadcast, { add: 'broadcast', lags: true, redelivers: true }),
  replicatedSet('g-set', gSet, { add: 'add', lags: true, redelivers: true }),
];

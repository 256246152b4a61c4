import { lostUpdates } from '../../../../../checkers/properties/locks/lost-updates.ts';
import { type Call, type Effect, Execution } from '../execution.ts';
import type { Simulator } from '../simulator.ts';
import { names } from './common.ts';

/** Sessions acquire, read, write and release. A session that times out expires, and its late write is then dropped. */
export const lostUpdatesSimulator: Simulator = {
  name: 'lost-updates',
  checker: lostUpdates,
  keys: 'independent',
  defects: ['two-holders', 'stale-read'],
  run(random, { defect, complete }) {
    const execution = new Execution(random);
    const objects = names('r', 1 + random.below(3)).map((key) => ({
      key,
      n: 0,
      holders: new Set<string>(),
      acknowledged: [] as number[],
    }));
    const ready: (() => void)[] = [];

    const session = (owner: string): void => {
      const object = random.pick(objects);
      const { key, holders } = object;
      let isExpired = false;
      let seen = 0;
      const then = (call: Call, effect: Effect, next: () => void): void => {
        ready.push(() =>
          execution.call(call, effect, {
            onDone({ type }) {
              if (type === 'ok') return next();
              execution.later(() => {
                isExpired = true;
                holders.delete(owner);
              });
            },
          }),
        );
      };
      const acquire: Effect = () => {
        if (isExpired || (holders.size > 0 && defect !== 'two-holders')) return { fail: 'busy' };
        holders.add(owner);
        return undefined;
      };
      const read: Effect = () => {
        seen = defect === 'stale-read' && random.chance(0.5) ? Math.max(0, object.n - 1) : object.n;
        return { value: seen === 0 ? null : { n: seen } };
      };
      const write: Effect = () => {
        if (!holders.has(owner)) return { fail: 'expired' };
        object.n = seen + 1;
        return undefined;
      };
      const release: Effect = () => void holders.delete(owner);
      then({ f: 'acquire', key, value: { owner } }, acquire, () =>
        then({ f: 'read', key }, read, () =>
          then({ f: 'write', key, value: { n: seen + 1 } }, write, () => {
            object.acknowledged.push(seen + 1);
            then({ f: 'release', key, value: { owner } }, release, () => {});
          }),
        ),
      );
    };
    const proceed = (): void => {
      if (ready.length > 0) ready.splice(random.below(ready.length), 1)[0]!();
      if (ready.length === 0) execution.settle();
    };

    for (const owner of names('o', 3 + random.below(10))) {
      session(owner);
      while (random.chance(0.8)) proceed();
    }
    execution.settle();
    while (complete && ready.length > 0) proceed();
    const conclusive = objects.some(
      ({ acknowledged }) => acknowledged.length > (defect === undefined ? 0 : new Set(acknowledged).size),
    );
    return { events: execution.events, conclusive };
  },
};

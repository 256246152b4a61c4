import { type StoreFactory, Table } from '../load.ts';

const recordsOf = (elements: readonly number[], from: number, to?: number) =>
  elements.slice(from, to).map((element, at) => [from + at, element]);

export const log: StoreFactory = (load) => {
  const logs = new Table((): number[] => []);
  const produce = (key: string) => {
    const value = load.unique();
    return [{ f: 'produce', key, value }, () => ({ value: logs.get(key).push(value) - 1 })] as const;
  };
  const fetch = (key: string, from: number, limit: number) =>
    [{ f: 'fetch', key, value: from }, () => ({ value: recordsOf(logs.get(key), from, from + limit) })] as const;
  return {
    step() {
      const key = load.key(2);
      if (load.random.chance(0.6)) load.call(...produce(key));
      else load.call(...fetch(key, Math.max(0, logs.get(key).length - load.random.below(10)), 5));
    },
    violate() {
      const key = load.key(2);
      load.callAndWait(...produce(key));
      logs.get(key).pop();
      load.callAndWait(...produce(key));
    },
    finish() {
      for (const [key, { length }] of logs) {
        for (let from = 0; from < length; from += 100) load.callAndWait(...fetch(key, from, 100));
        load.callAndWait(...fetch(key, length, 100));
      }
    },
  };
};

/** A group of consumers on four partitions. A new process polls nothing until it is assigned them. */
export const kafka: StoreFactory = (load) => {
  const { random } = load;
  const keys = ['a', 'b', 'c', 'd'];
  const logs = new Table((): number[] => []);
  const committed = new Table(() => 0);
  const positions = new Table<Map<string, number>, number>(() => new Map());
  const send = (key: string) => {
    const element = load.unique();
    const effect = () => ({ value: [['send', key, [logs.get(key).push(element) - 1, element]]] });
    return [{ f: 'send', value: [['send', key, element]] }, effect] as const;
  };
  const assign = (process: number): undefined => {
    if (positions.get(process).size === 0)
      positions.set(process, new Map(keys.map((key) => [key, committed.get(key)])));
  };
  const poll = (process: number) => {
    const polled: Record<string, number[][]> = {};
    for (const [key, from] of positions.get(process)) {
      const { length } = logs.get(key);
      if (from < length) polled[key] = recordsOf(logs.get(key), from);
      positions.get(process).set(key, length);
      // The group lags, so a poll that times out leaves its records to others.
      committed.set(key, Math.max(committed.get(key), from));
    }
    return { value: [['poll', polled]] };
  };
  const pollCall = { f: 'poll', value: [['poll']] };
  return {
    step() {
      if (random.chance(0.1)) load.call({ f: 'assign', value: keys }, assign, { reliable: true });
      else if (random.chance(0.5)) load.call(...send(random.pick(keys)));
      else load.call(pollCall, poll);
    },
    violate() {
      load.callAndWait(...send('a'));
      logs.get('a').pop();
      load.callAndWait(...send('a'));
    },
    finish() {
      for (let round = 0; round < 20; round++) load.callAndWait(pollCall, poll);
    },
  };
};

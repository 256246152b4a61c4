import type { Value } from '../../../../checkers/history/operation.ts';
import type { StoreFactory } from '../load.ts';

/** Two nodes whose transfers arrive at once, so that every snapshot has empty channels. */
export const snapshots: StoreFactory = (load) => {
  const { random } = load;
  const sent = { a: 0, b: 0 };
  const taken = new Map<string, Value>();
  const keys: string[] = [];
  const part = (node: 'a' | 'b', peer: 'a' | 'b', surplus: number) => ({
    balance: 1e6 + sent[peer] - sent[node] + surplus,
    sent: { [peer]: sent[node] },
    received: { [peer]: sent[peer] },
    inTransit: {},
  });
  const start = (surplus = 0) => {
    const key = `s${keys.length}`;
    keys.push(key);
    const effect = () => void taken.set(key, { a: part('a', 'b', surplus), b: part('b', 'a', 0) });
    return [{ f: 'start-snapshot', key }, effect] as const;
  };
  const get = (key: string) => [{ f: 'get-snapshot', key }, () => ({ value: taken.get(key) ?? null })] as const;
  return {
    step() {
      if (keys.length === 0 || random.chance(0.03)) return load.call(...start());
      if (random.chance(0.05)) return load.call(...get(load.recent(keys)));
      const [from, to] = random.chance(0.5) ? (['a', 'b'] as const) : (['b', 'a'] as const);
      const value = { from, to, amount: 1 };
      load.call({ f: 'transfer', value }, () => ({ value: { ...value, number: ++sent[from] } }));
    },
    violate: () => void load.callAndWait(...start(1)),
    finish() {
      for (const key of keys) load.callAndWait(...get(key));
    },
  };
};

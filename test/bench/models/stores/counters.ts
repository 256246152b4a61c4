import type { Call } from '../../../checkers/properties/simulated/execution.ts';
import { type StoreFactory, Table } from '../load.ts';

interface CounterOptions {
  /** An add returns the new total. */
  readonly totals?: boolean;
  readonly bothSigns?: boolean;
}

/** A counter with amounts from 1 to 5. */
export const counter =
  ({ totals = false, bothSigns = false }: CounterOptions = {}): StoreFactory =>
  (load) => {
    const { random } = load;
    const sums = new Table(() => 0);
    const add = (key: string, value: number) => {
      sums.set(key, sums.get(key) + value);
      return totals ? { result: sums.get(key) } : {};
    };
    return {
      step() {
        const key = load.key(1);
        const value = (1 + random.below(5)) * (bothSigns ? random.pick([-1, 1]) : 1);
        if (!sums.has(key) || random.chance(0.6)) load.call({ f: 'add', key, value }, () => add(key, value));
        else load.call({ f: 'read', key }, () => ({ value: sums.get(key) }));
      },
      violate() {
        // More than all timeouts together can have added.
        const key = load.key(1);
        add(key, 5 * load.shape.operations);
        load.callAndWait({ f: 'read', key }, () => ({ value: sums.get(key) }));
      },
      finish() {
        for (const [key, value] of sums) load.callAndWait({ f: 'read', key }, () => ({ value }));
      },
    };
  };

export const bank: StoreFactory = (load) => {
  const { random } = load;
  const banks = new Table(() => new Array<number>(8).fill(100));
  const balances = (key: string) => ({ value: Object.fromEntries(banks.get(key).entries()) });
  return {
    step() {
      const key = load.key(1);
      if (random.chance(0.5)) return load.call({ f: 'read', key }, () => balances(key));
      const from = random.below(8);
      const to = (from + 1 + random.below(7)) % 8;
      const amount = 1 + random.below(5);
      load.call({ f: 'transfer', key, value: { from, to, amount } }, () => {
        const accounts = banks.get(key);
        if (accounts[from]! < amount) return { fail: 'insufficient funds' };
        accounts[from]! -= amount;
        accounts[to]! += amount;
        return {};
      });
    },
    violate() {
      const read = { f: 'read', key: load.key(1) };
      load.callAndWait(read, () => balances(read.key));
      load.callAndWait(read, () => ({ value: { ...balances(read.key).value, 0: 1000 } }));
    },
  };
};

export const uniqueIds: StoreFactory = (load) => {
  const generate = (): Call => ({ f: 'generate', key: load.key(1) });
  return {
    step: () => load.call(generate(), () => ({ value: load.unique() })),
    violate() {
      const call = generate();
      for (const value of [0, 0]) load.callAndWait(call, () => ({ value }));
    },
  };
};

import type { Value } from '../../../../checkers/history/operation.ts';
import { type StoreFactory, Table } from '../load.ts';

type Transaction = { id: string; from: string | null; to: string; amount: number };

/** A chain with one transaction in each block. */
export const chain: StoreFactory = (load) => {
  const { random } = load;
  const blocks: Value[] = [];
  const balances = new Table<number, string | null>(() => 0);
  const append = (transactions: Transaction[]): number => {
    for (const { from, to, amount } of transactions)
      balances.set(from, balances.get(from) - amount).set(to, balances.get(to) + amount);
    const height = blocks.length;
    blocks.push({ height, hash: `h${height}`, previous: height === 0 ? '' : `h${height - 1}`, transactions });
    return height;
  };
  const getBlocks = (last: number) =>
    [{ f: 'get-blocks' }, () => ({ value: { height: blocks.length - 1, blocks: blocks.slice(-last) } })] as const;
  const getBalance = (key: string, surplus = 0) => {
    const effect = () => ({ value: { balance: balances.get(key) + surplus, height: blocks.length - 1 } });
    return [{ f: 'get-balance', key }, effect] as const;
  };
  append(['a', 'b'].map((to) => ({ id: `issue-${to}`, from: null, to, amount: 1e6 })));
  return {
    step() {
      const [from, to] = random.chance(0.5) ? (['a', 'b'] as const) : (['b', 'a'] as const);
      if (random.chance(0.1)) return load.call(...getBlocks(3));
      if (random.chance(0.5)) return load.call(...getBalance(from));
      const value = { id: `t${load.unique()}`, from, to, amount: 1 };
      load.call({ f: 'submit', value }, () => ({ value: { height: append([value]), index: 0 } }));
    },
    violate: () => void load.callAndWait(...getBalance('a', 1)),
    finish: () => void load.callAndWait(...getBlocks(Infinity)),
  };
};

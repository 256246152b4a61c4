import { oneChain } from '../../../../../checkers/properties/applications/one-chain.ts';
import { Execution } from '../execution.ts';
import type { Simulator } from '../simulator.ts';
import { deliver, endWith, type FinalRead, names } from './common.ts';

type Transaction = { id: string; from: string | null; to: string; amount: number };
type Block = { height: number; hash: string; previous: string; transactions: Transaction[] };

/** A leader appends blocks, some of them empty. Replicas lag, and write the fields of a block in another order. */
export const oneChainSimulator: Simulator = {
  name: 'one-chain',
  checker: oneChain,
  keys: 'in-values',
  defects: ['fork', 'no-deduplication', 'overdraft', 'loses-blocks'],
  run(random, scenario) {
    const { defect } = scenario;
    const execution = new Execution(random);
    const accounts = names('a', 2 + random.below(2));
    const replicas = names('n', 2).map((node) => ({ node, height: 0 }));
    const chain: Block[] = [];
    let occurred = false;
    let acknowledged = false;

    const append = (transactions: Transaction[]): number => {
      const height = chain.length;
      chain.push({ height, hash: `h${height}`, previous: chain.at(-1)?.hash ?? '', transactions });
      for (const replica of replicas) deliver(execution, () => (replica.height = Math.max(replica.height, height)));
      return height;
    };
    const balanceOf = (account: string): number =>
      chain
        .flatMap(({ transactions }) => transactions)
        .reduce(
          (sum, { from, to, amount }) => sum + (to === account ? amount : 0) - (from === account ? amount : 0),
          0,
        );
    const submit = (transaction: Transaction): void => {
      const effect = () => {
        const known = chain.find(({ transactions }) => transactions[0]?.id === transaction.id);
        if (known !== undefined && defect !== 'no-deduplication') return { value: { height: known.height, index: 0 } };
        const isCovered = balanceOf(transaction.from!) >= transaction.amount;
        if (!isCovered && defect !== 'overdraft') return { fail: 'insufficient funds' };
        occurred ||= known !== undefined || !isCovered;
        return { value: { height: append([transaction]), index: 0 } };
      };
      execution.call({ f: 'submit', value: transaction }, effect, {
        onDone: ({ type }) => (acknowledged ||= type === 'ok'),
      });
    };
    const blocks = (replica: (typeof replicas)[number], from: number): FinalRead => {
      const call = { f: 'get-blocks', node: replica.node };
      const asStored = ({ hash, ...rest }: Block): Block => {
        if (replica === replicas[0]) return { hash, ...rest };
        return { ...rest, hash: defect === 'fork' && rest.height === chain.length - 1 ? `${hash}'` : hash };
      };
      return [
        call,
        () => {
          const height = Math.min(replica.height, chain.length - 1);
          return { value: { height, blocks: chain.slice(from, height + 1).map(asStored) } };
        },
      ];
    };
    const balance = (key: string): FinalRead => [
      { f: 'get-balance', key },
      () => ({ value: { balance: balanceOf(key), height: chain.length - 1 } }),
    ];

    append(accounts.map((to) => ({ id: `issue-${to}`, from: null, to, amount: 10 })));
    for (const id of names('t', 1 + random.below(8))) {
      const from = random.pick(accounts);
      const to = random.pick(accounts.filter((account) => account !== from));
      const transaction = { id, from, to, amount: 1 + random.below(9) };
      // A client corrects a request that was rejected.
      if (random.chance(0.1))
        execution.callAndWait({ f: 'submit', value: { ...transaction, amount: 99 } }, () => ({ fail: 'rejected' }));
      do submit(transaction);
      while (random.chance(0.3));
      if (random.chance(0.2)) append([]);
      while (random.chance(0.5))
        execution.call(
          ...(random.chance(0.5) ? balance(random.pick(accounts)) : blocks(random.pick(replicas), random.below(4))),
        );
    }
    if (defect === 'loses-blocks') {
      execution.settle();
      chain.length = 1;
    }
    endWith(execution, scenario, [...replicas.map((replica) => blocks(replica, 0)), ...accounts.map(balance)]);
    const isShown = defect === 'loses-blocks' ? acknowledged : occurred;
    return { events: execution.events, conclusive: defect === undefined || defect === 'fork' || isShown };
  },
};

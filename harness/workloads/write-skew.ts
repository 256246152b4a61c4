import { isolated } from '../../checkers/transactions/checker.ts';
import { perKey } from './generator/combinators.ts';
import type { Generator } from './generator/generator.ts';
import { transactional } from './transactional.ts';
import type { Workload } from './workload.ts';

const activePairs = 2;
const transactionsPerPair = 30;

export const writeSkew: Workload = {
  ...transactional,
  name: 'write-skew',
  summary: 'transactions that read two registers and write one of them; no write skew, which snapshot isolation allows',
  load: (series = '') =>
    perKey({
      active: activePairs,
      operationsPerKey: transactionsPerPair,
      start: (number) => pair([`x${series}${number}`, `y${series}${number}`], 1),
    }),
  checkers: () => [isolated('rw-register')],
};

/** `next` is the value to write next. */
function pair(registers: readonly [string, string], next: number): Generator {
  return {
    next({ free, random }) {
      const written = registers[random() < 0.5 ? 0 : 1];
      const value = [...registers.map((register) => ['r', register, null]), ['w', written, next]];
      return { kind: 'operation', worker: free[0]!, operation: { f: 'txn', value }, rest: pair(registers, next + 1) };
    },
    update() {
      return this;
    },
  };
}

import { isolated } from '../../checkers/transactions/checker.ts';
import { pick } from '../support/random.ts';
import { perKey } from './generator/combinators.ts';
import type { Generator } from './generator/generator.ts';
import { transactional } from './transactional.ts';
import type { Workload } from './workload.ts';

const activeGroups = 3;
/** Kept small: once all registers of a group are written, readers can no longer disagree. */
const transactionsPerGroup = 10;
const registers = ['a', 'b', 'c'];

export const longFork: Workload = {
  ...transactional,
  name: 'long-fork',
  summary:
    'registers written once; all readers see the writes in one order, which parallel snapshot isolation does not promise',
  load: (series = '') =>
    perKey({
      active: activeGroups,
      operationsPerKey: transactionsPerGroup,
      start: (number) => group(registers.map((register) => `${register}${series}${number}`)),
    }),
  checkers: () => [isolated('rw-register')],
};

/** `unwritten` lists the registers for which no write has been issued. */
function group(all: readonly string[], unwritten = all): Generator {
  return {
    next({ free, random }) {
      const written = unwritten.length > 0 && random() < 0.3 ? pick(random, unwritten) : undefined;
      const value = written === undefined ? all.map((register) => ['r', register, null]) : [['w', written, 1]];
      const rest =
        written === undefined
          ? this
          : group(
              all,
              unwritten.filter((register) => register !== written),
            );
      return { kind: 'operation', worker: free[0]!, operation: { f: 'txn', value }, rest };
    },
    update() {
      return this;
    },
  };
}

import { tcc as allOrNothing } from '../../checkers/properties/applications/tcc.ts';
import { integer } from '../support/random.ts';
import { distributedTransactions } from './distributed-transactions.ts';
import type { Workload } from './workload.ts';

const maxBranches = 4;
const maxAmount = 9;

/** Accounts run out of funds, so that some transactions must be cancelled. */
export const tccWorkload: Workload = {
  name: 'tcc',
  summary:
    'transactions that reserve funds in several accounts and confirm or cancel atomically; account totals never change',
  clients: 'in-process',
  sessions: false,
  attempts: 2,
  timeoutMs: 1500,
  ...distributedTransactions({
    operations: ['tcc', 'tcc-status', 'holdings'],
    pendingState: 'trying',
    request(account, random) {
      const branches = Array.from({ length: integer(random, 2, maxBranches + 1) }, () => [
        account(),
        integer(random, 1, maxAmount + 1),
      ]);
      return { branches };
    },
  }),
  checkers: () => [allOrNothing()],
};

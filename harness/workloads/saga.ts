import { saga as endsAsWhole } from '../../checkers/properties/applications/saga.ts';
import { integer } from '../support/random.ts';
import { distributedTransactions } from './distributed-transactions.ts';
import type { Workload } from './workload.ts';

const maxAmount = 9;

/**
 * A saga debits three accounts (compensatable), then a fourth (the pivot), and credits the total to two accounts.
 * Intermediate balances prove nothing, because sagas are not isolated.
 */
export const sagaWorkload: Workload = {
  name: 'saga',
  summary: 'start sagas that move money between several accounts; each ends fully completed or fully compensated',
  clients: 'in-process',
  sessions: false,
  attempts: 2,
  timeoutMs: 1500,
  ...distributedTransactions({
    operations: ['start-saga', 'saga-status', 'statement'],
    pendingState: 'running',
    request(account, random) {
      const debits = Array.from({ length: 4 }, () => integer(random, 1, maxAmount + 1));
      const total = debits.reduce((sum, amount) => sum + amount, 0);
      const first = integer(random, 1, total);
      const steps = [...debits.map((amount) => [account(), -amount]), [account(), first], [account(), total - first]];
      return { steps, pivot: debits.length - 1 };
    },
  }),
  checkers: () => [endsAsWhole()],
};

import { isolated } from '../../checkers/transactions/checker.ts';
import { withAborts } from './aborts.ts';
import { transactions } from './generator/transactions.ts';
import { transactional } from './transactional.ts';
import type { Workload } from './workload.ts';

export const wr: Workload = withAborts({
  ...transactional,
  name: 'wr',
  summary: 'transactions that write registers and read them, over any keys; strictly serializable',
  load: (series = '') => transactions({ write: 'w', maxSteps: 4, activeKeys: 5, writesPerKey: 32 }, `w${series}`),
  checkers: () => [isolated('rw-register')],
});

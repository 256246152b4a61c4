import { isolated } from '../../checkers/transactions/checker.ts';
import { withAborts } from './aborts.ts';
import { transactions } from './generator/transactions.ts';
import { transactional } from './transactional.ts';
import type { Workload } from './workload.ts';

export const append: Workload = withAborts({
  ...transactional,
  name: 'append',
  traits: { showsEveryLoss: true },
  summary: 'transactions that append to lists and read them, over any keys; strictly serializable',
  object: 'list',
  load: (series = '') => transactions({ write: 'append', maxSteps: 4, activeKeys: 5, writesPerKey: 32 }, `l${series}`),
  checkers: () => [isolated('list-append')],
});

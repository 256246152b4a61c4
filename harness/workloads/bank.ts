import type { Value } from '../../checkers/history/operation.ts';
import { bank as conservesMoney } from '../../checkers/properties/counters/bank.ts';
import { integer } from '../support/random.ts';
import { withAborts } from './aborts.ts';
import { finalReads } from './final-reads.ts';
import { each, mix, perKey } from './generator/combinators.ts';
import type { ClientOperation } from './generator/generator.ts';
import { convergenceMs, lostKeys } from './lost-keys.ts';
import { conflictingTransactions } from './situations/overlaps.ts';
import type { Workload } from './workload.ts';

/** Few banks are active at once, because reads are only useful while transfers are in flight. */
const activeBanks = 2;
const operationsPerBank = 400;
const accounts = 5;
const maxAmount = 9;

export const bank: Workload = withAborts({
  name: 'bank',
  summary: 'transactions that move money between accounts, and others that read them all; the total never changes',
  operations: ['txn'],
  situations: [conflictingTransactions],
  assumptions: () => ({ isolation: { forbids: 'G-single', description: 'consistent snapshots' } }),
  object: 'counter',
  clients: 'in-process',
  sessions: true,
  attempts: 2,
  timeoutMs: 1000,
  settleMs: convergenceMs,
  load: (series = '') =>
    perKey({ active: activeBanks, operationsPerKey: operationsPerBank, start: (n) => oneBank(`b${series}${n}`) }),
  final: (nodes, keys) => finalReads(nodes, keys, readAll),
  // Accounts start at zero and may go negative.
  checkers: () => [conservesMoney({ total: 0, negativeBalances: true }), lostKeys({ perKey: true, balances: true })],
});

const oneBank = (key: string) =>
  mix([
    { weight: 1, generator: each(() => readAll(key)) },
    {
      weight: 2,
      generator: each((_, { random }) => {
        const from = integer(random, 0, accounts);
        const to = (from + integer(random, 1, accounts)) % accounts;
        const amount = integer(random, 1, maxAmount + 1);
        return {
          f: 'txn',
          key,
          value: [
            ['add', account(key, from), -amount],
            ['add', account(key, to), amount],
          ],
        };
      }),
    },
  ]);

const readAll = (key: Value): ClientOperation => ({
  f: 'txn',
  key,
  value: Array.from({ length: accounts }, (_, number) => ['r', account(key, number), null]),
});

const account = (key: Value, number: number): string => `${String(key)}/${number}`;

import type { Value } from '../../checkers/history/operation.ts';
import { integer, type Random } from '../support/random.ts';
import { onEveryNode } from './final-reads.ts';
import { insist, perKey, phases } from './generator/combinators.ts';
import type { ClientOperation, Generator } from './generator/generator.ts';
import type { Workload } from './workload.ts';

/** Transactions in a group contend for the same accounts. */
const activeGroups = 2;
const operationsPerGroup = 100;
const accounts = 5;
/** Status queries target one of this many most recent transactions. */
const recentWindow = 10;
const retryPolicy = { attempts: 20, restMs: 100 };
const idSeparator = '#';

export interface DistributedTransactionOptions {
  /** The operations that start a transaction, query its status and read an account. */
  readonly operations: readonly [begin: string, status: string, read: string];
  /** The state of an unfinished transaction. */
  readonly pendingState: string;
  /** Builds the value of a start operation; `account` picks a random account. */
  readonly request: (account: () => string, random: Random) => Value;
}

/**
 * Clients start multi-account transactions such as sagas, query their status, and read accounts. The final phase waits
 * for the transactions to finish and then reads all accounts.
 */
export const distributedTransactions = ({
  operations,
  pendingState,
  request,
}: DistributedTransactionOptions): Pick<Workload, 'operations' | 'load' | 'final'> => {
  const [begin, status, read] = operations;
  const statusOf = (key: string): ClientOperation => ({ f: status, key });
  const readOf = (key: string): ClientOperation => ({ f: read, key });

  /** `started` counts the group's transactions so far, and numbers the next one. */
  const group = (name: string, started: number): Generator => ({
    next({ free, random }) {
      const chance = random();
      const isStart = started === 0 || chance < 0.6;
      const operation = isStart
        ? {
            f: begin,
            key: `${name}${idSeparator}${started}`,
            value: request(() => accountOf(name, integer(random, 0, accounts)), random),
          }
        : chance < 0.8
          ? statusOf(`${name}${idSeparator}${integer(random, Math.max(0, started - recentWindow), started)}`)
          : readOf(accountOf(name, integer(random, 0, accounts)));
      return { kind: 'operation', worker: free[0]!, operation, rest: group(name, isStart ? started + 1 : started) };
    },
    update() {
      return this;
    },
  });

  return {
    operations,
    load: (series = '') =>
      perKey({
        active: activeGroups,
        operationsPerKey: operationsPerGroup,
        start: (n) => group(`g${series}${n}`, 0),
      }),
    final(nodes, keys) {
      const names = keys.map(String);
      const started = names.filter((name) => name.includes(idSeparator));
      const groups = [...new Set(names.map((name) => name.replace(/[/#].*/, '')))];
      return phases([
        insist(onEveryNode(nodes, started.map(statusOf)), {
          ...retryPolicy,
          enough: ({ value }) => value !== pendingState,
        }),
        insist(onEveryNode(nodes, groups.flatMap(allAccounts).map(readOf)), retryPolicy),
      ]);
    },
  };
};

const accountOf = (group: string, number: number): string => `${group}/${number}`;
const allAccounts = (group: string): readonly string[] =>
  Array.from({ length: accounts }, (_, number) => accountOf(group, number));

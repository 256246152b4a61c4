/** Applications in which a client submits work under a new key, and later asks for its status. */
import type { Value } from '../../../../checkers/history/operation.ts';
import type { Reply } from '../../../checkers/properties/simulated/execution.ts';
import { type Load, type Store, type StoreFactory, Table } from '../load.ts';

interface Application {
  readonly submit: string;
  readonly status: string;
  readonly argument: Value;
  /** Does the work, once for each key. */
  readonly perform?: (key: string) => void;
  readonly reply?: (key: string) => Reply;
  /** The status of work that was done, that never arrived, and that went wrong. */
  readonly done: (key: string) => Value;
  readonly absent: Value;
  readonly wrong: Value;
  /** The share of submissions that repeat a key. */
  readonly retries?: number;
  readonly finish?: () => void;
}

function submissions(load: Load, application: Application): Store {
  const keys: string[] = [];
  const statuses = new Map<string, Value>();
  const newKey = (): string => keys[keys.push(`t${keys.length}`) - 1]!;
  const submit = (key: string) => {
    const effect = () => {
      if (!statuses.has(key)) {
        application.perform?.(key);
        statuses.set(key, application.done(key));
      }
      return application.reply?.(key);
    };
    return [{ f: application.submit, key, value: application.argument }, effect] as const;
  };
  const status = (key: string) =>
    [{ f: application.status, key }, () => ({ value: statuses.get(key) ?? application.absent })] as const;
  return {
    step() {
      if (keys.length === 0) load.call(...submit(newKey()));
      else if (load.random.chance(0.6)) load.call(...status(load.recent(keys)));
      else load.call(...submit(load.random.chance(application.retries ?? 0) ? load.recent(keys) : newKey()));
    },
    violate() {
      const key = newKey();
      load.callAndWait(...submit(key));
      statuses.set(key, application.wrong);
    },
    finish() {
      for (const key of keys) load.callAndWait(...status(key));
      application.finish?.();
    },
  };
}

export const idempotency: StoreFactory = (load) =>
  submissions(load, {
    submit: 'idempotent-request',
    status: 'idempotent-effects',
    argument: 5,
    reply: (key) => ({ result: { reply: key } }),
    done: (key) => [key],
    absent: [],
    wrong: ['first', 'second'],
    retries: 0.5,
  });

export const jobQueue: StoreFactory = (load) =>
  submissions(load, {
    submit: 'job-submit',
    status: 'job-status',
    argument: { effects: 'exactly-once' },
    done: () => ({ finished: true, effects: 1 }),
    absent: { finished: true, effects: 0 },
    wrong: { finished: true, effects: 2 },
  });

export const jobs: StoreFactory = (load) =>
  submissions(load, {
    submit: 'submit-job',
    status: 'job-result',
    argument: { texts: ['a b', 'b'] },
    done: () => ({ words: { a: 1, b: 2 } }),
    absent: null,
    wrong: { words: { a: 1, b: 3 } },
  });

/** Two accounts, each with an entry for every transaction. */
class Ledger {
  readonly entries = new Table((): Value[] => []);
  readonly amounts: readonly (readonly [account: string, amount: number])[];

  constructor(first: number, second: number) {
    this.amounts = [
      ['a', first],
      ['b', second],
    ];
  }

  post(transaction: string): void {
    for (const [at, [account, amount]] of this.amounts.entries())
      this.entries.get(account).push([transaction, at, amount]);
  }

  readAll(load: Load, f: string, totals: (sum: number) => Record<string, number>): void {
    for (const [key, amount] of this.amounts) {
      const entries = this.entries.get(key);
      load.callAndWait({ f, key }, () => ({ value: { ...totals(amount * entries.length), entries } }));
    }
  }
}

export const saga: StoreFactory = (load) => {
  const ledger = new Ledger(-3, 3);
  return submissions(load, {
    submit: 'start-saga',
    status: 'saga-status',
    argument: { steps: ledger.amounts, pivot: 1 },
    perform: (key) => ledger.post(key),
    done: () => 'completed',
    absent: null,
    wrong: 'compensated',
    finish: () => ledger.readAll(load, 'statement', (balance) => ({ balance })),
  });
};

export const tcc: StoreFactory = (load) => {
  const ledger = new Ledger(2, 3);
  return submissions(load, {
    submit: 'tcc',
    status: 'tcc-status',
    argument: { branches: ledger.amounts },
    perform: (key) => ledger.post(key),
    reply: () => ({ value: 'confirmed' }),
    done: () => 'confirmed',
    absent: null,
    wrong: 'cancelled',
    finish: () => ledger.readAll(load, 'holdings', (spent) => ({ available: 1e7 - spent, frozen: 0, spent })),
  });
};

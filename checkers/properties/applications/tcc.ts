import type { Checker } from '../../checker.ts';
import type { Budget } from '../../framework/budget.ts';
import { withoutOptions } from '../../framework/options.ts';
import { type Evidence, type PropertySpec, property } from '../../framework/property.ts';
import type { Skipped } from '../../framework/skipped.ts';
import type { PropertyViolation, Violations } from '../../framework/violations.ts';
import type { History } from '../../history/history.ts';
import { pass, undecided } from '../../verdict.ts';
import { field } from '../common/operation-fields.ts';
import {
  type AccountRead,
  type DistributedTransaction,
  findStatusViolation,
  isAmount,
  isSettled,
  type LedgerEntry,
  parseEntries,
  parseTransactionHistory,
  specOf,
  type TransactionFormat,
  type TransactionHistory,
  unequalSums,
  unreadAccount,
} from './distributed-transactions.ts';
import type { Submission } from './submissions.ts';
import { reviewOperations } from './unread-input.ts';

type State = 'trying' | 'confirmed' | 'cancelled';

/** The result of reading an account. */
interface Holdings {
  readonly available: number;
  readonly frozen: number;
  readonly spent: number;
  readonly entries: readonly LedgerEntry[];
}

const format: TransactionFormat<State, Holdings> = {
  operations: ['tcc', 'tcc-status', 'holdings'],
  changes: 'branches',
  hasPivot: false,
  accountFields: ['available', 'frozen', 'spent', 'entries'],
  noun: 'transaction',
  startReturnsOutcome: true,
  states: ['trying', 'confirmed', 'cancelled'],
  parseAccount(value) {
    const [available, frozen, spent] = ['available', 'frozen', 'spent'].map((name) => field(value, name));
    const entries = parseEntries(field(value, 'entries'));
    if (![available, frozen, spent].every(isAmount) || entries === undefined) return undefined;
    return { available: available as number, frozen: frozen as number, spent: spent as number, entries };
  },
  expectedRead:
    'numbers as "available", "frozen" and "spent", and "entries" as a list of [transaction, branch, amount]',
};

const spec: PropertySpec = {
  ...specOf('tcc', format),
  summary: 'tcc, tcc-status and holdings: try-confirm-cancel transactions are atomic',
  promise: 'transactions are atomic',
  violations: {
    unfinished: {
      kind: 'transaction by halves',
      headline: 'A transaction was only partially applied',
      what: 'partially applied transactions',
    },
    'counted-twice': {
      kind: 'branch counted twice',
      headline: 'A branch of a transaction was applied twice',
      what: 'transactions with a branch applied twice',
    },
    refused: {
      kind: 'failed transaction took effect',
      headline: 'A transaction that failed to start took effect',
      what: 'failed transactions that took effect',
    },
    'wrong-total': {
      kind: 'wrong total',
      headline: 'Money appeared or vanished: a wrong total[ of {key}][ at {node}]',
      many: '{count} reads found a wrong total in an account',
      what: 'wrong totals',
    },
    negative: {
      kind: 'negative balance',
      headline: 'An account[ of {key}] had a negative amount',
      what: 'reads of negative amounts',
    },
    'left-frozen': {
      kind: 'leaked reservation',
      headline: 'Money stayed frozen with no transaction in progress',
      what: 'accounts with money that stayed frozen',
    },
    contradiction: {
      kind: 'wrong outcome of a transaction',
      headline: 'A client received the wrong outcome for its transaction',
      what: 'wrong transaction outcomes',
    },
    'unknown-entry': {
      kind: 'phantom entry',
      headline: 'An account had a debit that no transaction requested',
      what: 'reads with unknown entries',
    },
    'wrong-balance': {
      kind: 'wrong balance',
      headline: 'The amount spent differed from the sum of the entries',
      what: 'wrong balances',
    },
  },
};

/**
 * Checks try-confirm-cancel (TCC) transactions: branches reserve funds, then either all spend or all release them.
 *
 * `tcc` has the transaction as its key and the `branches` in its value, each an account and an amount. It and `tcc-status`
 * return `trying`, `confirmed` or `cancelled`, or null if there is no such transaction. `holdings` has an account as its
 * key and returns the `available`, `frozen` and `spent` amounts, and the `entries` that make up `spent`: the transaction,
 * the zero-based branch index, and the amount. Decimal amounts add up exactly.
 *
 * At all times the three amounts have the same sum, none is negative, and `spent` is the sum of the entries. In the final
 * state nothing is frozen, and each transaction has spent all of its branches once or none, as reported to its client.
 *
 * The final state comes from the reads marked as final (`phase`), or else from the last read of each account, which can
 * show a double spend but not an unfinished transaction.
 *
 * Also detects: a reported outcome that changes; entries that belong to no transaction. Does not detect a reservation held
 * for the wrong transaction, which no client can observe.
 *
 * Runs in linear time.
 *
 * @example
 * import { readHistory, tcc } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"tcc","key":"t","value":{"branches":[["a",5]]}}
 * {"process":0,"type":"ok","f":"tcc","key":"t","value":"cancelled"}
 * {"process":0,"type":"invoke","f":"holdings","key":"a","phase":"final"}
 * {"process":0,"type":"ok","f":"holdings","key":"a","value":{"available":5,"frozen":5,"spent":0,"entries":[]},"phase":"final"}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(tcc().check(read.history, limits).verdict.kind); // violation
 */
export const tcc = (...none: []): Checker =>
  property(withoutOptions(spec, none), (history, budget, evidence) => {
    const { violations, skipped } = evidence;
    const notes = reviewOperations(history, spec, skipped);
    const parsed = parseTransactionHistory(history, format, budget, skipped, notes);
    for (const [account, reads] of parsed.reads) checkInvariants(account, reads, evidence, budget);
    const spent = spentIn(parsed, violations, budget);
    const tally = { confirmed: 0, cancelled: 0 };
    let undecidedReason: string | undefined;
    for (const transaction of parsed.transactions.values()) {
      const result = checkTransaction(transaction, spent.get(transaction.id) ?? [], parsed, history);
      if ('kind' in result) violations.add(result.kind, result.operations[0]!, () => result);
      else if ('undecidedReason' in result) undecidedReason ??= result.undecidedReason;
      else tally[result.state]++;
    }
    checkFrozen(parsed, history, evidence);
    for (const [account, { frozen, isFinal, op }] of parsed.last) {
      if (frozen > 0 && !isFinal)
        undecidedReason ??= `account ${account} had ${frozen} frozen in its last read, which is not marked as final`;
      if (parsed.reads.get(account)!.length === 1)
        notes.add('one read', () => [`account ${account} was read only once, so its total was not checked`, op]);
    }
    const details = {
      transactions: parsed.transactions.size,
      ...tally,
      ...notes.details(),
      ...violations.details(history),
    };
    if (violations.any) return { verdict: violations.verdict(history), details };
    if (tally.confirmed === 0)
      return { verdict: undecided(undecidedReason ?? 'no transaction was confirmed'), details };
    return { verdict: undecidedReason === undefined ? pass : undecided(undecidedReason), details };
  });

/** Checks the invariants that must hold at all times. */
function checkInvariants(
  account: string,
  reads: readonly AccountRead<Holdings>[],
  { violations, skipped, skippedWrites }: Evidence,
  budget: Budget,
): void {
  const partsOf = ({ available, frozen, spent }: Holdings) => [available, frozen, spent];
  let reference = reads[0]!;
  for (const holdings of reads) {
    budget.step();
    const { available, frozen, spent, entries, op } = holdings;
    const negative = Object.entries({ available, frozen, spent }).find(([, amount]) => amount < 0);
    const totals = unequalSums(partsOf(holdings), partsOf(reference), account, skipped);
    const sums = unequalSums(
      [spent],
      entries.map(({ amount }) => amount),
      account,
      skipped,
    );
    const operations = [op];
    if (negative !== undefined && !isZero(negative[1], holdings, account, skipped)) {
      const why = `account ${account} had ${negative[1]} ${negative[0]}`;
      violations.add('negative', op, () => ({ why, operations }));
    } else if (totals !== undefined) {
      const why = `account ${account} had a total of ${totals[0]}, but ${totals[1]} earlier`;
      const breach: PropertyViolation = { why, operations: [reference.op, op], despite: 'earlier-writes' };
      if (skippedWrites.explain(breach)) reference = holdings;
      else violations.add('wrong-total', op, () => breach);
    } else if (sums !== undefined) {
      const why = `account ${account} had spent ${spent}, but its entries add up to ${sums[1]}`;
      violations.add('wrong-balance', op, () => ({ why, operations }));
    }
  }
}

/** Whether an amount is zero, or small enough relative to the account to be a rounding error. */
function isZero(amount: number, { available, frozen, spent }: Holdings, account: string, skipped: Skipped): boolean {
  const parts = [available, frozen, spent];
  return unequalSums([...parts, amount], parts, account, skipped) === undefined;
}

/** Counts how often each branch of each transaction was spent. Reports entries that match no branch. */
function spentIn(
  { transactions, last, unreadable }: TransactionHistory<State, Holdings>,
  breaches: Violations,
  budget: Budget,
): ReadonlyMap<string, readonly number[]> {
  const spent = new Map([...transactions.values()].map(({ id, changes }) => [id, changes.map(() => 0)]));
  for (const [account, { entries, op }] of last) {
    for (const { id, at, amount } of entries) {
      budget.step();
      if (unreadable.has(id)) continue;
      const branch = transactions.get(id)?.changes[at];
      if (branch?.account === account && branch.amount === amount) spent.get(id)![at]!++;
      else {
        const why = `account ${account} has spent ${amount} on branch ${at} of transaction ${id}, but no such branch was requested`;
        breaches.add('unknown-entry', op, () => ({ why, operations: [op] }));
      }
    }
  }
  return spent;
}

type TransactionCheck =
  | (PropertyViolation & { readonly kind: string })
  | { readonly undecidedReason: string }
  | { readonly state: 'confirmed' | 'cancelled' };

/** `spent` counts the entries of each branch in the accounts that were read. */
function checkTransaction(
  transaction: DistributedTransaction<State>,
  spent: readonly number[],
  parsed: TransactionHistory<State, Holdings>,
  history: History,
): TransactionCheck {
  const { last } = parsed;
  const { id, changes, op, isRefused, statuses } = transaction;
  const changed = findStatusViolation(transaction, format, history);
  if (changed !== undefined) return { kind: 'contradiction', ...changed, operations: changed.operations.toReversed() };
  const operations = [op, ...new Set(changes.flatMap(({ account }) => last.get(account)?.op ?? []))];
  const twice = spent.findIndex((times) => times > 1);
  if (twice >= 0)
    return {
      kind: 'counted-twice',
      why: `branch ${twice} of transaction ${id} was spent ${spent[twice]} times`,
      operations,
    };
  const done = spent.includes(1) ? spent.indexOf(1) : undefined;
  const unspent = changes.flatMap(({ account }, at) => (last.has(account) && spent[at] === 0 ? [at] : []));
  const missing = unspent.find((at) => isSettled(last.get(changes[at]!.account), transaction));
  if (isRefused && done !== undefined)
    return {
      kind: 'refused',
      why: `transaction ${id} was spent, although every attempt to start it had failed`,
      operations,
    };
  const outcome = statuses.find(({ state }) => state !== null && state !== 'trying');
  if (outcome?.state === 'cancelled' && done !== undefined)
    return {
      kind: 'contradiction',
      why: `transaction ${id} was reported as cancelled, but was spent`,
      operations: [outcome.op, ...operations],
    };
  if (done !== undefined && missing !== undefined) {
    const why = `transaction ${id} was partially applied: branch ${done} was spent, but branch ${missing} was not`;
    return { kind: 'unfinished', why, operations };
  }
  if (outcome?.state === 'confirmed' && missing !== undefined)
    return {
      kind: 'contradiction',
      why: `transaction ${id} was reported as confirmed, but was not spent`,
      operations: [outcome.op, ...operations],
    };
  if (unspent.length > 0 && (done !== undefined || outcome?.state === 'confirmed'))
    return {
      undecidedReason: `transaction ${id} may have been in progress when its accounts were read: no later read is marked as final`,
    };
  const undecidedReason = unreadAccount(transaction, parsed, format);
  return undecidedReason === undefined
    ? { state: done === undefined ? 'cancelled' : 'confirmed' }
    : { undecidedReason };
}

function checkFrozen(
  { transactions, last, unreadable }: TransactionHistory<State, Holdings>,
  history: History,
  { violations, skipped }: Evidence,
): void {
  const mayBeInProgress = (transaction: Submission, read: AccountRead<Holdings>): boolean =>
    !transaction.isRefused && !isSettled(read, transaction) && !history.precedes(read.op, transaction.op);
  const busy = new Set<string>();
  for (const transaction of transactions.values()) {
    for (const { account } of transaction.changes) {
      const read = last.get(account);
      if (read !== undefined && mayBeInProgress(transaction, read)) busy.add(account);
    }
  }
  for (const [account, read] of last) {
    const { frozen, op, isFinal } = read;
    if (!isFinal || frozen <= 0 || busy.has(account) || isZero(frozen, read, account, skipped)) continue;
    if ([...unreadable.values()].some((transaction) => mayBeInProgress(transaction, read))) continue;
    const why = `account ${account} still has ${frozen} frozen, but no transaction is in progress`;
    violations.add('left-frozen', op, () => ({ why, operations: [op] }));
  }
}

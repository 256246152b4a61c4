import { type Budget, CannotCheck } from '../../framework/budget.ts';
import type { Notes } from '../../framework/notes.ts';
import type { PropertySpec } from '../../framework/property.ts';
import type { Skipped } from '../../framework/skipped.ts';
import type { PropertyViolation } from '../../framework/violations.ts';
import { ABSENT, type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { isList } from '../../history/tables/values.ts';
import { type Amount, mayDifferByRounding, sumOf } from '../../models/decimal.ts';
import { checkFieldNames } from '../common/field-names.ts';
import { inputOf, keyNameOf, malformed, nameOf, outputOf } from '../common/operation-fields.ts';
import { requestField } from '../locks/lock-operations.ts';
import { type Submission, submissionsIn } from './submissions.ts';
import { nullableOutputOf } from './unread-input.ts';

export interface AccountChange {
  readonly account: string;
  readonly amount: number;
}

/** An all-or-nothing change to several accounts: a saga or a TCC transaction. */
export interface DistributedTransaction<State> extends Submission {
  readonly changes: readonly AccountChange[];
  /** The index of the first change that cannot be undone; `undefined` if all can. */
  readonly pivot: number | undefined;
  readonly statuses: StatusReport<State>[];
  /** A skipped status response may have reported the outcome. */
  hasSkippedStatus: boolean;
}

/** A transaction's state as reported to a client; null if the system did not know the transaction. */
export interface StatusReport<State> {
  readonly state: State | null;
  readonly op: number;
}

/** A ledger entry of an account: the transaction id, the index of the change within the transaction, and the amount. */
export interface LedgerEntry {
  readonly id: string;
  readonly at: number;
  readonly amount: number;
}

/** How a history encodes transactions and accounts. */
export interface TransactionFormat<State extends string, Account> {
  /** The operations that start a transaction, query its status and read an account. */
  readonly operations: readonly [begin: string, status: string, read: string];
  /** The field of the start operation's value that lists the changes. */
  readonly changes: string;
  /** Whether that value may have a `pivot`. */
  readonly hasPivot: boolean;
  /** The fields of an account. */
  readonly accountFields: readonly string[];
  /** The term for a transaction in messages. */
  readonly noun: string;
  /** Whether the start operation returns the outcome. */
  readonly startReturnsOutcome: boolean;
  /** The first state is the only non-terminal one. */
  readonly states: readonly [State, ...State[]];
  /** Parses the value of a read; `undefined` if it is malformed. */
  readonly parseAccount: (value: Value) => Account | undefined;
  /** Describes the expected value of a read, for error messages. */
  readonly expectedRead: string;
}

export type AccountRead<Account> = Account & {
  readonly op: number;
  readonly isFinal: boolean;
  readonly invokedAt: number;
};

export interface TransactionHistory<State, Account> {
  readonly transactions: ReadonlyMap<string, DistributedTransaction<State>>;
  /** All reads of each account, in order. */
  readonly reads: ReadonlyMap<string, readonly AccountRead<Account>[]>;
  /** Each account's last final read, or its last read if none is final. */
  readonly last: ReadonlyMap<string, AccountRead<Account>>;
  /** Transactions whose changes could not be parsed. They may have changed any account. */
  readonly unreadable: ReadonlyMap<string, Submission>;
  /** Whether any read is marked as final. */
  readonly hasFinalReads: boolean;
}

export const specOf = (
  name: string,
  { operations: [begin, ...reads] }: TransactionFormat<string, unknown>,
): PropertySpec => ({
  name,
  writes: [begin],
  reads,
  others: 'ignored',
  keys: 'shared',
});

export function parseTransactionHistory<State extends string, Account>(
  history: History,
  format: TransactionFormat<State, Account>,
  budget: Budget,
  skipped: Skipped,
  notes: Notes,
): TransactionHistory<State, Account> {
  const [begin, status, read] = format.operations.map((f) => history.names.find(f));
  const starts: number[] = [];
  const statuses: number[] = [];
  const reads = new Map<string, AccountRead<Account>[]>();
  /** By key, the last final read that was skipped. It supersedes the final reads before it. */
  const skippedFinalReads = new Map<number, number>();
  for (let op = 0; op < history.length; op++) {
    budget.step();
    const f = history.f[op];
    if (f === begin) starts.push(op);
    if (history.outcome[op] !== OK) continue;
    if (f === status) statuses.push(op);
    else if (f === read) {
      const taken = skipped.operation(op, () => recordRead(history, op, format, reads, notes));
      if (taken === undefined && history.phase(op) === 'final') skippedFinalReads.set(history.key[op]!, op);
    } else if (f === begin && format.startReturnsOutcome && (outputOf(history, op) ?? null) !== null) statuses.push(op);
  }
  const { byId, unreadable } = submissionsIn(history, starts, skipped, (op) =>
    parseRequest(history, op, format, notes),
  );
  const transactions = new Map<string, DistributedTransaction<State>>();
  const hasSkippedStatus = statuses.some((op) => history.key[op] === ABSENT);
  for (const [id, submission] of byId) transactions.set(id, { ...submission, statuses: [], hasSkippedStatus });
  for (const op of statuses) {
    const transaction = skipped.operation(op, () => transactions.get(keyNameOf(history, op)));
    // Only the response is skipped: the request of a `tcc` is known, so it cannot have changed anything else.
    const state = skipped.key(() => parseState(history, op, format));
    if (transaction === undefined) {
      if (state && history.key[op] !== ABSENT && !unreadable.has(keyNameOf(history, op)))
        notes.add('not started', () => [
          `${format.noun} ${keyNameOf(history, op)} was reported as ${state}, but no client started it`,
          op,
        ]);
      continue;
    }
    if (state === undefined) transaction.hasSkippedStatus = true;
    else transaction.statuses.push({ state, op });
  }
  const last = new Map<string, AccountRead<Account>>();
  for (const [name, all] of reads) {
    const latest = all.findLast(({ isFinal }) => isFinal) ?? all.at(-1)!;
    const isSuperseded = [history.key[latest.op]!, ABSENT].some(
      (key) => (skippedFinalReads.get(key) ?? -1) > latest.op,
    );
    if (!latest.isFinal)
      notes.add('not final', () => [
        `account ${name} has no read that is marked as final, so its last read was used`,
        latest.op,
      ]);
    else if (latest !== all.at(-1))
      notes.add('after final', () => [
        `account ${name} was read again after its final read, which was used`,
        all.at(-1)!.op,
      ]);
    last.set(name, isSuperseded ? { ...latest, isFinal: false } : latest);
  }
  return { transactions, reads, last, unreadable, hasFinalReads: [...last.values()].some(({ isFinal }) => isFinal) };
}

/** Whether the read reflects every effect that the transaction will ever have on the account. */
export const isSettled = (read: AccountRead<unknown> | undefined, { submittedAt }: Submission): boolean =>
  read?.isFinal === true && read.invokedAt > submittedAt;

/** Explains why the reads do not suffice for a pass, if they may show the transaction in progress. */
export function unreadAccount<State extends string>(
  transaction: DistributedTransaction<State>,
  { last, hasFinalReads }: TransactionHistory<State, unknown>,
  { noun, states: [open] }: TransactionFormat<State, unknown>,
): string | undefined {
  if (transaction.isRefused) return undefined;
  for (const { account } of transaction.changes) {
    const read = last.get(account);
    if (read === undefined || read.invokedAt <= transaction.submittedAt)
      return `account ${account} was not read after ${noun} ${transaction.id} started`;
    if (hasFinalReads && !read.isFinal) return `account ${account} of ${noun} ${transaction.id} has no final read`;
  }
  const states = transaction.statuses.map(({ state }) => state);
  if (!hasFinalReads && states.includes(open) && states.every((state) => state === open || state === null))
    return `${noun} ${transaction.id} was last reported as ${open}, and no read of its accounts is marked as final`;
  return undefined;
}

function recordRead<Account>(
  history: History,
  op: number,
  format: TransactionFormat<string, Account>,
  reads: Map<string, AccountRead<Account>[]>,
  notes: Notes,
): AccountRead<Account> {
  const name = keyNameOf(history, op);
  const value = outputOf(history, op);
  const account = format.parseAccount(value ?? null);
  if (account === undefined) throw malformed(history, op, format.expectedRead, value);
  checkFieldNames(history, op, value, format.accountFields, notes);
  const all = reads.get(name) ?? [];
  all.push({ ...account, op, isFinal: history.phase(op) === 'final', invokedAt: history.invokedAt[op]! });
  reads.set(name, all);
  return all.at(-1)!;
}

function parseRequest(history: History, op: number, format: TransactionFormat<string, unknown>, notes: Notes) {
  const { changes: field, hasPivot } = format;
  checkFieldNames(history, op, inputOf(history, op), hasPivot ? [field, 'pivot'] : [field], notes);
  const changes = requestField(history, op, field);
  const pivot = hasPivot ? requestField(history, op, 'pivot') : undefined;
  if (!isList(changes) || !changes.every(isChange))
    throw malformed(history, op, `"${field}" as a list of [account, amount]`, changes);
  if (
    pivot !== undefined &&
    !(Number.isInteger(pivot) && (pivot as number) >= 0 && (pivot as number) <= changes.length)
  )
    throw malformed(history, op, 'the position of a step as "pivot"', pivot);
  return {
    changes: changes.map(([account, amount]) => ({ account: nameOf(account), amount })),
    pivot: pivot as number | undefined,
  };
}

/** Larger numbers have lost digits in parsing. */
export const isAmount = (value: Value | undefined): value is number =>
  typeof value === 'number' && Math.abs(value) <= Number.MAX_SAFE_INTEGER;

/**
 * The exact sums of two lists of amounts, if they differ. A difference that floating-point arithmetic in the system can explain
 * proves nothing, and prevents a pass.
 */
export function unequalSums(
  one: readonly number[],
  other: readonly number[],
  account: string,
  skipped: Skipped,
): readonly [Amount, Amount] | undefined {
  const sums = [sumOf(one)!, sumOf(other)!] as const;
  if (sums[0] === sums[1]) return undefined;
  const amounts = [...one, ...other];
  if (amounts.every(Number.isInteger) || !mayDifferByRounding(...sums, amounts)) return sums;
  return skipped.key(() => {
    throw new CannotCheck(`account ${account}: ${sums[0]} and ${sums[1]} may differ only by floating-point rounding`);
  });
}

const isChange = (change: Value): change is readonly [Value, number] =>
  isList(change) && change.length === 2 && isAmount(change[1]);

function parseState<State extends string>(
  history: History,
  op: number,
  { states }: TransactionFormat<State, unknown>,
): State | null {
  const value = nullableOutputOf(history, op);
  const state = states.find((known) => known === value);
  if (state !== undefined || value === null) return state ?? null;
  throw malformed(history, op, `${states.join(', ')} or null`, value);
}

/** Parses the entries of an account; `undefined` if the value is not a list of entries. */
export function parseEntries(value: Value | undefined): readonly LedgerEntry[] | undefined {
  const isEntry = (entry: Value): entry is readonly [Value, number, number] =>
    isList(entry) && entry.length === 3 && Number.isSafeInteger(entry[1]) && isAmount(entry[2]);
  if (!isList(value) || !value.every(isEntry)) return undefined;
  return value.map(([id, at, amount]) => ({ id: nameOf(id), at, amount }));
}

/** Checks that a reported outcome never changes, and that an accepted transaction stays known and terminates. */
export function findStatusViolation<State extends string>(
  { id, accepted, statuses: all, hasSkippedStatus }: DistributedTransaction<State>,
  { noun, states: [open] }: TransactionFormat<State, unknown>,
  history: History,
): PropertyViolation | undefined {
  let settled: StatusReport<State> | undefined;
  for (const status of all) {
    const { state, op } = status;
    if (state === null && accepted !== ABSENT && history.precedes(accepted, op))
      return {
        why: `${noun} ${id} was accepted but later reported as unknown`,
        operations: [accepted, op],
        despite: 'earlier-writes',
      };
    const isFinal = state !== null && state !== open;
    if (settled !== undefined && state !== settled.state && (isFinal || history.precedes(settled.op, op))) {
      const why = `${noun} ${id} was ${settled.state}, and then ${state ?? 'unknown'}`;
      return { why, operations: [settled.op, op], despite: 'earlier-writes' };
    }
    if (isFinal && (settled === undefined || history.completedAt[op]! < history.completedAt[settled.op]!))
      settled = status;
  }
  if (settled !== undefined || hasSkippedStatus) return undefined;
  const last = all.at(-1);
  if (last?.state !== open || history.phase(last.op) !== 'final') return undefined;
  return { why: `${noun} ${id} never finished`, operations: [last.op] };
}

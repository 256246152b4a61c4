import { CannotCheck } from '../../framework/budget.ts';
import type { Notes } from '../../framework/notes.ts';
import { checkReadResult } from '../../framework/results.ts';
import { ABSENT, type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { EMPTY } from '../../history/tables/list-index.ts';
import { canonical, isList } from '../../history/tables/values.ts';
import { nameOf } from '../common/operation-fields.ts';

const UNKNOWN_KIND = 0;
const READ = 1;
const WRITE = 2;
const NO_STEP = 3;
/** A step with an unknown name, which may be a misspelled read. */
const OTHER = 4;

const stepKinds = new Map<Value, number>([
  ['r', READ],
  ['read', READ],
  ['w', WRITE],
  ['write', WRITE],
  ['add', WRITE],
]);

/** The balances returned by one read, keyed by account name. */
export type Balances = ReadonlyMap<string, Value>;

/**
 * Parses reads of accounts in three formats: a `read` of an object of balances; a `read` of a list of balances, with
 * accounts numbered from 0 (older Jepsen tests); a read-only `txn`.
 */
export class AccountReads {
  private readonly history: History;
  private readonly notes: Notes;
  private readonly read: number;
  private readonly txn: number;
  /** The first `add` operation, if any. It indicates that lists are set elements rather than balances. */
  private readonly add: number;
  /** Lazily filled caches, indexed by transaction step: its kind and its account number. */
  private readonly kinds: Uint8Array;
  private readonly accounts: Int32Array;
  private readonly numbers = new Map<string, number>();

  constructor(history: History, notes: Notes) {
    this.history = history;
    this.notes = notes;
    this.read = history.names.find('read');
    this.txn = history.names.find('txn');
    this.add = history.f.indexOf(history.names.find('add'));
    this.kinds = new Uint8Array(history.values.parts.size);
    this.accounts = new Int32Array(history.values.parts.size);
  }

  isTransaction(op: number): boolean {
    return this.history.f[op] === this.txn;
  }

  /** Adds the accounts that a transaction accesses, regardless of its outcome. */
  collectAccounts(op: number, accounts: Set<number>): void {
    const { lists } = this.history.values;
    for (let list = this.stepsOf(op); list !== EMPTY; list = lists.beginning(list)) {
      const step = lists.last(list);
      if (this.kindOf(step) !== NO_STEP) accounts.add(this.accounts[step]!);
    }
  }

  /** Returns `undefined` if the operation is not a read of balances. @throws CannotCheck if the value is malformed */
  balances(op: number): Balances | undefined {
    const { f, outcome, output, values } = this.history;
    if (outcome[op] !== OK || (f[op] !== this.txn && f[op] !== this.read)) return undefined;
    if (output[op] === ABSENT) {
      // The total does not depend on the response of a transfer.
      if (f[op] === this.txn && !this.isReadOnly(this.listOf(this.history.input[op]!))) return undefined;
      throw this.malformedError(op, undefined);
    }
    checkReadResult(this.history, op);
    const value = values.get(output[op]!);
    return f[op] === this.txn ? this.parseTransaction(op, value) : this.parseRead(op, value);
  }

  /** The list id of a transaction's steps, from the response if it is ok and from the invocation otherwise. */
  private stepsOf(op: number): number {
    const { outcome, input, output } = this.history;
    return this.isTransaction(op) ? this.listOf(outcome[op] === OK ? output[op]! : input[op]!) : EMPTY;
  }

  private listOf(id: number): number {
    return id === ABSENT ? EMPTY : Math.max(EMPTY, this.history.values.list(id));
  }

  /** Whether the transaction is non-empty and read-only. */
  private isReadOnly(steps: number): boolean {
    const { lists } = this.history.values;
    for (let list = steps; list !== EMPTY; list = lists.beginning(list)) {
      if (this.kindOf(lists.last(list)) !== READ) return false;
    }
    return steps !== EMPTY;
  }

  private kindOf(step: number): number {
    if (this.kinds[step] === UNKNOWN_KIND) {
      const content = this.history.values.parts.get(step);
      const isStep = isList(content) && content.length > 1;
      this.kinds[step] = !isStep ? NO_STEP : (stepKinds.get(content[0]!) ?? OTHER);
      if (isStep) this.accounts[step] = this.numberOf(nameOf(content[1]!));
    }
    return this.kinds[step]!;
  }

  private numberOf(account: string): number {
    const known = this.numbers.get(account) ?? this.numbers.size;
    this.numbers.set(account, known);
    return known;
  }

  private parseRead(op: number, value: Value): Balances {
    if (typeof value !== 'object' || value === null) throw this.malformedError(op, value);
    if (!isList(value)) return new Map(Object.entries(value));
    if (value.some((balance) => typeof balance === 'object' && balance !== null)) throw this.malformedError(op, value);
    if (this.add === ABSENT) return new Map(value.map((balance, account) => [String(account), balance]));
    const where = `index ${this.history.index(this.add)}`;
    throw new CannotCheck(
      `a bank has no add operation, but found one at ${where}: the lists read look like a set, not balances`,
    );
  }

  private parseTransaction(op: number, value: Value): Balances | undefined {
    if (!isList(value) || !value.every(isList)) throw this.malformedError(op, value);
    if (!this.isReadOnly(this.stepsOf(op))) {
      const unknown = value.find((step) => step.length < 2 || !stepKinds.has(step[0]!));
      if (unknown !== undefined)
        this.notes.add('step', () => [`the unknown step ${canonical(unknown)} was taken for a write`, op]);
      return undefined;
    }
    const balances = new Map<string, Value>();
    for (const step of value) {
      if (step.length !== 3) throw this.malformedError(op, step);
      const name = nameOf(step[1]!);
      const balance = step[2]!;
      if (balances.has(name) && canonical(balances.get(name)!) !== canonical(balance))
        throw new CannotCheck(`the txn at index ${this.history.index(op)} read two balances of account ${name}`);
      balances.set(name, balance);
    }
    return balances;
  }

  private malformedError(op: number, value: Value | undefined): CannotCheck {
    const found = value === undefined ? 'nothing' : canonical(value).slice(0, 60);
    return new CannotCheck(`expected account balances in the read at index ${this.history.index(op)}, found ${found}`);
  }
}

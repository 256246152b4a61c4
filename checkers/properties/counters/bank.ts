import type { Checker } from '../../checker.ts';
import { type Budget, CannotCheck } from '../../framework/budget.ts';
import { byKey, ofKey } from '../../framework/keyed.ts';
import { Notes } from '../../framework/notes.ts';
import { checkOptions, finiteNumber, flag, jsonList } from '../../framework/options.ts';
import { type Evidence, type PropertySpec, property } from '../../framework/property.ts';
import { withRefusalsFailed } from '../../framework/results.ts';
import { noteUnansweredFinalReads } from '../../framework/unanswered-reads.ts';
import { ABSENT, type History } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { canonical } from '../../history/tables/values.ts';
import { type Amount, isNegative, mayDifferByRounding, sumOf } from '../../models/decimal.ts';
import { pass, undecided } from '../../verdict.ts';
import { nameOf } from '../common/operation-fields.ts';
import { AccountReads, type Balances } from './balances.ts';

/** Options of the `bank` checker. */
export interface BankOptions {
  /** The total of all accounts. Default: the most common total among the reads. */
  readonly total?: number;
  /** The accounts that exist. A read must return a balance for each of them, and no other account. */
  readonly accounts?: readonly Value[];
  /**
   * If false, a negative or missing balance is a violation. If true, negative balances are allowed. By default they
   * produce a note.
   */
  readonly negativeBalances?: boolean;
}

const spec: PropertySpec = {
  name: 'bank',
  writes: ['transfer', 'txn'],
  reads: ['read'],
  others: 'ignored',
  summary: 'every read of all accounts finds the same total; --initial TOTAL, --accounts LIST, --no-negative-balances',
  promise: 'transfers keep the total',
  perKey: true,
  violations: {
    'wrong-total': {
      kind: 'wrong total',
      headline: 'Money appeared or vanished: a wrong total[ of {key}][ at {node}]',
      many: '{count} reads found a wrong total balance',
      what: 'wrong totals',
      culprit: 'a total of {total} instead of {expected}',
      cause: 'a total of {expected}',
    },
    'negative-balance': {
      kind: 'negative balance',
      headline: 'An account[ of {key}] was overdrawn',
      what: 'reads of negative balances',
    },
    'missing-account': {
      kind: 'missing account',
      headline: 'An account[ of {key}] was missing',
      what: 'reads with a missing account',
    },
    'no-balance': {
      kind: 'missing account',
      headline: 'An account[ of {key}] lost its balance',
      what: 'reads with a missing balance',
    },
    'unexpected-account': {
      kind: 'unexpected account',
      headline: 'An unknown account[ of {key}] appeared',
      what: 'reads of unknown accounts',
    },
  },
};

const checkedNames = [...spec.writes, ...spec.reads];

/**
 * Checks that every read of all accounts finds the same total: transfers neither create nor destroy money.
 *
 * This is Jepsen's `bank`. See `AccountReads` for the read formats. Accounts under different keys belong to different
 * banks. Amounts are added as decimals.
 *
 * Anomalies that the options do not forbid produce notes: totals that differ only by floating-point rounding, and accounts
 * that appear, vanish, go negative or lose their balance (null counts as zero, and is not noted for an account that was
 * never used). A transaction that reads only some of the accounts used by transactions has no total and is noted.
 * Initial reads in which no account has a balance yet are ignored.
 *
 * Detects: transfers that are partially visible or partially applied. Does not detect: transfers that are lost or
 * duplicated as a whole.
 *
 * Runs in time linear in the number of balances read.
 *
 * @example
 * import { bank, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"read"}
 * {"process":0,"type":"ok","f":"read","value":{"a":10,"b":5}}
 * {"process":1,"type":"invoke","f":"read"}
 * {"process":1,"type":"ok","f":"read","value":{"a":4,"b":5}}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(bank().check(read.history, limits).verdict.kind); // violation
 */
export function bank(options: BankOptions = {}): Checker {
  checkOptions('bank', options, { total: finiteNumber, accounts: jsonList, negativeBalances: flag });
  return property(spec, (recorded, budget, evidence) => {
    const history = withRefusalsFailed(recorded, ['txn']);
    const { violations, skipped, skippedWrites } = evidence;
    const notes = new Notes(history);
    const reads = new AccountReads(history, notes);
    noteUnansweredFinalReads(history, ['read', 'txn'], notes);
    const tally = { reads: 0, partialReads: 0 };
    let isCompared = options.total !== undefined;
    for (const { key, operations } of byKey(history)) {
      const accountCount = options.accounts?.length ?? countAccounts(operations, reads, budget);
      const totals: Total[] = [];
      const complete: number[] = [];
      const note = (op: number): void => {
        const balances = reads.balances(op);
        if (balances === undefined) return;
        if (reads.isTransaction(op) && balances.size < accountCount) {
          tally.partialReads++;
          notes.add('partial', () => ['a transaction read only some of the accounts, so it has no total to check', op]);
          return;
        }
        const total = totalOf(history, op, balances);
        complete.push(op);
        // No account has a balance before the initial deposit.
        const hasTotal =
          totals.length > 0 ||
          options.total !== undefined ||
          [...balances.values()].some((balance) => balance !== null);
        if (hasTotal) totals.push({ op, total });
      };
      for (const op of operations) {
        budget.step();
        skipped.operation(op, note);
      }
      tally.reads += complete.length;
      isCompared ||= totals.length > 1;
      const first = operations.find((op) => checkedNames.includes(history.names.get(history.f[op]!)));
      if (key !== ABSENT && first !== undefined && totals.length < (options.total === undefined ? 2 : 1))
        notes.add('uncompared', () => [
          `the total${ofKey(history, key)} was not read often enough to be checked`,
          first,
        ]);
      const untouched = totals.filter(({ op }) => !skippedWrites.explain({ operations: [op] }));
      const checker = new BankChecker(history, key, options, { ...evidence, notes }, reference(untouched, options));
      const withoutTotal = complete.length - totals.length;
      for (const [at, op] of complete.entries()) {
        budget.step();
        checker.checkRead(op, reads.balances(op)!, totals[at - withoutTotal]?.total);
      }
    }
    const details = { ...tally, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    if (tally.reads === 0) {
      const reason =
        tally.partialReads > 0 ? 'no transaction reads all accounts at once' : 'no client read the accounts';
      return { verdict: undecided(reason), details };
    }
    const singleReadReason = 'no account with money was read twice, and no expected total was specified';
    return { verdict: isCompared ? pass : undecided(singleReadReason), details };
  });
}

/** The number of distinct accounts that transactions access. */
function countAccounts(operations: Int32Array, reads: AccountReads, budget: Budget): number {
  const accounts = new Set<number>();
  for (const op of operations) {
    budget.step();
    reads.collectAccounts(op, accounts);
  }
  return accounts.size;
}

/** The sum that a read found. */
interface Total {
  readonly op: number;
  readonly total: Amount;
}

/** @throws CannotCheck */
function totalOf(history: History, op: number, balances: Balances): Amount {
  const amounts = [...balances.values()];
  const total = sumOf(amounts);
  if (total !== undefined) return total;
  const wrong = amounts.find((amount) => sumOf([amount]) === undefined)!;
  throw new CannotCheck(`expected a number as a balance at index ${history.index(op)}, found ${canonical(wrong)}`);
}

/** The expected total (from the options, or else the most common), with the first read that found it, or `ABSENT`. */
function reference(totals: readonly Total[], options: BankOptions): Total | undefined {
  const groups = Map.groupBy(totals, ({ total }) => total);
  if (options.total !== undefined) {
    const total = sumOf([options.total])!;
    return groups.get(total)?.[0] ?? { op: ABSENT, total };
  }
  return [...groups.values()].reduce((largest, group) => (group.length > largest.length ? group : largest), [])[0];
}

type Findings = Evidence & { readonly notes: Notes };

/** Checks the reads of one bank, in invocation order. */
class BankChecker {
  private readonly where: string;
  private readonly options: BankOptions;
  private readonly findings: Findings;
  private readonly accounts: ReadonlySet<string> | undefined;
  private readonly reference: Total | undefined;
  private previous: Total | undefined;
  /** The accounts of the first read. */
  private known: ReadonlySet<string> | undefined;
  /** The accounts that have ever had a balance. */
  private readonly used = new Set<string>();

  constructor(history: History, key: number, options: BankOptions, findings: Findings, reference: Total | undefined) {
    this.where = ofKey(history, key);
    this.options = options;
    this.findings = findings;
    this.reference = reference;
    this.accounts = options.accounts === undefined ? undefined : new Set(options.accounts.map(nameOf));
  }

  /** Reports at most one violation per read, since further ones usually follow from the first. */
  checkRead(op: number, balances: Balances, total: Amount | undefined): void {
    const { violations, notes, skippedWrites } = this.findings;
    // A skipped write may have changed the total, so later reads are compared with each other.
    const expected = skippedWrites.explain({ operations: [op] }) ? this.previous : this.reference;
    if (total !== undefined) this.previous = { op, total };
    this.known ??= new Set(balances.keys());
    if (this.breaksAccounts(op, balances, this.known) || total === undefined || expected === undefined) return;
    const why = `the accounts${this.where} add up to ${total} instead of ${expected.total}`;
    if (total === expected.total) this.checkNegativeBalances(op, balances);
    else if (mayDifferByRounding(total, expected.total, [...balances.values()])) {
      notes.add('rounding', () => [`${why}, which may be rounding`, op]);
      this.checkNegativeBalances(op, balances);
    } else {
      const operations = expected.op === ABSENT ? [op] : [expected.op, op];
      const fields = { total: String(total), expected: String(expected.total) };
      violations.add('wrong-total', op, () => ({ why, operations, fields, despite: 'earlier-writes' }));
    }
  }

  /** Whether the read has an unexpected, missing or empty account that the options forbid. */
  private breaksAccounts(op: number, balances: Balances, known: ReadonlySet<string>): boolean {
    const expected = this.accounts ?? known;
    const isKnown = this.accounts !== undefined;
    for (const name of balances.keys()) {
      if (!expected.has(name) && this.report('unexpected-account', isKnown, op, `account ${name}`, 'appeared'))
        return true;
    }
    for (const name of expected) {
      if (!balances.has(name) && this.report('missing-account', isKnown, op, `account ${name}`, 'was missing'))
        return true;
    }
    const mustHave = isKnown || this.options.negativeBalances === false;
    for (const [name, balance] of balances) {
      if (balance !== null) this.used.add(name);
      else if (!mustHave && !this.used.has(name)) continue;
      else if (this.report('no-balance', mustHave, op, `account ${name}`, 'had no balance')) return true;
    }
    return false;
  }

  private checkNegativeBalances(op: number, balances: Balances): void {
    const { negativeBalances } = this.options;
    if (negativeBalances === true) return;
    for (const [name, balance] of balances) {
      if (!isNegative(balance)) continue;
      const description = `held ${typeof balance === 'string' ? balance : canonical(balance)}`;
      if (this.report('negative-balance', negativeBalances === false, op, `account ${name}`, description)) return;
    }
  }

  /** Records a violation if the anomaly is forbidden, and a note otherwise. Returns `isForbidden`. */
  private report(kind: string, isForbidden: boolean, op: number, account: string, what: string): boolean {
    const why = `${account}${this.where} ${what}`;
    if (isForbidden) this.findings.violations.add(kind, op, () => ({ why, operations: [op] }));
    else this.findings.notes.add(kind, () => [why, op]);
    return isForbidden;
  }
}

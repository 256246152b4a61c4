import type { Checker } from '../../checker.ts';
import { type Budget, CannotCheck } from '../../framework/budget.ts';
import type { Notes } from '../../framework/notes.ts';
import { withoutOptions } from '../../framework/options.ts';
import { type Evidence, type PropertySpec, property } from '../../framework/property.ts';
import type { Skipped } from '../../framework/skipped.ts';
import type { Violations } from '../../framework/violations.ts';
import { ABSENT, FAILED, type History, OK } from '../../history/history.ts';
import { canonical } from '../../history/tables/values.ts';
import { pass, undecided } from '../../verdict.ts';
import { checkFieldNames } from '../common/field-names.ts';
import { field, malformed, outputOf } from '../common/operation-fields.ts';
import { expectedBalance, PaymentAmounts, totalOf } from './cuts/amounts.ts';
import { type CutInconsistency, channelInconsistencies, clockInconsistencies } from './cuts/channels.ts';
import {
  type Cut,
  channelsIn,
  findCutFormatError,
  findUnlistedChannel,
  inTransitIn,
  localFields,
  sentIn,
} from './cuts/cut.ts';
import {
  dominates,
  findOrderConflicts,
  type NumberedPayment,
  type RecordedState,
  sortByProgress,
} from './cuts/event-order.ts';
import { nullableOutputOf, reviewOperations } from './unread-input.ts';

const spec: PropertySpec = {
  name: 'consistent-cut',
  writes: ['transfer', 'start-snapshot'],
  reads: ['get-snapshot'],
  others: 'ignored',
  keys: 'shared',
  summary: 'transfer, start-snapshot, get-snapshot: every snapshot is a consistent global state',
  promise: 'snapshots are consistent',
  violations: {
    'received-before-sent': {
      kind: 'inconsistent snapshot',
      headline: 'A snapshot contained an effect without its cause',
      what: 'snapshots with money that had not been sent',
    },
    lost: {
      kind: 'inconsistent snapshot',
      headline: 'A snapshot missed a message in transit',
      what: 'snapshots that miss messages in transit',
    },
    'counted-twice': {
      kind: 'inconsistent snapshot',
      headline: 'A snapshot counted a message twice',
      what: 'snapshots that count a message twice',
    },
    'wrong-total': {
      kind: 'wrong total',
      headline: 'Money appeared or vanished between two snapshots',
      what: 'snapshots with a different total',
    },
    'wrong-balance': {
      kind: 'wrong balance',
      headline: 'A snapshot had a balance that no payments explain',
      what: 'snapshots with unexplained balances',
    },
    'wrong-amount': {
      kind: 'wrong amount',
      headline: 'The amount of a payment changed in transit',
      what: 'payments with two amounts',
    },
    changed: {
      kind: 'snapshot changed',
      headline: 'A snapshot changed after it was complete',
      what: 'reads of a changed snapshot',
    },
    'wrong-moment': {
      kind: 'misplaced snapshot',
      headline: 'A snapshot recorded a node at the wrong time',
      what: 'snapshots taken at the wrong time',
    },
  },
};

/** A snapshot as first read. */
interface Snapshot {
  readonly op: number;
  /** The operation that started the snapshot, or the read itself if that is unknown. */
  readonly start: number;
  /** `snapshot "s1"`. */
  readonly name: string;
  readonly cut: Cut;
  /** The history positions at which the snapshot started (or -1) and by which it was complete. */
  readonly after: number;
  readonly before: number;
}

/**
 * Checks that every snapshot is a consistent global state.
 *
 * Nodes send each other payments, numbered per channel. The value of an ok `transfer` has `from`, `to`, `amount` and, if
 * known, `number`. `start-snapshot` starts the snapshot named by its key. The value of an ok `get-snapshot` has, for each
 * node, the `balance`, the numbers of the latest payments `sent` and `received`, and the payments `inTransit` to it; it is
 * null or a string while the snapshot is unavailable. Amounts are integers.
 *
 * Detects exactly: a payment that was received before it was sent, lost, or counted twice. A cut therefore passes if and
 * only if its channel states are consistent (Chandy and Lamport, 1985). Also detects: money that appears or vanishes; a
 * balance that does not follow from the payments, if all their amounts are known; a snapshot that changes, or that shows a
 * node's state from before its start or after its completion. Does not detect anything that no snapshot contains.
 *
 * Runs in O(n log n) time.
 *
 * @example
 * import { consistentCut, readHistory } from 'faultline/checkers';
 *
 * // n1 has sent a payment that n2 has not received, and that is not in transit.
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"get-snapshot","key":"s1"}
 * {"process":0,"type":"ok","f":"get-snapshot","key":"s1","value":{"n1":{"balance":5,"sent":{"n2":1},"received":{}},"n2":{"balance":10,"sent":{},"received":{}}}}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(consistentCut().check(read.history, limits).verdict.kind); // violation
 */
export const consistentCut = (...none: []): Checker =>
  property(withoutOptions(spec, none), (history, budget, evidence) => {
    const { violations, skipped } = evidence;
    const notes = reviewOperations(history, spec, skipped);
    const snapshots = snapshotsIn(history, budget, evidence, notes);
    const payments = paymentsIn(history, budget, skipped, notes);
    checkCompleteness(snapshots, payments, skipped, notes);
    const amounts = new PaymentAmounts();
    for (const { op, from, to, number, amount } of payments) {
      if (amounts.record(from, to, number, amount) === undefined) continue;
      const why = `payment ${number} from ${from} to ${to} has two different amounts`;
      violations.add('wrong-amount', op, () => ({ why, operations: [op] }));
    }
    const consistent = snapshots.filter((snapshot) => {
      budget.checkDeadline();
      return checkSnapshot(snapshot, amounts, violations);
    });
    for (const snapshot of consistent) compareBalances(snapshot, consistent[0]!, amounts, violations);
    checkEventOrder(snapshots, payments, violations);
    const details = { snapshots: snapshots.length, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    return { verdict: snapshots.length === 0 ? undecided('no snapshot was complete') : pass, details };
  });

function snapshotsIn(
  history: History,
  budget: Budget,
  { violations, skipped }: Evidence,
  notes: Notes,
): readonly Snapshot[] {
  const get = history.names.find('get-snapshot');
  const started = startsIn(history);
  const snapshots = new Map<number, Snapshot>();
  const pending = new Map([...started].reverse());
  const nameOf = (key: number): string =>
    key === ABSENT ? 'the snapshot' : `snapshot ${canonical(history.keys.get(key))}`;
  for (let op = 0; op < history.length; op++) {
    budget.step();
    const key = history.key[op]!;
    if (history.f[op] !== get || history.outcome[op] !== OK) continue;
    const cut = skipped.operation(op, () => parseCut(op, history, notes));
    if (cut === undefined) {
      if (!snapshots.has(key) && !started.has(key) && outputOf(history, op) !== null) pending.set(key, op);
      if (snapshots.has(key) && history.phase(op) === 'final' && outputOf(history, op) === null)
        notes.add('gone', () => [`${nameOf(key)} was complete, but a final read did not find it`, op]);
      continue;
    }
    const name = nameOf(key);
    const first = snapshots.get(key);
    const before = history.completedAt[op]!;
    const start = started.get(key);
    const after = start === undefined ? -1 : history.invokedAt[start]!;
    if (first === undefined) snapshots.set(key, { op, start: start ?? op, name, cut, after, before });
    else if (history.output[first.op] !== history.output[op]) {
      violations.add('changed', op, () => ({
        why: `${name} has changed`,
        operations: [first.op, op],
        despite: 'earlier-writes',
      }));
    } else if (before < first.before) snapshots.set(key, { ...first, before });
  }
  for (const [key, op] of pending)
    if (!snapshots.has(key)) notes.add('pending', () => [`${nameOf(key)} was never read complete`, op]);
  return [...snapshots.values()];
}

/** A snapshot without some node may be consistent although the global state is not. */
function checkCompleteness(
  snapshots: readonly Snapshot[],
  payments: readonly Payment[],
  skipped: Skipped,
  notes: Notes,
): void {
  const nodes = new Set(snapshots.flatMap(({ cut }) => Object.keys(cut)));
  for (const { from, to } of payments) nodes.add(from).add(to);
  for (const { op, start, name, cut } of snapshots) {
    const missing = [...nodes].find((node) => !Object.hasOwn(cut, node));
    const flaw = findUnlistedChannel(cut) ?? (missing === undefined ? undefined : `has no state of ${missing}`);
    if (flaw !== undefined) skipped.partly(`${name} ${flaw}`);
    if (start === op)
      notes.add('start', () => [`${name} has no start-snapshot, so it was not checked for old state`, op]);
  }
  const [first, second] = snapshots;
  if (first === undefined) return;
  if (second === undefined)
    notes.add('one', () => ['only one snapshot was complete, so totals and balances were not checked', first.op]);
  if (!snapshots.some(({ cut }) => [...channelsIn(cut)].some(([from, to]) => sentIn(cut, from, to) > 0)))
    notes.add('idle', () => ['no snapshot contains a payment', first.op]);
}

/** Maps each key id to the operation that started that snapshot. */
function startsIn(history: History): ReadonlyMap<number, number> {
  const start = history.names.find('start-snapshot');
  const started = new Map<number, number>();
  for (let op = history.length - 1; op >= 0; op--) {
    if (history.f[op] === start && history.outcome[op] !== FAILED) started.set(history.key[op]!, op);
  }
  return started;
}

/** Returns `undefined` for an incomplete or aborted snapshot. */
function parseCut(op: number, history: History, notes: Notes): Cut | undefined {
  const value = nullableOutputOf(history, op);
  if (value === null || typeof value === 'string') return undefined;
  const formatError = findCutFormatError(value);
  if (formatError !== undefined)
    throw new CannotCheck(`the snapshot read by get-snapshot at index ${history.index(op)} ${formatError}`);
  for (const part of Object.values(value)) checkFieldNames(history, op, part, localFields, notes);
  return value as unknown as Cut;
}

interface Payment extends NumberedPayment {
  readonly from: string;
  readonly amount: number;
}

/** The payments whose response included their number. */
function paymentsIn(history: History, budget: Budget, skipped: Skipped, notes: Notes): readonly Payment[] {
  const transfer = history.names.find('transfer');
  const payments: Payment[] = [];
  for (let op = 0; op < history.length; op++) {
    budget.step();
    if (history.f[op] !== transfer || history.outcome[op] !== OK) continue;
    // Snapshots may contain payments that no client reported, so skipping a malformed one causes no false violation.
    const payment = skipped.key(() => parsePayment(history, op, notes));
    if (payment !== undefined) payments.push(payment);
  }
  return payments;
}

function parsePayment(history: History, op: number, notes: Notes): Payment | undefined {
  const value = outputOf(history, op) ?? null;
  checkFieldNames(history, op, value, ['from', 'to', 'number', 'amount'], notes);
  if ((field(value, 'number') ?? null) === null) {
    notes.add('number', () => ['transfer has no "number", so it was not compared with the snapshots', op]);
    return undefined;
  }
  const { from, to, number, amount } = value as Partial<Payment>;
  if (typeof from !== 'string' || typeof to !== 'string' || ![number, amount].every(Number.isSafeInteger))
    throw malformed(history, op, '"from", "to", and integers as "number" and "amount"', value);
  return {
    op,
    after: history.invokedAt[op]!,
    before: history.completedAt[op]!,
    from,
    to,
    number: number!,
    amount: amount!,
  };
}

/** Checks one snapshot in isolation, and returns whether it is consistent. */
function checkSnapshot({ op, start, name, cut }: Snapshot, amounts: PaymentAmounts, breaches: Violations): boolean {
  const reportedKinds = new Set<string>();
  const report = ({ kind, why }: CutInconsistency): void => {
    if (!reportedKinds.has(kind))
      breaches.add(kind, start, () => ({ why: `${name}: ${why}`, operations: [start, op] }));
    reportedKinds.add(kind);
  };
  for (const flaw of channelInconsistencies(cut)) report(flaw);
  for (const flaw of clockInconsistencies(cut)) report(flaw);
  for (const [from, to] of channelsIn(cut)) {
    for (const [number, amount] of inTransitIn(cut, from, to)) {
      const before = amounts.record(from, to, number, amount);
      if (before === undefined) continue;
      const why = `payment ${number} from ${from} to ${to} had amount ${before}, but ${amount} in transit`;
      report({ kind: 'wrong-amount', why });
    }
  }
  return reportedKinds.size === 0;
}

function compareBalances(
  { op, start, name, cut }: Snapshot,
  first: Snapshot,
  amounts: PaymentAmounts,
  breaches: Violations,
): void {
  const total = totalOf(cut);
  const before = totalOf(first.cut);
  const operations = [first.op, start, op];
  if (total !== before) {
    const why = `${name} has a total of ${total}, but ${first.name} had ${before}`;
    breaches.add('wrong-total', start, () => ({ why, operations }));
    return;
  }
  for (const [node, { balance }] of Object.entries(cut)) {
    const expected = expectedBalance(node, cut, first.cut, amounts);
    if (expected === undefined || expected === BigInt(balance)) continue;
    const why = `${name}: ${node} had ${balance}, but its payments since ${first.name} imply ${expected}`;
    breaches.add('wrong-balance', start, () => ({ why, operations }));
    return;
  }
}

function checkEventOrder(snapshots: readonly Snapshot[], payments: readonly Payment[], breaches: Violations): void {
  const made = Map.groupBy(payments, ({ from }) => from);
  const nodes = new Set([...made.keys(), ...snapshots.flatMap(({ cut }) => Object.keys(cut))]);
  const nameOf = new Map(snapshots.map(({ op, name }) => [op, name]));
  for (const node of nodes) {
    const moments = snapshots.flatMap((snapshot): RecordedState[] => {
      const part = snapshot.cut[node];
      return part === undefined ? [] : [{ ...snapshot, part }];
    });
    const ordered = sortByProgress(moments);
    const at = ordered.findIndex((moment, place) => place > 0 && !dominates(moment.part, ordered[place - 1]!.part));
    if (at > 0) {
      const one = ordered[at - 1]!.op;
      const other = ordered[at]!.op;
      const why = `${nameOf.get(one)} and ${nameOf.get(other)} contradict each other about ${node}`;
      breaches.add('wrong-moment', other, () => ({ why, operations: [one, other] }));
      continue;
    }
    const [conflict] = findOrderConflicts(made.get(node) ?? [], moments);
    if (conflict === undefined) continue;
    const snapshotName = conflict.map((op) => nameOf.get(op)).find((name) => name !== undefined);
    const why = `no order of events at ${node} is consistent with both ${snapshotName ?? 'its payment numbers'} and what clients observed`;
    breaches.add('wrong-moment', conflict[1], () => ({ why, operations: conflict.filter((op) => op >= 0) }));
  }
}

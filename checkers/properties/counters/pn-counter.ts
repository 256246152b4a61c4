import type { Checker } from '../../checker.ts';
import type { Budget } from '../../framework/budget.ts';
import { byKey, ofKey } from '../../framework/keyed.ts';
import { Notes } from '../../framework/notes.ts';
import { checkOptions, finiteNumber } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import { withRefusalsFailed } from '../../framework/results.ts';
import type { Skipped } from '../../framework/skipped.ts';
import { describeUnanswered, unansweredFinalReads } from '../../framework/unanswered-reads.ts';
import { FAILED, type History, OK, UNKNOWN } from '../../history/history.ts';
import { pass, undecided } from '../../verdict.ts';
import { isFinal, readStartOf } from '../common/final-reads.ts';
import type { CounterOptions } from './counter-bounds.ts';
import { counterOperations, deltaOf, totalAdded, totalRead } from './counter-operations.ts';
import { FixedPoint } from './fixed-point.ts';
import { PossibleSums } from './possible-sums.ts';

const spec: PropertySpec = {
  name: 'pn-counter',
  ...counterOperations,
  summary: 'add and read: the final reads equal the sum of the adds; --initial NUMBER',
  promise: 'counters add up',
  counterexample: 'final-total',
  violations: {
    'wrong-total': {
      kind: 'wrong counter',
      headline: 'The counter[ of {key}] settled on a wrong total',
      many: '{count} final reads[ of {key}] returned a wrong total',
      what: 'wrong totals',
    },
  },
};

/**
 * Checks that the final reads of a counter return the sum of the additions.
 *
 * This is Maelstrom's `pn-counter` and `g-counter`. Each final read must return the sum of all acknowledged additions and
 * any subset of the indeterminate ones. Additions may be negative or decimal. A final read that started before all of them
 * completed may miss some, so a mismatch there makes the verdict undecided.
 *
 * Final reads are those marked as such (`phase`, or Jepsen's `:final?`). If none is marked, each process's last read is
 * used, provided that it started after every addition completed. Such a read can prove the counter right but not wrong,
 * because the counter may not have converged yet. A node whose final read has no answer prevents a pass, unless its last
 * read proves the counter right.
 *
 * Other reads are ignored; `counter-bounds` checks them. Runs in linear time, except that each indeterminate addition costs
 * time proportional to the number of ranges of possible sums.
 *
 * @example
 * import { pnCounter, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"add","value":1}
 * {"process":0,"type":"ok","f":"add","value":1}
 * {"process":1,"type":"invoke","f":"add","value":2}
 * {"process":1,"type":"ok","f":"add","value":2}
 * {"process":0,"type":"invoke","f":"read","phase":"final"}
 * {"process":0,"type":"ok","f":"read","value":2,"phase":"final"}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(pnCounter().check(read.history, limits).verdict.kind); // violation
 */
export function pnCounter(options: CounterOptions = {}): Checker {
  checkOptions('pnCounter', options, { initial: finiteNumber });
  const { initial = 0 } = options;
  return property(spec, (recorded, budget, { violations, skipped }) => {
    const history = withRefusalsFailed(recorded, spec.writes);
    const notes = new Notes(history);
    const unanswered = Map.groupBy(unansweredFinalReads(history, spec.reads), (op) => history.key[op]!);
    noteUnreadNodes(history, notes);
    let finalReads = 0;
    let undecidedReason: string | undefined;
    for (const { key, operations } of byKey(history)) {
      const counter = skipped.key(() => new Additions(history, operations, initial, { budget, skipped, notes }));
      if (counter === undefined) continue;
      const where = ofKey(history, key);
      const reads = counter.finalReads();
      finalReads += reads.operations.length;
      if (reads.operations.length === 0)
        undecidedReason ??= history.invocationsKnown
          ? `no client read the counter${where} after the last add`
          : withoutInvocations;
      for (const op of reads.operations) {
        const total = totalRead(history, op, initial);
        const isPossible = counter.allows(total);
        if (isPossible === true) continue;
        const mismatch = `a final read${where} shows ${total}, but only ${counter.possible} is possible`;
        if (isPossible === 'unknown') undecidedReason ??= `too many additions${where} have an unknown outcome`;
        else if (!counter.followsAllAdditions(op))
          undecidedReason ??= `${mismatch}; but it started before the last add had completed`;
        else if (reads.areMarked) violations.add('wrong-total', op, () => ({ why: mismatch, operations: [op] }));
        else
          undecidedReason ??= `${mismatch}; but no successful read is marked as final (phase, or :final?), and the counter may not have settled`;
      }
      for (const op of unanswered.get(key) ?? []) {
        const what = describeUnanswered(history, op);
        if (counter.isReplaced(op)) notes.add('unanswered final read', () => [what, op]);
        else
          undecidedReason ??= `${what} (index ${history.index(op)}), so nothing shows that the counter${where} converged there`;
      }
    }
    const details = { finalReads, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    if (finalReads === 0) return { verdict: undecided(undecidedReason ?? 'no client read the counter'), details };
    return { verdict: undecidedReason === undefined ? pass : undecided(undecidedReason), details };
  });
}

const withoutInvocations =
  'the history does not record when reads started, and no read is marked as final (phase, or :final?)';

/** Notes each node that served clients and was not asked for any total in the final phase. */
function noteUnreadNodes(history: History, notes: Notes): void {
  const served = new Map<string, number>();
  const read = new Set<string>();
  for (let op = 0; op < history.length; op++) {
    const node = history.node(op);
    if (node === undefined) continue;
    if (isFinal(history, op)) read.add(node);
    else if (history.outcome[op] === OK) served.set(node, op);
  }
  for (const [node, op] of read.size === 0 ? [] : served)
    if (!read.has(node)) notes.add('unread node', () => [`${node} served clients, but has no final read`, op]);
}

/** The additions to one counter, and its reads. */
class Additions {
  private readonly history: History;
  private readonly initial: number;
  private readonly sums: PossibleSums;
  private readonly fixedPoint: FixedPoint;
  private readonly reads: number[] = [];
  /** The position of the last addition's completion, or of its invocation if it is indeterminate. */
  private lastAdditionAt = -1;

  /** @throws CannotCheck if the sums cannot be exact */
  constructor(
    history: History,
    operations: Int32Array,
    initial: number,
    { budget, skipped, notes }: { readonly budget: Budget; readonly skipped: Skipped; readonly notes: Notes },
  ) {
    this.history = history;
    this.initial = initial;
    const add = history.names.find('add');
    const read = history.names.find('read');
    const certain: number[] = [initial];
    const unknown: number[] = [];
    const note = (op: number): void => {
      const outcome = history.outcome[op];
      if (history.f[op] === read) {
        if (outcome !== OK) return;
        totalRead(history, op, initial);
        this.reads.push(op);
      } else if (history.f[op] === add) {
        const delta = deltaOf(history, op, notes);
        if (outcome === FAILED) return;
        if (outcome === OK) totalAdded(history, op);
        (outcome === UNKNOWN ? unknown : certain).push(delta);
        this.lastAdditionAt = Math.max(
          this.lastAdditionAt,
          outcome === UNKNOWN ? history.invokedAt[op]! : history.completedAt[op]!,
        );
      }
    };
    for (const op of operations) {
      budget.step();
      skipped.operation(op, note);
    }
    this.fixedPoint = new FixedPoint([...certain, ...unknown]);
    this.sums = new PossibleSums(certain.reduce((sum, delta) => sum + this.fixedPoint.units(delta), 0));
    for (const delta of unknown) {
      budget.checkDeadline();
      this.sums.addOptional(this.fixedPoint.units(delta));
    }
  }

  /** The possible totals, for a message. */
  get possible(): string {
    return this.sums.describe((units) => this.fixedPoint.amount(units));
  }

  allows(total: number): boolean | 'unknown' {
    return this.sums.has(this.fixedPoint.units(total));
  }

  finalReads(): { readonly operations: readonly number[]; readonly areMarked: boolean } {
    const { history, reads } = this;
    const marked = reads.filter((op) => isFinal(history, op));
    if (marked.length > 0) return { operations: marked, areMarked: true };
    const last = new Map(reads.map((op) => [history.process[op]!, op]));
    return { operations: [...last.values()].filter((op) => this.followsAllAdditions(op)), areMarked: false };
  }

  /**
   * Whether another read shows the total that an unanswered final read was to show: one of the same reader after the last
   * addition or, in a history without nodes, a later final read by a process that took over after a timeout.
   */
  isReplaced(unanswered: number): boolean {
    const { history } = this;
    const node = history.node(unanswered);
    const isSuccessor = (op: number): boolean =>
      op > unanswered &&
      history.outcome[unanswered] === UNKNOWN &&
      history.process.indexOf(history.process[op]!) > unanswered;
    const isSameReader = (op: number): boolean =>
      node === undefined
        ? history.process[op] === history.process[unanswered] || isSuccessor(op)
        : history.node(op) === node;
    const last = this.reads.findLast(isSameReader);
    return (
      last !== undefined &&
      this.followsAllAdditions(last) &&
      this.allows(totalRead(history, last, this.initial)) === true
    );
  }

  /** Whether every addition had completed when the read started. */
  followsAllAdditions(read: number): boolean {
    return readStartOf(this.history, read) > this.lastAdditionAt;
  }
}

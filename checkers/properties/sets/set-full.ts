import type { Checker } from '../../checker.ts';
import { byKey, ofKey } from '../../framework/keyed.ts';
import { Notes } from '../../framework/notes.ts';
import { checkOptions, flag, oneOf, withoutOptions } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import { type History, OK } from '../../history/history.ts';
import { onlyWritten } from '../../traits.ts';
import { pass, undecided } from '../../verdict.ts';
import { isFinal, isWrittenAndUnread } from '../common/final-reads.ts';
import { addOperationNames, nounOf, SetHistory, type SetRules, type SetTally } from './set-history.ts';
import { StabilityTally } from './stability.ts';

const vocabulary = { writes: addOperationNames, reads: ['read'] };

const setFullSpec: PropertySpec = {
  name: 'set-full',
  summary: 'add and read of a set: no element is lost; stale reads are reported, or violations with --linearizable',
  promise: 'acknowledged writes survive',
  promiseByKind: { unexpected: onlyWritten, phantom: onlyWritten, duplicated: onlyWritten },
  ...vocabulary,
  perKey: true,
  keySubsets: true,
  counterexample: 'set',
};

const broadcastSpec: PropertySpec = {
  name: 'broadcast',
  summary: 'broadcast a message, read all messages of a node: every message reaches every node',
  promise: 'every addition reaches every node',
  promiseByKind: { unexpected: onlyWritten, phantom: onlyWritten },
  ...vocabulary,
  counterexample: 'gossip',
};

const gSetSpec: PropertySpec = {
  ...broadcastSpec,
  name: 'g-set',
  summary: "add and read of Maelstrom's grow-only set: every element reaches every node",
  perKey: true,
  keySubsets: true,
};

/** Options of the `set-full` checker. */
export interface SetOptions {
  /** Whether a stale element is a violation. If false, only a lost element is. Default: true. */
  readonly linearizable?: boolean;
  /**
   * How to treat an acknowledged element that no read could have seen. Default: `undecided`. With `noted`, the verdict
   * depends on the other elements, as in Jepsen.
   */
  readonly unread?: 'undecided' | 'noted';
}

/**
 * Checks that a set retains every element added to it.
 *
 * The set is grow-only: `add` of elements and `read` of the whole set (Jepsen's `set-full`). An element is *known* once its
 * add is acknowledged, or has started and a read that saw it completes; every read that starts later must contain it.
 *
 * Violations, per element:
 * - `lost`: known, but missing from the last read or from any read marked as final (`phase`);
 * - `stale`: known, missing from a later read, but present in the last one;
 * - `duplicated`: appears twice in one read;
 * - `unexpected`: read without an add, or before any add of it started;
 * - `phantom`: read although every add of it failed.
 *
 * Unless the set must be linearizable, a last read proves a loss only if the history has no phases or final marks. A key
 * that was written and never read afterwards prevents a pass, and so does a node whose final reads all failed.
 *
 * An indeterminate add may become visible at any time, but once seen its element must stay. Does not detect an add that was
 * applied twice, or reads that disagree about the order of two unacknowledged adds (linearizability with the `set` model
 * does). Does not apply to sets with removal.
 *
 * Time is linear in the elements added and read; memory is linear in the elements added.
 *
 * @example
 * import { readHistory, setFull } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"add","value":1}
 * {"process":0,"type":"ok","f":"add","value":1}
 * {"process":1,"type":"invoke","f":"read"}
 * {"process":1,"type":"ok","f":"read","value":[]}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(setFull().check(read.history, limits).verdict.kind); // violation
 */
export function setFull(options: SetOptions = {}): Checker {
  checkOptions('setFull', options, { linearizable: flag, unread: oneOf(['undecided', 'noted']) });
  const { linearizable = true, unread = 'undecided' } = options;
  const promiseByKind = { ...(linearizable && { stale: 'reads see the latest write' }), ...setFullSpec.promiseByKind };
  return setChecker({ ...setFullSpec, promiseByKind }, { linearizable, unread, isGossip: false });
}

/**
 * Every message must reach every node: `broadcast` sends one, `read` returns all that a node has.
 *
 * This is Maelstrom's `broadcast`: `set-full` for an eventually consistent set, except that a message may appear twice in
 * a read, and that the final reads must also agree on unacknowledged messages. The details include Jepsen's statistics.
 *
 * @example
 * import { broadcast, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"broadcast","value":1}
 * {"process":0,"type":"ok","f":"broadcast","value":1}
 * {"process":0,"type":"invoke","f":"read","phase":"final"}
 * {"process":0,"type":"ok","f":"read","value":[],"phase":"final"}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(broadcast().check(read.history, limits).verdict.kind); // violation
 */
export const broadcast = (...none: []): Checker => setChecker(withoutOptions(broadcastSpec, none), gossipRules);

/**
 * Maelstrom's `g-set`: the rules of `broadcast`, for `add`.
 *
 * @example
 * import { gSet } from 'faultline/checkers';
 *
 * console.log(gSet().name); // g-set
 */
export function gSet(options: Pick<SetOptions, 'linearizable'> = {}): Checker {
  checkOptions('gSet', options, { linearizable: flag });
  return setChecker(gSetSpec, { ...gossipRules, linearizable: options.linearizable ?? false });
}

const gossipRules: SetRules = { linearizable: false, unread: 'noted', isGossip: true };

const withoutInvocations =
  'the history does not record when reads started, so a missing element may have been added afterwards';

const setChecker = (spec: PropertySpec, rules: SetRules): Checker =>
  property(spec, (history, budget, evidence) => {
    budget.claim(8 * history.length + 128 * (history.values.size + history.values.parts.size));
    const { violations } = evidence;
    const notes = new Notes(history);
    const tally: SetTally = { reads: 0, acknowledged: 0, seen: 0, neverRead: 0, stale: 0 };
    const stability = rules.isGossip ? new StabilityTally(history) : undefined;
    let undecidedReason: string | undefined;
    for (const { key, operations } of byKey(history)) {
      const set = new SetHistory(history, key, operations, budget, evidence, notes);
      const reason = set.check(rules, { breaches: violations, notes, tally, stability });
      const unconverged = checkFinalReads(history, key, operations, set, rules, notes);
      undecidedReason ??= reason ?? unconverged;
      if (!history.invocationsKnown && !set.hasFinalRead) undecidedReason ??= withoutInvocations;
      if (set.isUnread || isWrittenAndUnread(history, operations, addOperationNames, ['read']))
        undecidedReason ??= `the set${ofKey(history, key)} was written and never read afterwards`;
    }
    const details = { ...tally, ...stability?.result(), ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    const isTested = rules.unread === 'noted' ? tally.seen > 0 : tally.reads > 0 && tally.acknowledged > 0;
    if (!isTested && history.invocationsKnown) undecidedReason = `no ${nounOf(history)} was acknowledged and then read`;
    else if (!isTested) undecidedReason = withoutInvocations;
    else if (rules.unread === 'undecided' && tally.neverRead > 0)
      undecidedReason ??= `${tally.neverRead} acknowledged element(s) that no read could have seen`;
    return { verdict: undecidedReason === undefined ? pass : undecided(undecidedReason), details };
  });

/**
 * Returns why the final reads do not show that every node has every element. One read covers a linearizable set, so a
 * failed one is only noted.
 */
function checkFinalReads(
  history: History,
  key: number,
  operations: Int32Array,
  set: SetHistory,
  { linearizable, isGossip }: SetRules,
  notes: Notes,
): string | undefined {
  const read = history.names.find('read');
  const reads = [...operations].filter((op) => history.f[op] === read);
  const finals = reads.filter((op) => isFinal(history, op));
  const byNode = Map.groupBy(finals, (op) => history.node(op) ?? `process ${history.processName(op)}`);
  const silent = [...byNode].filter(([, ops]) => ops.every((op) => history.outcome[op] !== OK));
  if (silent.length > 0) {
    const why = `no final read${ofKey(history, key)} succeeded at ${silent.map(([node]) => node).join(', ')}`;
    if (!linearizable) return why;
    notes.add('failed final read', () => [why, silent[0]![1][0]!]);
  }
  if (linearizable || finals.length > 0 || reads.length === 0) return undefined;
  if (isGossip && !set.hasSettled) return `there is no final read, so a missing ${nounOf(history)} may only be late`;
  const unmarked = 'no read is marked as final (phase, or :final?), so only the last read had to be complete';
  notes.add('no final read', () => [unmarked, reads.at(-1)!]);
  return undefined;
}

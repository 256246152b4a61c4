import type { Checker } from '../../checker.ts';
import { CannotCheck } from '../../framework/budget.ts';
import { Notes } from '../../framework/notes.ts';
import { withoutOptions } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import { type History, OK } from '../../history/history.ts';
import { onlyWritten } from '../../traits.ts';
import { pass, undecided } from '../../verdict.ts';
import { checkCommittedOffsets, checkSendOrder } from './kafka-guarantees.ts';
import { KafkaLogs } from './kafka-logs.ts';
import { checkAtomicity, checkDelivery, checkStarts, checkUnplaced } from './kafka-losses.ts';
import { checkReadCycles, checkWithinTransactions, findCommitProofs, placeSends } from './kafka-transactions.ts';
import { LogCheck } from './log-check.ts';
import { noteUnconfirmed } from './log-coverage.ts';

const spec: PropertySpec = {
  name: 'kafka',
  writes: ['send', 'txn'],
  reads: ['poll', 'assign', 'subscribe', 'crash', 'debug-topic-partitions'],
  keys: 'shared',
  summary: "send, poll, txn, assign, subscribe: the rules of log for Kafka's clients, and no consumer skips or rewinds",
  promise: 'a log keeps its records in order',
  promiseByKind: { phantom: onlyWritten },
  violations: {
    overwritten: {
      kind: 'overwritten record',
      headline: 'Two records had the same offset',
      what: 'records with a reused offset',
    },
    lost: {
      kind: 'lost record',
      headline: 'A record was lost',
      many: '{count} records were lost',
      what: 'lost records',
    },
    'torn-transaction': {
      kind: 'torn transaction',
      headline: 'Only a part of a transaction is in the log',
      what: 'partly visible transactions',
    },
    duplicate: { kind: 'repeated element', headline: 'A record had two offsets', what: 'duplicate records' },
    phantom: {
      kind: 'phantom value',
      headline: 'A polled record was never sent successfully',
      what: 'polls of records that were never sent',
    },
    'precommitted-read': {
      kind: 'uncommitted read',
      headline: 'A transaction polled its own record before it committed',
      what: 'transactions that polled their own records',
    },
    'read-cycle': {
      kind: 'uncommitted read',
      headline: 'A record was polled before its transaction committed',
      what: 'transactions in a cycle of polls',
    },
    reordered: {
      kind: 'wrong order',
      headline: 'A send got a lower offset than an earlier one',
      what: 'reordered records',
    },
    backwards: {
      kind: 'wrong order',
      headline: 'The offsets of a poll went backwards',
      what: 'polls that went backwards',
    },
    skipped: { kind: 'skipped record', headline: 'A poll skipped a record', what: 'polls that skipped records' },
    'committed-ahead': {
      kind: 'wrong committed offset',
      headline: 'A committed offset was beyond an unprocessed record',
      what: 'assignments with a committed offset that is too high',
    },
  },
};

interface Rules {
  /** False if only the sends of one client are ordered. */
  readonly isOrderedInRealTime: boolean;
  /** Whether a consumer without a position resumes at a committed offset. Maelstrom's starts at the beginning. */
  readonly resumes: boolean;
  /** The offset by which a reply states that it has none. */
  readonly noOffset?: number;
}

const kafkaRules: Rules = { isOrderedInRealTime: true, resumes: true, noOffset: -1 };
const maelstromRules: Rules = { isOrderedInRealTime: false, resumes: false };

/**
 * Checks the Kafka histories of Jepsen and Maelstrom: each key is a log, and consumers read it in order.
 *
 * The value of `send`, `poll` and `txn` is a list of micro-operations. `["send", key, element]` returns
 * `["send", key, [offset, element]]`, and `["poll"]` returns `["poll", {key: [[offset, element], ...]}]`. `assign` and
 * `subscribe` take a list of keys, and `crash` replaces the client.
 *
 * The violations are those of `log`; `phantom` includes reads of aborted transactions. A consumer must continue where its
 * last successful poll ended, unless it seeks, crashes, is rebalanced or loses the key; a subscribed consumer must do so only
 * within a transaction. An acknowledged record that was never polled is lost if a consumer passed it or started beyond it,
 * or if final polls found nothing for 5 s; otherwise it makes the verdict undecided.
 *
 * Each operation is a transaction. It must be visible completely or not at all (`torn-transaction`), and only after it
 * has committed (`precommitted-read`, `read-cycle`). The sends of different transactions may interleave.
 *
 * An `assign` may also take a map from keys to start offsets, or have the result `{positions, committed}`, two such maps.
 * A committed offset must not lie beyond a record that no poll has reached (`committed-ahead`).
 *
 * Assumes idempotent producers, `read_committed` consumers with `auto.offset.reset=earliest`, and no retention or
 * compaction. Runs in O(n log n) time in the number of polled records.
 *
 * @example
 * import { kafka, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {:process 0, :type :invoke, :f :send, :value [[:send "k" 4]]}
 * {:process 0, :type :ok, :f :send, :value [[:send "k" [0 4]]]}
 * {:process 1, :type :invoke, :f :send, :value [[:send "k" 5]]}
 * {:process 1, :type :ok, :f :send, :value [[:send "k" [0 5]]]}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(kafka().check(read.history, limits).verdict.kind); // violation
 */
export const kafka = (...none: []): Checker => kafkaChecker(kafkaRules, withoutOptions(spec, none));

/** Maelstrom requires increasing offsets only among the sends of one client. */
export const maelstromKafka = (): Checker =>
  kafkaChecker(maelstromRules, {
    ...spec,
    summary: "kafka with the guarantees of Maelstrom's workload: only the sends of one client are ordered",
  });

const kafkaChecker = (rules: Rules, described: PropertySpec): Checker =>
  property(described, (history, budget, { violations, skipped }) => {
    if (!history.invocationsKnown) throw new CannotCheck('expected invocations, but the history has only completions');
    budget.claim(512 * history.values.size);
    const notes = new Notes(history);
    const logs = new KafkaLogs(history, budget, skipped, notes);
    const proofs = findCommitProofs(history, logs);
    const nodes = [...new Set(Array.from({ length: history.length }, (_, op) => history.node(op)))];
    const tally = { keys: logs.byKey.size, acknowledged: 0, neverPolled: 0 };
    for (const [key, log] of logs.byKey) {
      const ofKey = ` of key ${JSON.stringify(key)}`;
      const context = { history, logs, log, ofKey, violations, budget };
      log.isOrderedInRealTime = rules.isOrderedInRealTime;
      placeSends(history, log, proofs, rules.noOffset);
      checkAtomicity(context, proofs);
      new LogCheck(history, ofKey, log, violations, budget);
      checkCommittedOffsets(context);
      checkStarts(context, rules.resumes);
      checkUnplaced(context);
      checkDelivery(context, nodes);
      if (!rules.isOrderedInRealTime) checkSendOrder(context);
      checkWithinTransactions(context);
      for (const { op, element } of [...log.acknowledged, ...log.unplaced]) {
        const isPolled = log.polled.has(element);
        if (history.outcome[op] === OK) {
          tally.acknowledged++;
          if (!isPolled) tally.neverPolled++;
        } else if (!isPolled && !log.reportedLost.has(element))
          notes.add('atomicity', () => [
            `not checked: whether a partly polled, indeterminate transaction is atomic; no poll returned its element ${element}${ofKey}`,
            op,
          ]);
      }
      if (!violations.any && tally.neverPolled === 0) noteUnconfirmed(history, ofKey, log, notes);
    }
    checkReadCycles(history, logs, violations, budget);
    const details = { ...tally, ...violations.details(history), ...notes.details() };
    if (violations.any) return { verdict: violations.verdict(history), details };
    if (tally.acknowledged === 0) return { verdict: undecided('no send is known to have succeeded'), details };
    if (tally.neverPolled === 0) return { verdict: pass, details };
    const unseen = `${tally.neverPolled} of ${tally.acknowledged} acknowledged records were never polled`;
    return { verdict: undecided(`${unseen}: ${adviceFor(history, logs)}`), details };
  });

const adviceFor = (history: History, { firstUnrecordedPoll }: KafkaLogs): string =>
  firstUnrecordedPoll === undefined
    ? 'they are lost or delayed; poll every key from its beginning to its end'
    : `the records of the poll at index ${history.index(firstUnrecordedPoll)} are missing from the history; Maelstrom writes those of final polls only to history.txt`;

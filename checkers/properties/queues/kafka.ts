import type { Checker } from '../../checker.ts';
import { CannotCheck } from '../../framework/budget.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import type { Violations } from '../../framework/violations.ts';
import type { History } from '../../history/history.ts';
import { pass, undecided } from '../../verdict.ts';
import { checkCommittedOffsets, checkDelivery, checkSendOrder } from './kafka-guarantees.ts';
import { type KafkaLog, parseKafkaLogs } from './kafka-logs.ts';
import { LogCheck } from './log-check.ts';

const spec: PropertySpec = {
  name: 'kafka',
  writes: ['send', 'txn'],
  reads: ['poll', 'assign', 'subscribe', 'crash', 'debug-topic-partitions'],
  keys: 'shared',
  summary: "send, poll, txn, assign, subscribe: the rules of log for Kafka's clients, and no consumer skips or rewinds",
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
      moment: 'sent',
    },
    duplicate: { kind: 'repeated element', headline: 'A record had two offsets', what: 'duplicate records' },
    phantom: {
      kind: 'phantom value',
      headline: 'A polled record was never sent successfully',
      what: 'polls of records that were never sent',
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

/**
 * Checks the Kafka histories of Jepsen and Maelstrom: each key is a log, and consumers read it in order.
 *
 * The value of `send`, `poll` and `txn` is a list of micro-operations. `["send", key, element]` returns
 * `["send", key, [offset, element]]`, and `["poll"]` returns `["poll", {key: [[offset, element], ...]}]`. `assign` and
 * `subscribe` take a list of keys, and `crash` replaces the client.
 *
 * The violations are those of `log`; `phantom` includes reads of aborted transactions. A consumer with assigned keys must
 * also continue where its last poll ended, unless an `assign`, `subscribe`, `crash`, rebalance, or failed or indeterminate
 * operation came between. An acknowledged record that was neither polled nor passed over is lost if final polls on every
 * node found nothing for 5 s; otherwise it makes the verdict undecided.
 *
 * An `assign` may also take a map from keys to start offsets, or have the result `{positions, committed}`, two such maps.
 * A committed offset must not lie beyond a record that no poll has reached (`committed-ahead`).
 *
 * Assumes idempotent producers, `read_committed` consumers, and no retention or compaction. Runs in O(n log n) time in the
 * number of polled records.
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
export const kafka = (): Checker => kafkaChecker('real-time', spec);

/** Maelstrom requires increasing offsets only among the sends of one client. */
export const maelstromKafka = (): Checker =>
  kafkaChecker('client', {
    ...spec,
    summary: "kafka with the guarantees of Maelstrom's workload: only the sends of one client are ordered",
  });

const kafkaChecker = (sendOrder: 'real-time' | 'client', described: PropertySpec): Checker =>
  property(described, (history, budget, { violations, skipped }) => {
    if (!history.invocationsKnown) throw new CannotCheck('expected invocations, but the history has only completions');
    budget.claim(512 * history.values.size);
    const logs = parseKafkaLogs(history, budget, skipped);
    const nodes = [...new Set(Array.from({ length: history.length }, (_, op) => history.node(op)))];
    const tally = { keys: logs.size, acknowledged: 0, neverPolled: 0 };
    let undecidedReason: string | undefined;
    for (const [key, log] of logs) {
      const ofKey = ` of key ${JSON.stringify(key)}`;
      log.isOrderedInRealTime = sendOrder === 'real-time';
      const check = new LogCheck(history, ofKey, log, violations, budget);
      const context = { history, log, ofKey, violations };
      checkDelivery(context, check.fetched, nodes);
      checkCommittedOffsets(context, budget);
      if (sendOrder === 'client') checkSendOrder(context);
      checkTransactions(log, ofKey, violations);
      tally.acknowledged += log.acknowledged.length + log.unplaced.length;
      tally.neverPolled += check.neverFetched + log.unplaced.filter((element) => !check.fetched.has(element)).length;
      undecidedReason ??= describeOwnRead(history, log, ofKey);
    }
    const details = { ...tally, ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    if (tally.acknowledged === 0) undecidedReason ??= 'no send is known to have succeeded';
    if (tally.neverPolled > 0)
      undecidedReason ??= `${tally.neverPolled} of ${tally.acknowledged} acknowledged records were never polled: they are lost or delayed; poll every key from its beginning to its end`;
    return { verdict: undecidedReason === undefined ? pass : undecided(undecidedReason), details };
  });

/** Checks the order of micro-operations, which `LogCheck` treats as concurrent. */
function checkTransactions(log: KafkaLog, ofKey: string, violations: Violations): void {
  for (const [at, { op, offset, element }] of log.acknowledged.entries()) {
    const before = log.acknowledged[at - 1];
    if (before?.op !== op || before.offset <= offset) continue;
    const why = `element ${element}${ofKey} got offset ${offset} after its transaction had sent ${before.element} to ${before.offset}`;
    violations.add('reordered', op, () => ({ why, operations: [op] }));
  }
  for (const { op, records } of log.fetches) {
    for (const record of records) {
      const { element } = record;
      if (log.producers.get(element) !== op || log.ownReads.has(record) || log.repeated.has(element)) continue;
      const why = `element ${element}${ofKey} was polled before the same transaction sent it`;
      violations.add('phantom', op, () => ({ why, operations: [op] }));
    }
  }
}

/** Reading one's own send is illegal in a Kafka transaction, but a history does not show whether the client used one. */
function describeOwnRead(history: History, { ownReads: [first] }: KafkaLog, ofKey: string): string | undefined {
  if (first === undefined) return undefined;
  return `the operation at index ${history.index(first.op)} polled element ${first.element}${ofKey}, which it had just sent: a violation if it was a read_committed transaction, and legal otherwise`;
}

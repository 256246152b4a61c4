import type { Budget } from '../../framework/budget.ts';
import type { Skipped } from '../../framework/skipped.ts';
import { type History, OK, UNKNOWN } from '../../history/history.ts';
import { consumerResults } from '../../history/kafka-fields.ts';
import { isFinal } from '../common/final-reads.ts';
import { Consumer } from './kafka-consumer.ts';
import { type Poll, parseAssignment, parseSteps, type Send, valueAt } from './kafka-operations.ts';
import { addProducer, type Fetch, type LogRecords, type RecordObservation } from './log-records.ts';

/** The operations on one key, as those of a log. */
export class KafkaLog implements LogRecords {
  readonly terms = { produce: 'send', produced: 'sent', fetch: 'poll', fetched: 'polled' };
  readonly producers = new Map<string, number>();
  readonly repeated = new Set<string>();
  isOrderedInRealTime = true;
  lastProduce = -1;
  /** In order of invocation, and then of micro-operations. */
  readonly acknowledged: RecordObservation[] = [];
  readonly fetches: Fetch[] = [];
  /** Elements that were acknowledged without an offset. */
  readonly unplaced: string[] = [];
  /** Records that a transaction polled after it had sent them. */
  readonly ownReads = new Set<RecordObservation>();
  /** The committed offsets that assignments returned. */
  readonly listed: { readonly op: number; readonly offset: number }[] = [];
  /** The first poll that did not succeed while the key was assigned. It may have committed any offset. */
  firstUnsuccessfulPoll: number | undefined;
  /** For each node, the final polls that have returned no record of any key since the node last returned one of this. */
  readonly emptyPolls = new Map<string | undefined, Fetch[]>();
}

/** Splits a Kafka history into one log per key, and derives the start of each poll from its consumer's position. */
export function parseKafkaLogs(history: History, budget: Budget, skipped: Skipped): Map<string, KafkaLog> {
  const logs = new Map<string, KafkaLog>();
  const consumers = new Map<number, Consumer>();

  const logOf = (key: string): KafkaLog => logs.get(key) ?? logs.set(key, new KafkaLog()).get(key)!;

  const recordSend = (op: number, log: KafkaLog, { key, element, offset }: Send): void => {
    log.lastProduce = op;
    if (!addProducer(history, log.producers, element, op)) {
      log.repeated.add(element);
      skipped.partly(
        `expected unique elements, found a second send of ${element} to key ${JSON.stringify(key)} at index ${history.index(op)}`,
      );
    }
    if (offset !== undefined) log.acknowledged.push({ offset, element, op });
    else if (history.outcome[op] === OK) log.unplaced.push(element);
  };

  const recordPoll = (op: number, log: KafkaLog, poll: Poll, consumer: Consumer): void => {
    log.fetches.push(consumer.poll(op, poll));
    log.emptyPolls.delete(history.node(op));
    for (const record of poll.records) if (log.producers.get(record.element) === op) log.ownReads.add(record);
  };

  const recordEmptyPoll = (op: number, consumer: Consumer): void => {
    const node = history.node(op);
    for (const [key, { from }] of consumer.starts) {
      budget.step();
      const { emptyPolls } = logOf(key);
      if (!emptyPolls.has(node)) emptyPolls.set(node, []);
      emptyPolls.get(node)!.push({ op, from, records: [] });
    }
  };

  /** Returns false if the consumer's assignment is unknown afterwards. */
  const record = (op: number, consumer: Consumer): boolean => {
    const f = history.names.get(history.f[op]!);
    const isOk = history.outcome[op] === OK;
    const result = valueAt(history, history.result[op]!);
    if (f === 'debug-topic-partitions') return true;
    if (history.outcome[op] === UNKNOWN && f !== 'crash') consumer.abandon();
    if (f === 'assign' && isOk) {
      const assignment = parseAssignment(history, op);
      consumer.assign(op, assignment);
      for (const [key, offset] of assignment.committed) logOf(key).listed.push({ op, offset });
      return true;
    }
    if (f !== 'send' && f !== 'poll' && f !== 'txn') return false;
    // A failed operation may have consumed records, or rewound the consumer when it aborted.
    const mayMove = !isOk || result === consumerResults.rebalance;
    if (mayMove) consumer.forgetPositions();
    const steps = parseSteps(history, op);
    if (f === 'poll' && !isOk) for (const key of consumer.lastAssigned) logOf(key).firstUnsuccessfulPoll ??= op;
    if (f === 'poll' && steps.length === 0 && isFinal(history, op)) recordEmptyPoll(op, consumer);
    for (const step of steps) {
      budget.step();
      const log = logOf(step.key);
      if (step.kind === 'send') recordSend(op, log, step);
      else recordPoll(op, log, step, consumer);
      if (mayMove) consumer.forgetPositions();
    }
    return true;
  };

  for (let op = 0; op < history.length; op++) {
    budget.step();
    const consumer = consumers.get(history.process[op]!) ?? new Consumer();
    consumers.set(history.process[op]!, consumer);
    if (!skipped.operation(op, () => record(op, consumer))) consumer.unassign();
  }
  return logs;
}

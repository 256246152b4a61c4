import type { Budget } from '../../framework/budget.ts';
import type { Skipped } from '../../framework/skipped.ts';
import { type History, OK, UNKNOWN } from '../../history/history.ts';
import { consumerResults } from '../../history/kafka-fields.ts';
import { Consumer } from './kafka-consumer.ts';
import { type Poll, parseKeys, parseSteps, type Send, valueAt } from './kafka-operations.ts';
import { addProducer, type Fetch, type LogRecords, type RecordObservation } from './log-records.ts';

/** The operations on one key, as those of a log. */
export class KafkaLog implements LogRecords {
  readonly terms = { produce: 'send', produced: 'sent', fetch: 'poll', fetched: 'polled' };
  readonly producers = new Map<string, number>();
  readonly repeated = new Set<string>();
  lastProduce = -1;
  /** In order of invocation, and then of micro-operations. */
  readonly acknowledged: RecordObservation[] = [];
  readonly fetches: Fetch[] = [];
  /** Elements that were acknowledged without an offset. */
  readonly unplaced: string[] = [];
  /** Records that a transaction polled after it had sent them. */
  readonly ownReads = new Set<RecordObservation>();
}

/** Splits a Kafka history into one log per key, and derives the start of each poll from its consumer's position. */
export function parseKafkaLogs(history: History, budget: Budget, skipped: Skipped): Map<string, KafkaLog> {
  const logs = new Map<string, KafkaLog>();
  const consumers = new Map<number, Consumer>();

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
    for (const record of poll.records) if (log.producers.get(record.element) === op) log.ownReads.add(record);
  };

  /** Returns false if the consumer's assignment is unknown afterwards. */
  const record = (op: number, consumer: Consumer): boolean => {
    const f = history.names.get(history.f[op]!);
    const isOk = history.outcome[op] === OK;
    const result = valueAt(history, history.result[op]!);
    if (f === 'debug-topic-partitions') return true;
    if (history.outcome[op] === UNKNOWN && f !== 'crash') consumer.abandon();
    if (f === 'assign' && isOk) {
      consumer.assign(op, parseKeys(history, op), result === consumerResults.seek);
      return true;
    }
    if (f !== 'send' && f !== 'poll' && f !== 'txn') return false;
    // A failed operation may have consumed records, or rewound the consumer when it aborted.
    const mayMove = !isOk || result === consumerResults.rebalance;
    if (mayMove) consumer.forgetPositions();
    for (const step of parseSteps(history, op)) {
      budget.step();
      const log = logs.get(step.key) ?? new KafkaLog();
      logs.set(step.key, log);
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

import type { Budget } from '../../framework/budget.ts';
import type { Notes } from '../../framework/notes.ts';
import type { Skipped } from '../../framework/skipped.ts';
import { ABSENT, FAILED, type History, OK, UNKNOWN } from '../../history/history.ts';
import { isFinal } from '../common/final-reads.ts';
import { Consumer, type KafkaFetch } from './kafka-consumer.ts';
import { type Poll, parseAssignment, parseTransaction, type Send, type Transaction } from './kafka-operations.ts';
import { addProducer, type LogRecords, type RecordObservation } from './log-records.ts';

/** Consecutive final polls of one reader that returned no record of any key. */
interface Wait {
  readonly first: number;
  readonly last: number;
  /** The reader had polled the key from this offset on. */
  readonly origin: number;
}

/** The operations on one key, as those of a log. */
export class KafkaLog implements LogRecords {
  readonly terms = { produce: 'send', produced: 'sent', fetch: 'poll', fetched: 'polled' };
  readonly producers = new Map<string, number>();
  readonly repeated = new Set<string>();
  isOrderedInRealTime = true;
  lastProduce = -1;
  /** The sends that did not fail, in order of invocation, and then of micro-operations. */
  readonly sends: (Send & { readonly op: number })[] = [];
  /** The `sends` that are known to have committed, and whose offset a reply or a poll shows. See `placeSends`. */
  readonly acknowledged: RecordObservation[] = [];
  /** The other committed sends. */
  readonly unplaced: { readonly element: string; readonly op: number; readonly offset?: never }[] = [];
  /** Includes the polls of unsuccessful transactions, which must return committed records too. */
  readonly fetches: KafkaFetch[] = [];
  /** The elements that successful operations polled, each with the first such operation. */
  readonly polled = new Map<string, number>();
  readonly reportedLost = new Set<string>();
  /** Records that a transaction polled after it had sent them. */
  readonly ownReads = new Set<RecordObservation>();
  /** The committed offsets that assignments returned. */
  readonly listed: { readonly op: number; readonly offset: number }[] = [];
  /** The first poll that did not succeed while the key was assigned. It may have committed any offset. */
  firstUnsuccessfulPoll: number | undefined;
  /** The first indeterminate poll with unknown records while the key was assigned. */
  firstBlindPoll: number | undefined;
  /** For each reader (the node, or else the process), its wait since it last received a record of this key. */
  readonly waits = new Map<string | number, Wait>();
}

/** Splits a Kafka history into one log per key, and derives the start of each poll from its consumer's position. */
export class KafkaLogs {
  readonly byKey = new Map<string, KafkaLog>();
  /** The first successful poll whose records are missing from the history. */
  firstUnrecordedPoll: number | undefined;
  /** True if the result of a poll or an assignment is missing or malformed. The consumer may have any record. */
  hasUnknownResults = false;
  /** The first indeterminate poll with unknown records that may have read any key. */
  firstBlindPoll: number | undefined;
  /** True if some transaction both sent and polled. */
  hasMixedTransactions = false;
  private readonly history: History;
  private readonly budget: Budget;
  private readonly skipped: Skipped;
  private readonly notes: Notes;
  private readonly hasPhases: boolean = false;
  private readonly lastSend: number = -1;

  constructor(history: History, budget: Budget, skipped: Skipped, notes: Notes) {
    this.history = history;
    this.budget = budget;
    this.skipped = skipped;
    this.notes = notes;
    const [send, txn, subscribe] = ['send', 'txn', 'subscribe'].map((name) => history.names.find(name));
    for (let op = 0; op < history.length; op++) {
      this.hasPhases ||= history.phase(op) !== undefined;
      if (history.f[op] === send || history.f[op] === txn) this.lastSend = op;
    }
    const consumers = new Map<number, Consumer>();
    for (let op = 0; op < history.length; op++) {
      budget.step();
      const process = history.process[op]!;
      const consumer = consumers.get(process) ?? new Consumer(subscribe !== ABSENT);
      consumers.set(process, consumer);
      const f = history.names.get(history.f[op]!);
      if (f === 'debug-topic-partitions') continue;
      const isKnown = skipped.operation(op, () => this.record(op, f, consumer));
      if (isKnown !== true) consumer.unassign();
      if (isKnown === undefined && f !== 'send' && history.outcome[op] !== FAILED) this.hasUnknownResults = true;
      if (history.outcome[op] === UNKNOWN && f !== 'crash') consumer.abandon();
    }
  }

  private logOf(key: string): KafkaLog {
    return this.byKey.get(key) ?? this.byKey.set(key, new KafkaLog()).get(key)!;
  }

  /** Returns false if the operation is not one of Kafka's. @throws CannotCheck */
  private record(op: number, f: string, consumer: Consumer): boolean {
    const { history } = this;
    if (history.key[op] !== ABSENT)
      this.notes.add('key', () => ['ignored the key of an operation: only those in its value count', op]);
    if (f === 'send' || f === 'poll' || f === 'txn') this.recordTransaction(op, consumer);
    else if (f !== 'assign' && f !== 'subscribe' && f !== 'crash') return false;
    else if (f === 'assign' && history.outcome[op] === OK) {
      const assignment = parseAssignment(history, op);
      consumer.assign(op, assignment);
      for (const [key, offset] of assignment.committed) this.logOf(key).listed.push({ op, offset });
    } else if (f === 'crash' || history.outcome[op] !== FAILED) {
      consumer.unassign();
      if (f === 'subscribe')
        this.notes.add('subscribe', () => [
          'not checked: skips and rewinds between the transactions of a subscribed consumer',
          op,
        ]);
    }
    return true;
  }

  private recordTransaction(op: number, consumer: Consumer): void {
    const transaction = parseTransaction(this.history, op);
    const { steps, hasPolls, rebalanced } = transaction;
    const isOk = this.history.outcome[op] === OK;
    if (rebalanced !== undefined) consumer.forget(rebalanced);
    for (const step of steps) {
      this.budget.step();
      if (step.kind === 'send') this.recordSend(op, step, hasPolls);
      else if (step.kind === 'poll') this.recordPoll(op, step, consumer, transaction);
      else this.recordUnrecordedPoll(op, consumer);
    }
    if (!hasPolls) return;
    if (isOk) consumer.commit();
    else {
      consumer.abort(op);
      for (const key of consumer.lastAssigned) this.logOf(key).firstUnsuccessfulPoll ??= op;
    }
    const isFinalPoll = this.hasPhases ? isFinal(this.history, op) : op > this.lastSend;
    if (isFinalPoll && !isOk) this.notes.add('final', () => ['a final poll failed or got no response', op]);
    // Jepsen does not mark its final polls. They follow a seek to the beginning after the last send.
    const isWaiting = isFinalPoll && (this.hasPhases || (consumer.rewoundBy ?? -1) > this.lastSend);
    if (isWaiting && isOk && steps.length === 0) this.recordEmptyPoll(op, consumer);
  }

  private recordSend(op: number, send: Send, hasPolls: boolean): void {
    const { history } = this;
    const { key, element } = send;
    const log = this.logOf(key);
    this.hasMixedTransactions ||= hasPolls;
    if (!addProducer(history, log.producers, element, op)) {
      log.repeated.add(element);
      this.skipped.partly(
        `expected unique elements, found a second send of ${element} to key ${JSON.stringify(key)} at index ${history.index(op)}`,
      );
    }
    if (history.outcome[op] === FAILED) return;
    log.lastProduce = op;
    log.sends.push({ ...send, op });
  }

  private recordPoll(op: number, poll: Poll, consumer: Consumer, { rebalanced }: Transaction): void {
    const { key, records } = poll;
    const log = this.logOf(key);
    if (consumer.isAssigned && !consumer.lastAssigned.has(key))
      this.notes.add('unassigned', () => [`a poll returned key ${JSON.stringify(key)}, which was not assigned`, op]);
    if (rebalanced === 'all' || rebalanced?.has(key)) {
      // A rebalance may move the consumer between any two records.
      for (const record of records)
        log.fetches.push({ op, from: record.offset, origin: record.offset, records: [record] });
    } else log.fetches.push(consumer.poll(op, poll));
    log.waits.delete(this.readerOf(op));
    const isOk = this.history.outcome[op] === OK;
    for (const record of records) {
      if (log.producers.get(record.element) === op) log.ownReads.add(record);
      if (isOk && !log.polled.has(record.element)) log.polled.set(record.element, op);
    }
  }

  private recordUnrecordedPoll(op: number, consumer: Consumer): void {
    const outcome = this.history.outcome[op];
    if (outcome === FAILED) return;
    if (outcome === OK) {
      this.firstUnrecordedPoll ??= op;
      this.hasUnknownResults = true;
      this.notes.add('unrecorded', () => ['not checked: a successful poll whose records are not in the history', op]);
    } else if (consumer.isAssigned) for (const key of consumer.lastAssigned) this.logOf(key).firstBlindPoll ??= op;
    else this.firstBlindPoll ??= op;
    consumer.forget('all');
  }

  private recordEmptyPoll(op: number, consumer: Consumer): void {
    const reader = this.readerOf(op);
    for (const [key, { origin }] of consumer.starts) {
      this.budget.step();
      const { waits } = this.logOf(key);
      const wait = waits.get(reader) ?? { first: op, origin };
      waits.set(reader, { first: wait.first, last: op, origin: Math.max(wait.origin, origin) });
    }
  }

  private readerOf(op: number): string | number {
    return this.history.node(op) ?? this.history.process[op]!;
  }
}

/** The rules for a Kafka log that a plain log does not have. */
import type { Budget } from '../../framework/budget.ts';
import type { Violations } from '../../framework/violations.ts';
import { type History, OK } from '../../history/history.ts';
import type { KafkaLog, KafkaLogs } from './kafka-logs.ts';
import { lowerBound, type RecordObservation } from './log-records.ts';

/** The input of a rule for one key. */
export interface KeyContext {
  readonly history: History;
  readonly logs: KafkaLogs;
  readonly log: KafkaLog;
  readonly ofKey: string;
  readonly violations: Violations;
  readonly budget: Budget;
}

/**
 * A consumer that starts at a committed offset must not miss an unprocessed record. Clients commit only what they have
 * polled, so every record up to the highest polled offset counts as processed. A committed offset may be stale, absent
 * or lower than before.
 */
export function checkCommittedOffsets({ history, logs, log, ofKey, violations, budget }: KeyContext): void {
  if (log.listed.length === 0 || logs.hasUnknownResults) return;
  const { invokedAt, completedAt } = history;
  const { fetches, firstUnsuccessfulPoll } = log;
  const known = [...log.acknowledged, ...fetches.flatMap(({ records }) => records)].sort((a, b) => a.offset - b.offset);
  let processed = -1;
  let next = 0;
  for (const { op, offset } of log.listed.toSorted((a, b) => completedAt[a.op]! - completedAt[b.op]!)) {
    budget.step();
    if (firstUnsuccessfulPoll !== undefined && !history.precedes(op, firstUnsuccessfulPoll)) return;
    for (; next < fetches.length && invokedAt[fetches[next]!.op]! < completedAt[op]!; next++)
      for (const record of fetches[next]!.records) processed = Math.max(processed, record.offset);
    const missed = known[lowerBound(known, processed + 1)];
    if (missed === undefined || missed.offset >= offset) continue;
    const committed = processed < 0 ? 'no offset' : `nothing beyond ${processed}`;
    const why = `the committed offset${ofKey} was listed as ${offset}, but clients had committed ${committed}: a consumer that starts there misses element ${missed.element} at offset ${missed.offset}`;
    violations.add('committed-ahead', op, () => ({ why, operations: [missed.op, op] }));
  }
}

/** The sends of one client get increasing offsets. */
export function checkSendOrder({ history, log, ofKey, violations }: KeyContext): void {
  const latest = new Map<number, RecordObservation>();
  for (const record of log.acknowledged) {
    const { op, offset, element } = record;
    const before = latest.get(history.process[op]!);
    // An indeterminate send may take effect after later ones.
    if (history.outcome[op] === OK) latest.set(history.process[op]!, record);
    if (before === undefined || before.op === op || before.offset <= offset) continue;
    const why = `element ${element}${ofKey} got offset ${offset} after the same client had sent ${before.element} to ${before.offset}`;
    violations.add('reordered', op, () => ({ why, operations: [before.op, op] }));
  }
}

/** The rules for a Kafka log that a plain log does not have. */
import type { Budget } from '../../framework/budget.ts';
import type { Violations } from '../../framework/violations.ts';
import type { History } from '../../history/history.ts';
import type { KafkaLog } from './kafka-logs.ts';
import { lowerBound, type RecordObservation } from './log-records.ts';

interface Context {
  readonly history: History;
  readonly log: KafkaLog;
  readonly ofKey: string;
  readonly violations: Violations;
}

/** Polls have no recency guarantee, so a few empty ones prove nothing. */
const minWaitSeconds = 5;

/** An acknowledged record that was never polled is lost if the final polls on every node waited for it in vain. */
export function checkDelivery(
  { history, log, ofKey, violations }: Context,
  polled: ReadonlySet<string>,
  nodes: readonly (string | undefined)[],
): void {
  if (!history.timed || nodes.some((node) => node === undefined || !log.emptyPolls.has(node))) return;
  const waits = [...log.emptyPolls.values()].map((polls) => ({
    first: polls[0]!.op,
    last: polls.at(-1)!.op,
    from: polls.reduce((highest, { from }) => Math.max(highest, from), Number.NEGATIVE_INFINITY),
  }));
  const { invokedNs } = history;
  if (waits.some(({ first, last }) => invokedNs[last]! - invokedNs[first]! < minWaitSeconds * 1e9)) return;
  for (const { op, offset, element } of log.acknowledged) {
    if (polled.has(element) || !waits.every(({ first, from }) => from <= offset && history.precedes(op, first)))
      continue;
    violations.add('lost', op, () => ({
      why: `element ${element}${ofKey} was acknowledged at offset ${offset}, but no poll returned it, although final polls on every node waited ${minWaitSeconds} s or more`,
      operations: [op, ...waits.map(({ last }) => last)],
    }));
  }
}

/**
 * A consumer that starts at a committed offset must not miss an unprocessed record. Clients commit only what they have
 * polled, so every record up to the highest polled offset counts as processed. A committed offset may be stale, absent
 * or lower than before.
 */
export function checkCommittedOffsets({ history, log, ofKey, violations }: Context, budget: Budget): void {
  if (log.listed.length === 0) return;
  const { invokedAt, completedAt } = history;
  const { fetches, firstUnsuccessfulPoll } = log;
  const known = [...log.acknowledged, ...fetches.flatMap(({ records }) => records)].sort((a, b) => a.offset - b.offset);
  let [processed, next] = [-1, 0];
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
export function checkSendOrder({ history, log, ofKey, violations }: Context): void {
  const latest = new Map<number, RecordObservation>();
  for (const record of log.acknowledged) {
    const { op, offset, element } = record;
    const before = latest.get(history.process[op]!);
    latest.set(history.process[op]!, record);
    if (before === undefined || before.op === op || before.offset <= offset) continue;
    const why = `element ${element}${ofKey} got offset ${offset} after the same client had sent ${before.element} to ${before.offset}`;
    violations.add('reordered', op, () => ({ why, operations: [before.op, op] }));
  }
}

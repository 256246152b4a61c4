/** Decides which of the committed records that no successful poll returned are lost, and not merely delayed. */
import { OK, UNKNOWN } from '../../history/history.ts';
import type { KafkaFetch } from './kafka-consumer.ts';
import type { KeyContext } from './kafka-guarantees.ts';
import type { CommitProofs } from './kafka-transactions.ts';

/** Polls have no recency guarantee, so a few empty ones prove nothing. */
const minWaitSeconds = 5;

const endOf = ({ records }: KafkaFetch): number => records.at(-1)!.offset;

/** A poll passed over a record of an indeterminate transaction, although another of its records is visible. */
export function checkAtomicity({ history, log, ofKey, violations, budget }: KeyContext, proofs: CommitProofs): void {
  for (const { op, offset, element } of log.acknowledged) {
    if (history.outcome[op] === OK || log.polled.has(element)) continue;
    budget.checkDeadline();
    const passing = log.fetches.find(
      (fetch) => fetch.from <= offset && offset < endOf(fetch) && fetch.records.every((one) => one.element !== element),
    );
    if (passing === undefined) continue;
    log.reportedLost.add(element);
    violations.add('torn-transaction', op, () => ({
      why: `a record of the indeterminate transaction at index ${history.index(op)} was polled, but a poll passed over its element ${element}${ofKey} at offset ${offset}`,
      operations: [op, proofs.get(op)!, passing.op],
    }));
  }
}

/**
 * A consumer without a position starts at the beginning or at a committed offset, and clients commit only what they have
 * polled. It therefore never starts beyond a record that no poll returned. If `resumes`, consumers use committed offsets,
 * which an indeterminate poll may have advanced.
 */
export function checkStarts({ history, logs, log, ofKey, violations }: KeyContext, resumes: boolean): void {
  if (logs.hasUnknownResults) return;
  const blind = resumes ? [logs.firstBlindPoll, log.firstBlindPoll].filter((op) => op !== undefined) : [];
  let furthest: KafkaFetch | undefined;
  const mayBeConsumed = new Set<string>();
  for (const fetch of log.fetches) {
    const { op, from, positionedBy, records } = fetch;
    if (history.outcome[op] === UNKNOWN) for (const { element } of records) mayBeConsumed.add(element);
    if (positionedBy !== undefined || history.outcome[op] !== OK) continue;
    if (!blind.every((other) => history.precedes(op, other))) continue;
    if (furthest === undefined || from > furthest.from) furthest = fetch;
  }
  if (furthest === undefined) return;
  const { op: poll, from } = furthest;
  for (const { op, offset, element } of log.acknowledged) {
    if (offset >= from || log.polled.has(element) || mayBeConsumed.has(element) || log.reportedLost.has(element))
      continue;
    log.reportedLost.add(element);
    violations.add('lost', op, () => ({
      why: `element ${element}${ofKey} was acknowledged at offset ${offset}, but no successful poll returned it, and a consumer started beyond it, at ${from}`,
      operations: [op, poll],
    }));
  }
}

/** A record without an offset is lost if a consumer read from the beginning up to one that was sent after it. */
export function checkUnplaced({ history, log, ofKey, violations }: KeyContext): void {
  if (log.unplaced.length === 0 || !log.isOrderedInRealTime) return;
  let latest = { send: -1, poll: -1, element: '' };
  for (const { op, origin, records } of log.fetches) {
    for (const { element } of origin <= 0 ? records : []) {
      const send = log.producers.get(element) ?? -1;
      if (send > latest.send) latest = { send, poll: op, element };
    }
  }
  for (const { op, element } of log.unplaced) {
    if (latest.send < 0 || log.repeated.has(element) || !history.precedes(op, latest.send)) continue;
    log.reportedLost.add(element);
    violations.add('lost', op, () => ({
      why: `element ${element}${ofKey} was acknowledged, but a consumer read from the beginning up to ${latest.element}, which was sent later, without finding it`,
      operations: [op, latest.send, latest.poll],
    }));
  }
}

/** A record is lost if the final polls waited for it in vain: on every node, or in a history without nodes, anywhere. */
export function checkDelivery(
  { history, logs, log, ofKey, violations }: KeyContext,
  nodes: readonly (string | undefined)[],
): void {
  if (!history.timed || logs.hasUnknownResults) return;
  const hasNodes = nodes.some((node) => node !== undefined);
  const { invokedNs } = history;
  const long = [...log.waits].filter(
    ([, { first, last }]) => invokedNs[last]! - invokedNs[first]! >= minWaitSeconds * 1e9,
  );
  if (long.length === 0 || (hasNodes && !nodes.every((node) => long.some(([reader]) => reader === node)))) return;
  for (const { op, element, offset } of [...log.acknowledged, ...log.unplaced]) {
    if (log.polled.has(element) || log.reportedLost.has(element)) continue;
    const waits = long.filter(([, { first, origin }]) => origin <= (offset ?? 0) && history.precedes(op, first));
    if (waits.length < (hasNodes ? long.length : 1)) continue;
    violations.add('lost', op, () => ({
      why: `element ${element}${ofKey} was acknowledged${offset === undefined ? '' : ` at offset ${offset}`}, but no poll returned it, although final polls ${hasNodes ? 'on every node ' : ''}waited ${minWaitSeconds} s or more`,
      operations: [op, ...waits.map(([, { last }]) => last)],
    }));
  }
}

import type { Budget } from '../../framework/budget.ts';
import type { Violations } from '../../framework/violations.ts';
import { FAILED, type History } from '../../history/history.ts';
import { findMissingRecords } from './log-losses.ts';
import { type Fetch, type LogRecords, lowerBound, type RecordObservation } from './log-records.ts';

/** Checks one log against each rule, most severe first. */
export class LogCheck {
  readonly neverFetched: number;
  /** Describes a record missing from the tail, when the reader may merely have lagged. */
  unproven: string | undefined;
  private readonly history: History;
  private readonly ofKey: string;
  private readonly records: LogRecords;
  private readonly breaches: Violations;
  private readonly budget: Budget;
  /** The earliest response for each (offset, element) pair, sorted by offset. Phantoms break no other rule. */
  private readonly observations: readonly RecordObservation[];

  constructor(history: History, ofKey: string, records: LogRecords, breaches: Violations, budget: Budget) {
    this.history = history;
    this.ofKey = ofKey;
    this.records = records;
    this.breaches = breaches;
    this.budget = budget;
    const fetched = records.fetches.flatMap((fetch) => fetch.records);
    const all = [...records.acknowledged, ...fetched].sort((a, b) => this.endOf(a) - this.endOf(b));
    const { produced = [], phantom = [] } = Object.groupBy(all, (one) =>
      this.wasProduced(one) ? 'produced' : 'phantom',
    );
    this.observations = firstOfEach(produced);
    const elements = new Set(fetched.map(({ element }) => element));
    this.neverFetched = records.acknowledged.filter(({ element }) => !elements.has(element)).length;
    this.checkLosses();
    this.checkOffsets();
    this.reportPhantoms(firstOfEach(phantom));
    if (records.isOrderedInRealTime !== false) this.checkOrder();
    for (const fetch of records.fetches) this.checkFetch(fetch);
  }

  private checkLosses(): void {
    const { history, records } = this;
    const acknowledgements = new Map(records.acknowledged.map((one) => [nameOf(one), one.op]));
    for (const { record, fetch, isProven } of findMissingRecords(
      history,
      this.observations,
      records.fetches,
      records.lastProduce,
      this.budget,
    )) {
      const acknowledgement = acknowledgements.get(nameOf(record));
      const isAcknowledged = acknowledgement !== undefined && history.precedes(acknowledgement, fetch.op);
      const op = isAcknowledged ? acknowledgement : record.op;
      const known = `element ${record.element}${this.ofKey} was ${isAcknowledged ? 'acknowledged' : records.terms.fetched} at offset ${record.offset}`;
      if (!isProven) {
        this.unproven ??= `${known}, and a later fetch found nothing there; but no fetch is marked as final (phase, or :final?), and it may have lagged`;
        continue;
      }
      records.reportedLost.add(record.element);
      const why = `${known}, but is missing from the final log`;
      const producer = records.producers.get(record.element) ?? op;
      this.breaches.add('lost', producer, () => ({ why, operations: [op, fetch.op], despite: 'earlier-writes' }));
    }
  }

  private checkOffsets(): void {
    const byElement = new Map<string, RecordObservation>();
    for (const [at, one] of this.observations.entries()) {
      const before = this.observations[at - 1];
      const elsewhere = byElement.get(one.element);
      if (before?.offset === one.offset) {
        const why = `offset ${one.offset}${this.ofKey} held both ${before.element} and ${one.element}`;
        this.breaches.add('overwritten', one.op, () => ({
          why,
          operations: [before.op, one.op],
          despite: 'earlier-writes',
        }));
      }
      if (elsewhere === undefined) byElement.set(one.element, one);
      else if (!this.records.repeated.has(one.element)) {
        const why = `element ${one.element}${this.ofKey} is at offsets ${elsewhere.offset} and ${one.offset}`;
        this.breaches.add('duplicate', one.op, () => ({ why, operations: [elsewhere.op, one.op] }));
      }
    }
  }

  private wasProduced({ element, op }: RecordObservation): boolean {
    const { history, records } = this;
    const producer = records.producers.get(element);
    return producer !== undefined && history.outcome[producer] !== FAILED && !history.precedes(op, producer);
  }

  private reportPhantoms(phantoms: readonly RecordObservation[]): void {
    const { history, records } = this;
    for (const { element, op } of phantoms) {
      const producer = records.producers.get(element);
      const isRefused = producer !== undefined && history.outcome[producer] === FAILED;
      const { produce, produced, fetched } = records.terms;
      const how = isRefused ? `though its ${produce} failed` : `though no client had ${produced} it`;
      this.breaches.add('phantom', op, () => ({
        why: `element ${element}${this.ofKey} was ${fetched}, ${how}`,
        operations: producer === undefined ? [op] : [producer, op],
      }));
    }
  }

  /** Scans the log backwards, tracking the earliest-observed record among those already scanned. */
  private checkOrder(): void {
    let earliest: RecordObservation | undefined;
    for (const one of this.observations.toReversed()) {
      const producer = this.records.producers.get(one.element);
      const later = earliest;
      if (producer !== undefined && later && later.offset > one.offset && this.history.precedes(later.op, producer)) {
        const why = `element ${one.element}${this.ofKey} got offset ${one.offset} after the log had reached ${later.offset}`;
        this.breaches.add('reordered', producer, () => ({ why, operations: [later.op, producer, one.op] }));
      }
      if (earliest === undefined || this.endOf(one) < this.endOf(earliest)) earliest = one;
    }
  }

  private checkFetch({ op, from, records, positionedBy, afterAbort }: Fetch): void {
    const abort =
      afterAbort === undefined
        ? ''
        : `the failed operation at index ${this.history.index(afterAbort)} must not move the consumer, but `;
    const fetch = `${abort}a ${this.records.terms.fetch}${this.ofKey} from offset ${from}`;
    const operations = [positionedBy, afterAbort, op].filter((one) => one !== undefined);
    let next = from;
    for (const { offset } of records) {
      this.budget.step();
      if (offset < next) {
        const why = `${fetch} went back to ${offset}, expected ${next} or higher`;
        this.breaches.add('backwards', op, () => ({ why, operations, despite: 'all-writes' }));
        return;
      }
      next = offset + 1;
    }
    const returned = new Set(records.map(({ offset }) => offset));
    for (
      let at = lowerBound(this.observations, from);
      at < this.observations.length && this.observations[at]!.offset < next;
      at++
    ) {
      this.budget.step();
      const known = this.observations[at]!;
      if (returned.has(known.offset) || this.records.reportedLost.has(known.element)) continue;
      const why = `${fetch} to ${next - 1} omitted ${known.element} at ${known.offset}`;
      this.breaches.add('skipped', op, () => ({
        why,
        operations: [known.op, ...operations],
        despite: 'earlier-writes',
      }));
      return;
    }
  }

  private endOf({ op }: RecordObservation): number {
    return this.history.completedAt[op]!;
  }
}

const nameOf = ({ offset, element }: RecordObservation): string => `${offset} ${element}`;

/** The first observation of each record, sorted by offset. */
function firstOfEach(observations: readonly RecordObservation[]): RecordObservation[] {
  const first = new Map<string, RecordObservation>();
  for (const one of observations) if (!first.has(nameOf(one))) first.set(nameOf(one), one);
  return [...first.values()].sort((a, b) => a.offset - b.offset);
}

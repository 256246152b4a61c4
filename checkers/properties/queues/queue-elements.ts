import { type Budget, CannotCheck } from '../../framework/budget.ts';
import { ofKey } from '../../framework/keyed.ts';
import type { Notes } from '../../framework/notes.ts';
import type { Skipped } from '../../framework/skipped.ts';
import { ABSENT, FAILED, type History, OK, UNKNOWN } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { canonical, ValueTable } from '../../history/tables/values.ts';
import { inputOf } from '../../linearizability/search/recorded.ts';
import { checkFieldNames } from '../common/field-names.ts';
import { field, isRecord, malformed, outputOf } from '../common/operation-fields.ts';
import { QueueEnd } from './queue-end.ts';
import { dequeuedBy, drainedBy, enqueuedBy } from './queue-operations.ts';

export const queueOperations = { writes: ['enqueue', 'dequeue', 'acknowledge', 'drain'], reads: [] } as const;

const deliveryFields = ['element', 'receipt', 'returnsWithinMs'];

/** One delivery of an element to a client. */
export interface Delivery {
  readonly op: number;
  /** If true, the element is redelivered unless the client acknowledges it. Otherwise it left the queue permanently. */
  readonly needsAck: boolean;
  /** The redelivery timeout in the absence of faults, if the system reports one. */
  readonly returnsWithinMs: number | undefined;
}

/** The lifecycle of one element. Operations are identified by row. */
export interface QueueElement {
  /** For messages. */
  readonly name: string;
  /** Its enqueue, or `ABSENT`. A retry replaces a failed enqueue. */
  enqueue: number;
  /** The element may have been enqueued more than once, so its deliveries cannot be distinguished. */
  hasCopies: boolean;
  /** In order of invocation. */
  readonly deliveries: Delivery[];
  /** Acknowledgements that may have taken effect. */
  readonly acknowledgements: number[];
  /** The first acknowledgement that the system confirmed. */
  confirmed: number;
}

/** The enqueues and deliveries of one queue whose elements are unique. */
export class QueueElements {
  readonly elements: QueueElement[] = [];
  /** Indeterminate dequeues, in invocation order. Each may have removed one element. */
  readonly unknown: number[] = [];
  /** An indeterminate drain may have removed any number of elements. */
  hasUnknownDrain = false;
  /** The operation that proves the queue empty, or `ABSENT`. */
  readonly emptiedBy: number;
  private readonly end: QueueEnd;
  private readonly skipped: Skipped;
  private readonly notes: Notes;
  private readonly history: History;
  private readonly key: number;
  private readonly table = new ValueTable();
  /** The value ids of the elements that are records, to distinguish them from deliveries. */
  private readonly enqueued = new Set<number>();

  constructor(
    history: History,
    key: number,
    operations: Int32Array,
    { budget, skipped, notes }: { readonly budget: Budget; readonly skipped: Skipped; readonly notes: Notes },
  ) {
    this.history = history;
    this.key = key;
    this.skipped = skipped;
    this.notes = notes;
    this.end = new QueueEnd(history);
    const enqueue = history.names.find('enqueue');
    for (const op of operations) {
      const input = history.f[op] === enqueue ? inputOf(history, op) : ABSENT;
      if (input !== ABSENT && isRecord(history.values.get(input))) this.enqueued.add(input);
    }
    const handlers = new Map(
      Object.entries({
        enqueue: (op: number) => this.enqueue(op),
        dequeue: (op: number) => this.dequeue(op),
        acknowledge: (op: number) => this.acknowledge(op),
        drain: (op: number) => this.drain(op),
      }).map(([name, take]) => [history.names.find(name), take]),
    );
    for (const op of operations) {
      budget.step();
      const handler = handlers.get(history.f[op]!);
      if (handler !== undefined) skipped.operation(op, handler);
    }
    for (const { enqueue, deliveries } of this.elements) {
      if (enqueue === ABSENT || history.outcome[enqueue] !== OK || deliveries.length === 0) continue;
      this.end.recordResidence(history.completedAt[enqueue]!, deliveries[0]!.op);
    }
    this.emptiedBy = this.end.proof();
  }

  private enqueue(op: number): void {
    const element = this.element(enqueuedBy(this.history, op));
    const { outcome } = this.history;
    if (element.enqueue === ABSENT || outcome[element.enqueue] === FAILED) element.enqueue = op;
    else if (outcome[op] !== FAILED) {
      element.hasCopies = true;
      const what = `enqueues ${element.name} again; use total-queue for queues with duplicate elements`;
      this.skipped.partly(this.malformedError(op, what).message);
    }
  }

  private dequeue(op: number): void {
    const { outcome } = this.history;
    if (outcome[op] === UNKNOWN) this.unknown.push(op);
    if (outcome[op] !== OK) return;
    const payload = dequeuedBy(this.history, op);
    if (payload === null) {
      this.end.recordEmpty(op);
      return;
    }
    const unacknowledged = this.elementToAcknowledge(op, this.history.output[op]!);
    const returnsWithinMs = unacknowledged === undefined ? undefined : (field(payload, 'returnsWithinMs') ?? undefined);
    if (returnsWithinMs !== undefined && (typeof returnsWithinMs !== 'number' || returnsWithinMs < 0))
      throw malformed(this.history, op, 'a duration as "returnsWithinMs"', returnsWithinMs);
    this.end.recordTake(op);
    this.element(unacknowledged ?? payload).deliveries.push({
      op,
      needsAck: unacknowledged !== undefined,
      returnsWithinMs,
    });
  }

  /** The `element` of the value with this id, if that is a delivery that must be acknowledged. @throws CannotCheck */
  private elementToAcknowledge(op: number, id: number): Value | undefined {
    const payload = this.history.values.get(id);
    if (this.enqueued.has(id) || deliveryFields.every((name) => field(payload, name) === undefined)) return undefined;
    checkFieldNames(this.history, op, payload, deliveryFields, this.notes);
    const element = field(payload, 'element') ?? null;
    if (element === null) throw malformed(this.history, op, 'a delivery with an "element"', payload);
    return element;
  }

  private acknowledge(op: number): void {
    const { outcome, input, values, completedAt } = this.history;
    if (outcome[op] === FAILED) return;
    const isRemoved = outcome[op] === OK ? this.isRemoved(op) : undefined;
    if (isRemoved === false) return;
    const id = input[op]!;
    const element = id === ABSENT ? undefined : this.element(this.elementToAcknowledge(op, id) ?? values.get(id));
    if (element === undefined || element.deliveries.length === 0)
      throw malformed(this.history, op, 'the value of an earlier dequeue', id === ABSENT ? undefined : values.get(id));
    element.acknowledgements.push(op);
    if (isRemoved === undefined) return;
    if (element.confirmed === ABSENT || completedAt[op]! < completedAt[element.confirmed]!) element.confirmed = op;
  }

  /** The response of an acknowledgement; undefined if the system does not confirm them. */
  private isRemoved(op: number): boolean | undefined {
    const { history } = this;
    const result = history.result[op] === ABSENT ? null : history.values.get(history.result[op]!);
    const response = history.output[op] === history.input[op] ? null : (outputOf(history, op) ?? null);
    if (result === false || response === false) return false;
    if (response === true) return true;
    if (response !== null || (result !== null && result !== true))
      this.notes.add('response', () => [
        `the response ${canonical(response ?? result)} of acknowledge is not true or false, so it confirms nothing`,
        op,
      ]);
    return undefined;
  }

  private drain(op: number): void {
    const { outcome } = this.history;
    if (outcome[op] === UNKNOWN) this.hasUnknownDrain = true;
    if (outcome[op] !== OK) return;
    const taken = drainedBy(this.history, op);
    for (const value of taken) this.element(value).deliveries.push({ op, needsAck: false, returnsWithinMs: undefined });
    if (taken.length > 0) this.end.recordTake(op);
    this.end.recordDrain(op);
  }

  private element(value: Value): QueueElement {
    const id = this.table.intern(value);
    this.elements[id] ??= {
      name: `element ${canonical(value)}${ofKey(this.history, this.key)}`,
      enqueue: ABSENT,
      hasCopies: false,
      deliveries: [],
      acknowledgements: [],
      confirmed: ABSENT,
    };
    return this.elements[id];
  }

  private malformedError(op: number, what: string): CannotCheck {
    return new CannotCheck(`${this.history.names.get(this.history.f[op]!)} at index ${this.history.index(op)} ${what}`);
  }
}

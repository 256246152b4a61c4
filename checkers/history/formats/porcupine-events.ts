import type { Value } from '../operation.ts';
import { previewJson, RecordError } from '../record-error.ts';
import { clientOf } from './interval-events.ts';
import type { EventSink } from './jsonl.ts';
import type { RecordedOperation } from './porcupine-operations.ts';

/** Porcupine's `EventKind` is a boolean. */
const isReturnByKind: ReadonlyMap<string, boolean> = new Map([
  ['false', false],
  ['call', false],
  ['true', true],
  ['return', true],
]);

const shape = 'expected {"ClientId", "Kind", "Value", "Id"}, with the Kind false for a call and true for its return';

/** The names of the fields are normalized. */
export const isPorcupineEvent = (fields: ReadonlyMap<string, Value>): boolean =>
  fields.has('kind') && fields.has('id') && !fields.has('call');

/** Pairs Porcupine's events into operations, whose times are the positions of their events. */
export class PorcupineEvents {
  private readonly operations: RecordedOperation[];
  /** The index in `operations` for the Id of each open call. */
  private readonly open = new Map<string, number>();
  private position = 0;

  constructor(operations: RecordedOperation[]) {
    this.operations = operations;
  }

  take(fields: ReadonlyMap<string, Value>, line: number): RecordError | undefined {
    if (!isPorcupineEvent(fields)) return new RecordError('the event has no Kind or no Id', shape);
    const kind = fields.get('kind');
    const isReturn = typeof kind === 'object' ? undefined : isReturnByKind.get(String(kind).toLowerCase());
    if (isReturn === undefined) return new RecordError(`Kind is ${previewJson(kind)}`, shape);
    const id = JSON.stringify(fields.get('id'));
    const at = this.open.get(id);
    const value = fields.get('value');
    if (isReturn !== (at !== undefined)) {
      const what = `the Id ${previewJson(fields.get('id'))} ${isReturn ? 'has no' : 'already has an'} open call`;
      return new RecordError(what, 'each call has its own Id, and comes before its return');
    }
    if (at !== undefined) {
      this.operations[at] = { ...this.operations[at]!, to: this.position++, output: value };
      this.open.delete(id);
      return undefined;
    }
    if (value === undefined) return new RecordError('the call has no Value', shape);
    const client = clientOf(fields.get('clientid') ?? fields.get('client') ?? null);
    this.open.set(id, this.operations.length);
    this.operations.push({ client, from: this.position++, to: undefined, line, input: value, output: undefined });
    return undefined;
  }
}

/** Positions are no durations. */
export const withoutTimes = (sink: EventSink): EventSink => ({
  take: ({ time: _, ...event }, line) => sink.take(event, line),
  refuse: (problem) => sink.refuse(problem),
  warn: (problem) => sink.warn(problem),
});

import { timeOf } from '../event-time.ts';
import type { Value } from '../operation.ts';
import { previewJson, RecordError } from '../record-error.ts';
import { type Column, columnNamed } from './csv-header.ts';
import { emitEtcdHistory } from './etcd-history.ts';
import { type Exchange, isEtcdRequest, isSuccessResponse, lacksResults, type Response } from './etcd-requests.ts';
import { clientOf } from './interval-events.ts';
import { type EventSink, reportRecordError } from './jsonl.ts';
import { parseLoosely } from './loose-json.ts';
import { normalizedName } from './operation-names.ts';
import { ErrorReading, type PorcupineOptions } from './porcupine-errors.ts';
import { isPorcupineEvent, PorcupineEvents, withoutTimes } from './porcupine-events.ts';
import { emitPorcupineHistory, type RecordedOperation } from './porcupine-operations.ts';

/** Whether a JSON value is one of Porcupine's operations or events. */
export function isRecordedOperation(text: string): boolean {
  if (!/"(?:input|kind)"\s*:/i.test(text)) return false;
  const fields = fieldsOf(text);
  return (
    fields instanceof Map &&
    ((fields.has('input') && fields.has('call')) || isPorcupineEvent(fields)) &&
    !fields.has('type')
  );
}

/**
 * Reads Porcupine's operations: `{ClientId, Input, Call, Output, Return}`, in any order. They are buffered until the
 * end and then sorted by time. If the first is a request to etcd, the file is the `operations.json` of etcd's
 * robustness tests.
 */
export class OperationsReader {
  private readonly sink: EventSink;
  private readonly operations: RecordedOperation[] = [];
  private readonly options: PorcupineOptions;
  private events: PorcupineEvents | undefined;
  /** Also those that have caused a warning. Porcupine uses `Metadata` only for its visualization. */
  private readonly knownFields = new Set(['clientid', 'input', 'call', 'output', 'return', 'metadata']);

  constructor(sink: EventSink, options: PorcupineOptions) {
    this.options = options;
    this.sink = sink;
  }

  read(text: string, line: number): void {
    const fields = fieldsOf(text);
    const error = fields instanceof RecordError ? fields : this.take(fields, line);
    if (error !== undefined) reportRecordError(this.sink, error, line);
    if (fields instanceof RecordError) return;
    for (const name of fields.keys()) {
      if (this.knownFields.has(name)) continue;
      this.knownFields.add(name);
      this.sink.warn({ line, what: `the field ${JSON.stringify(name)} is not read`, right: shape });
    }
  }

  private take(fields: ReadonlyMap<string, Value>, line: number): RecordError | undefined {
    if (this.operations.length === 0 && isPorcupineEvent(fields)) {
      this.events = new PorcupineEvents(this.operations);
      for (const name of ['kind', 'value', 'id']) this.knownFields.add(name);
    }
    if (this.events !== undefined) return this.events.take(fields, line);
    const operation = operationOf(fields, line);
    if (operation instanceof RecordError) return operation;
    this.operations.push(operation);
    return undefined;
  }

  end(): void {
    const { operations, options } = this;
    const adapted = (sink: EventSink): EventSink => (this.events === undefined ? sink : withoutTimes(sink));
    if (!options.rawPayloads && isEtcdRequest(operations[0]?.input)) {
      const exchanges = operations.flatMap((operation) => this.exchangeOf(operation) ?? []);
      emitEtcdHistory(exchanges, adapted(this.sink));
      return;
    }
    const errors = new ErrorReading(options);
    emitPorcupineHistory(operations, adapted(this.sink), options.rawPayloads ? undefined : errors);
    options.onErrors?.(errors, (sink, absent) =>
      emitPorcupineHistory(operations, adapted(sink), new ErrorReading(options, absent)),
    );
  }

  private exchangeOf({ client = 0, input, output, ...span }: RecordedOperation): Exchange | undefined {
    const response = (output ?? undefined) as Response | undefined;
    if (isEtcdRequest(input) && isWellFormed(input) && isWellFormed(response)) {
      const hasResponse = span.to !== undefined && response !== undefined && isSuccessResponse(response);
      const exchange = { client, ...span, request: input, response: hasResponse ? response : undefined };
      if (!lacksResults(exchange)) return exchange;
    }
    const what = `the operation with the Input ${previewJson(input)} is not a request to etcd with its response`;
    this.sink.refuse({
      line: span.line,
      what,
      right: 'expected an operation from the etcd robustness tests, like the first one',
    });
    return undefined;
  }
}

/** Whether the lists and keys in a request to etcd, or in a response, have the types that etcd writes. */
function isWellFormed(part: unknown, depth = 0): boolean {
  if (typeof part !== 'object' || part === null) return true;
  if (depth > 16) return false;
  return Object.entries(part).every(([name, content]) => {
    if (name === 'Key' || name === 'Start' || name === 'End') return typeof content === 'string';
    if (/^(?:Deleted|Count|Limit|Revision)$/.test(name)) return typeof content === 'number';
    if (/^(?:Failure|Persisted|KeysOnly)$/.test(name)) return typeof content === 'boolean';
    const isList = name === 'KVs' || name === 'Results' || name.startsWith('OperationsOn');
    if (isList && content !== null && !(Array.isArray(content) && !content.includes(null))) return false;
    return isWellFormed(content, depth + 1);
  });
}

const shape = 'expected {"ClientId", "Input", "Call", "Output", "Return"}';

/** Go programs mark an operation that never returned with the largest int64. */
const neverReturned = 2n ** 63n - 1024n;

function fieldsOf(text: string): Map<string, Value> | RecordError {
  try {
    const record = parseLoosely(text);
    const fields = new Map(Object.entries(record ?? {}).map(([name, value]) => [normalizedName(name), value as Value]));
    return withOwnNames(fields);
  } catch (error) {
    return new RecordError(`not JSON (${(error as Error).message})`, shape);
  }
}

/** Porcupine's names for the columns of a table, whose synonyms apply here too. */
const ownNames = new Map<Column | undefined, string>([
  ['process', 'clientid'],
  ['start', 'call'],
  ['end', 'return'],
]);

function withOwnNames(fields: Map<string, Value>): Map<string, Value> {
  for (const [name, value] of fields) {
    const own = ownNames.get(columnNamed(name));
    if (own === undefined || fields.has(own)) continue;
    fields.delete(name);
    fields.set(own, value);
  }
  return fields;
}

function operationOf(fields: ReadonlyMap<string, Value>, line: number): RecordedOperation | RecordError {
  const input = fields.get('input');
  const from = timeOf(fields.get('call') ?? null);
  const end = timeOf(fields.get('return') ?? null);
  if (from instanceof RecordError) return new RecordError(`Call is ${previewJson(fields.get('call'))}`, from.right);
  if (end instanceof RecordError) return new RecordError(`Return is ${previewJson(fields.get('return'))}`, end.right);
  if (input === undefined || from === undefined)
    return new RecordError(`the operation has no ${input === undefined ? 'Input' : 'Call'}`, shape);
  const output = fields.get('output');
  if (!fields.has('return') && output !== undefined && output !== null)
    return new RecordError('the operation has an Output but no Return', shape);
  const to = end === undefined || end >= neverReturned || (end === 0 && from > 0) ? undefined : end;
  if (to !== undefined && to < from)
    return new RecordError(`Return ${to} is before Call ${from}`, 'both must come from one monotonic clock');
  return { client: clientOf(fields.get('clientid') ?? null), from, to, line, input, output };
}

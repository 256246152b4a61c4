import { timeOf } from './event-time.ts';
import { isKafkaField, withKafkaField } from './kafka-fields.ts';
import type { EventType, Flag, HistoryEvent, ProcessId, Value } from './operation.ts';
import { invalidField, NotAnOperation, previewJson, RecordError } from './record-error.ts';
import { canonical, isList } from './tables/values.ts';

export { NotAnOperation, RecordError } from './record-error.ts';

/**
 * An event as read from a file. Files from other tools may lack indexes or times. A time beyond 2^53 - 1 (such as
 * nanoseconds since 1970) is a bigint.
 */
export type LooseEvent = Omit<HistoryEvent, 'index' | 'time'> & {
  readonly index?: number;
  readonly time?: number | bigint;
};

/** Process numbers and event numbers live in 32-bit columns. */
export const MAX_EVENT_NUMBER = 0x7ffffffe;
export const MAX_DEPTH = 500;

export const fieldNames = 'index time process type f key value result node error phase final'.split(' ');

/** Placeholder for a missing process. Valid only if the whole file has a single client. */
export const NO_PROCESS = '';

/** Every process other than the nemesis is a client. */
export const isNemesis = (process: ProcessId | string): process is 'nemesis' => process === 'nemesis';

/**
 * Validates one record of a history, without a schema library because this is the reader's hot path. Returns the record
 * itself if it is in the recorder's format, a normalized copy if it uses another notation, or the first error. Unknown
 * fields are kept and reported to `onUnknownField`.
 */
export function asEvent(record: unknown, onUnknownField: (field: string) => void): LooseEvent | RecordError {
  if (typeof record !== 'object' || record === null || Array.isArray(record)) {
    return new RecordError(`${previewJson(record)} is not an event`, 'an event is an object with process, type and f');
  }
  const fields = record as Record<string, unknown>;
  if (isNonOperation(fields))
    return new NotAnOperation(
      `${previewJson(record)} is not an operation`,
      `${requiredFieldsHint}${'Type' in fields ? ', in lower case' : ''}`,
    );
  let normalized: Record<string, unknown> | undefined;
  let unreadFields: Record<string, Flag> | undefined;
  for (const field in fields) {
    const content = fields[field];
    if (isKafkaField(field, fields.f)) {
      normalized = withKafkaField(normalized ?? fields, field);
      continue;
    }
    const read = readField(field, content);
    // Faults have fields of their own, such as Jepsen's `clock-offsets`, and no verdict depends on them.
    if (read === unknownField && fields.process !== 'nemesis') {
      onUnknownField(field);
      for (const [name, flag] of flagsIn(field, content)) {
        unreadFields ??= {};
        unreadFields[name] = flag;
      }
    }
    if (read === content || read === unknownField) continue;
    if (read instanceof RecordError) return read;
    normalized ??= { ...fields };
    normalized[field] = read;
  }
  if (unreadFields !== undefined && /^(?:ok|fail)$/.test(String((normalized ?? fields).type)))
    normalized = { ...(normalized ?? fields), unreadFields };
  const isFinal = fields['final?'] === true || fields.final === true;
  return complete(isFinal ? { ...(normalized ?? fields), phase: 'final' } : (normalized ?? fields));
}

const maxFlagDepth = 4;

/** The values of an unread field that may hold an outcome. Those inside objects get names such as `response.rows`. */
export function flagsIn(name: string, content: unknown, depth = 0): [name: string, flag: Flag][] {
  const isFraction = typeof content === 'number' && !Number.isInteger(content);
  if (isFlag(content)) return depth > 0 && isFraction ? [] : [[name, content]];
  if (typeof content !== 'object' || content === null || Array.isArray(content) || depth === maxFlagDepth) return [];
  return Object.entries(content).flatMap(([inner, value]) => flagsIn(`${name}.${inner}`, value, depth + 1));
}

const isFlag = (content: unknown): content is Flag =>
  typeof content === 'boolean' || typeof content === 'string' || Number.isFinite(content);

const unknownField = Symbol('unknown field');

const requiredFieldsHint = 'every event has process, type and f';

/** Matches records that tools write between operations: log lines and generator pauses. */
const isNonOperation = ({ type, process, f }: Record<string, unknown>): boolean =>
  type === 'log' || type === 'sleep' || (isNullish(type) && (isNullish(process) || isNullish(f)));

const isNullish = (content: unknown): boolean => content === undefined || content === null;

/** Fills in defaults and checks that the required fields are present. */
function complete(fields: Record<string, unknown>): LooseEvent | RecordError {
  const { process = NO_PROCESS, type, f = process === 'nemesis' ? 'nil' : undefined } = fields;
  if (type === undefined || f === undefined) {
    return new RecordError(`the event has no ${type === undefined ? 'type' : 'f'}`, requiredFieldsHint);
  }
  const isUnchanged = process === fields.process && f === fields.f;
  return (isUnchanged ? fields : { ...fields, process, f }) as unknown as LooseEvent;
}

/**
 * Returns the normalized value of a field (the same value if it is already normal), `undefined` if it is empty,
 * `unknownField`, or an error.
 */
function readField(field: string, content: unknown): unknown {
  switch (field) {
    case 'process':
      return isCount(content) ? content : processOf(content);
    case 'type':
      return isEventType(content) ? content : typeOf(content);
    case 'f':
      if (typeof content === 'string' && content !== '') return content;
      return content === null ? undefined : invalidField(field, content, 'f names the operation, such as read');
    case 'index':
      return isCount(content) ? content : indexOf(content);
    case 'time':
      return typeof content === 'number' && content >= 0 && content <= Number.MAX_SAFE_INTEGER
        ? content
        : timeOf(content);
    case 'node':
    case 'phase':
      return typeof content === 'string' ? content : labelOf(content as Value);
    case 'key':
      return content === null ? undefined : contentOf(field, content as Value);
    case 'value':
    case 'result':
    case 'error':
      return contentOf(field, content as Value);
    case 'final?':
    case 'final':
      return typeof content === 'boolean' || content === null ? content : unknownField;
    case 'unreadFields':
      return typeof content === 'object' && content !== null && Object.values(content).every(isFlag)
        ? content
        : undefined;
    // Jepsen adds this to the `error` of a client that threw.
    case 'exception':
      return content;
    default:
      return unknownField;
  }
}

const isCount = (content: unknown): boolean =>
  typeof content === 'number' && Number.isInteger(content) && content >= 0 && content <= MAX_EVENT_NUMBER;

const isEventType = (content: unknown): content is EventType =>
  content === 'invoke' || content === 'ok' || content === 'fail' || content === 'info';

/** Large numbers, such as thread ids, are treated as names. */
function processOf(content: unknown): unknown {
  if (content === ':nemesis') return 'nemesis';
  if (typeof content === 'string' && content !== '') return content;
  if (Number.isSafeInteger(content) && (content as number) > MAX_EVENT_NUMBER) return String(content);
  return content === null ? undefined : invalidField('process', content, 'expected an integer from 0, or a name');
}

function typeOf(content: unknown): unknown {
  const name = typeof content === 'string' ? content.trim().replace(/^:/, '').toLowerCase() : content;
  if (isEventType(name)) return name;
  return content === null ? undefined : invalidField('type', content, 'expected invoke, ok, fail or info');
}

/** -1 means no index. */
function indexOf(content: unknown): unknown {
  if (content === null || content === -1) return undefined;
  const number = typeof content === 'string' && /^\d+$/.test(content) ? Number(content) : content;
  return isCount(number) ? number : invalidField('index', content, `expected an integer from 0 to ${MAX_EVENT_NUMBER}`);
}

/** Non-string labels, such as numbers, are converted to strings. */
const labelOf = (content: Value): string | undefined => (content === null ? undefined : canonical(content));

const contentOf = (field: string, value: Value): Value | RecordError => validateValue(field, value, 0) ?? value;

/**
 * Two different values must never look equal to a checker. For finite numbers, the readers ensure this (`exactNumber`).
 */
function validateValue(field: string, value: Value, depth: number): RecordError | undefined {
  if (typeof value === 'number') {
    return Number.isFinite(value)
      ? undefined
      : new RecordError(`${field} has a number beyond 1.8e308`, 'write larger numbers as strings');
  }
  if (typeof value !== 'object' || value === null) return undefined;
  if (depth === MAX_DEPTH)
    return new RecordError(
      `${field} is nested too deeply`,
      `values have at most ${MAX_DEPTH} levels (the nesting limit)`,
    );
  const parts = isList(value) ? value : Object.values(value);
  for (const part of parts) {
    const error = validateValue(field, part, depth + 1);
    if (error !== undefined) return error;
  }
  return undefined;
}

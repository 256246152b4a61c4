/** A history has no columns for the extra data in the events of jepsen.tests.kafka, so it is moved to existing ones. */
import type { HistoryEvent, Value } from './operation.ts';
import { canonical, isList } from './tables/values.ts';

const seekField = 'seek-to-beginning?';
const rebalanceField = 'rebalance-log';

/** `poll-ms` and `unseen` affect no rule. */
const fields: ReadonlySet<string> = new Set([seekField, rebalanceField, 'poll-ms', 'unseen']);

const operations: ReadonlySet<unknown> = new Set(['send', 'poll', 'txn', 'assign', 'subscribe']);

export const isKafkaField = (field: string, f: unknown): boolean => operations.has(f) && fields.has(field);

/** The values of `result` that record how a consumer's position changed. `{rebalanced: keys}` limits a rebalance. */
export const consumerResults = { seek: 'seek-to-beginning', rebalance: 'rebalanced' } as const;

/** The keys in a poll's result are map keys, and therefore strings, so 3 and "3" are one key. */
export const kafkaKeyOf = (key: Value): string => (typeof key === 'string' ? key : canonical(key));

export const isMap = (value: Value | undefined): value is Readonly<Record<string, Value>> =>
  typeof value === 'object' && value !== null && !isList(value);

/**
 * Copies an event. A seek or a rebalance becomes the `result`. An ill-typed field is kept under its own name, so that the
 * checker rejects it.
 */
export function withKafkaField(event: Record<string, unknown>, field: string): Record<string, unknown> {
  const content = (event[field] ?? false) as Value;
  if (content === false || (field !== seekField && field !== rebalanceField)) return { ...event };
  if (event.type === 'invoke') return field === seekField ? withSeekArgument(event, content) : { ...event };
  if (isList(content) && content.length === 0 && field === rebalanceField) return { ...event };
  const result = field === rebalanceField ? rebalanceOf(content) : content === true ? consumerResults.seek : undefined;
  const other = event.result ?? result;
  if (result !== undefined && canonical(other as Value) === canonical(result)) return { ...event, result };
  return { ...event, result: { [field]: content, ...(other === undefined ? {} : { result: other }) } };
}

/** An invocation has no result, and its completion need not repeat the field, so the keys get start offsets instead. */
function withSeekArgument(event: Record<string, unknown>, content: Value): Record<string, unknown> {
  const keys = (event.value ?? []) as Value;
  if (content !== true || event.f !== 'assign') return { ...event, value: { [seekField]: content, keys } };
  return isList(keys) ? { ...event, value: Object.fromEntries(keys.map((key) => [kafkaKeyOf(key), 0])) } : { ...event };
}

function rebalanceOf(log: Value): Value | undefined {
  if (!isList(log)) return undefined;
  const keys = log.map((entry) => (isMap(entry) ? entry.keys : undefined));
  return keys.every(isList) ? { [consumerResults.rebalance]: keys.flat() } : consumerResults.rebalance;
}

/** The fields of the `error` in which `withPartialResults` keeps the value and the result. */
export const partialFields = { value: 'partial-value', result: 'partial-result' } as const;

/** Whether the value is a list of Kafka's micro-operations. */
export const isKafkaTransaction = (value: Value | undefined): value is readonly Value[] =>
  isList(value) &&
  value.length > 0 &&
  value.every((step) => isList(step) && (step[0] === 'send' || step[0] === 'poll'));

const hasResult = (step: Value): boolean => isList(step) && (step[0] === 'poll' ? step.length > 1 : isList(step[2]));

/**
 * A failed or indeterminate transaction records the offsets and records that it had received. A history keeps only the
 * error of such a completion, so they become part of it.
 */
export function withPartialResults(event: HistoryEvent): HistoryEvent {
  const { type, f, value, result = null, error = null } = event;
  if (type === 'ok' || type === 'invoke' || !operations.has(f) || !isKafkaTransaction(value)) return event;
  if (result === null && !value.some(hasResult)) return event;
  const partial = { [partialFields.value]: value, ...(result === null ? {} : { [partialFields.result]: result }) };
  return { ...event, error: error === null ? partial : { cause: error, ...partial } };
}

import { asEvent, flagsIn } from '../event.ts';
import { misspelledName } from '../misspelling.ts';
import { omittedValuesWarning } from '../omitted-values.ts';
import type { Value } from '../operation.ts';
import { describesError, isNoError, isPlaceholder, saysApplied } from '../placeholders.ts';
import { previewJson, RecordError } from '../record-error.ts';
import { canonical, isList } from '../tables/values.ts';
import { type Completion, emitIntervals, type Interval, warnOfOverlaps, warnOfUnits } from './interval-events.ts';
import type { EventSink } from './jsonl.ts';
import {
  eventTypeOf,
  isQuery,
  isUpdate,
  normalizedName,
  operationName,
  responseOf,
  synonyms,
} from './operation-names.ts';
import { type ErrorReading, lostResponse } from './porcupine-errors.ts';

/** Porcupine's `Operation`. */
export interface RecordedOperation extends Pick<Interval, 'client' | 'from' | 'to' | 'line'> {
  readonly input: Value;
  readonly output: Value | undefined;
}

const inputFields = synonyms({
  f: 'f op operation optype method action command cmd kind type',
  key: 'key k',
  value: 'value val v arg argument element ops',
  from: 'from old oldvalue expected expect',
  to: 'to new newvalue',
});

const outputFields = synonyms({
  value: 'value val v values ops',
  result: 'result',
  ok: 'ok success succeeded swapped applied',
  exists: 'exists found',
  unknown: 'unknown timeout timedout',
  error: 'error err',
  status: 'status outcome',
});

type Fields<Name extends string> = { readonly [Field in Name]?: Value } & { readonly rest: Record<string, Value> };

const isObject = (value: Value | undefined): value is Readonly<Record<string, Value>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Classifies the fields of an object by meaning. If two have the same meaning, the earlier synonym wins. */
function fieldsOf<Name extends string>(object: Readonly<Record<string, Value>>, meanings: ReadonlyMap<string, Name>) {
  const names = new Map(Object.keys(object).map((name) => [normalizedName(name), name]));
  const rest = { ...object };
  const known: { [Field in Name]?: Value } = {};
  for (const [synonym, meaning] of meanings) {
    const name = names.get(synonym);
    if (name === undefined || meaning in known) continue;
    known[meaning] = object[name]!;
    delete rest[name];
  }
  return { ...known, rest } as Fields<Name>;
}

const withMeanings = (
  object: Readonly<Record<string, Value>>,
  meanings: ReadonlyMap<string, string>,
  wanted: readonly string[],
) =>
  wanted.length === 0
    ? {}
    : Object.fromEntries(
        Object.entries(object).filter(([name]) => wanted.includes(meanings.get(normalizedName(name)) ?? '')),
      );

/** What an update returned beyond whether it applied, such as the previous value. */
function unusedInOutput(
  f: string,
  input: Value | undefined,
  { value = null, ok, result }: Fields<'value' | 'ok' | 'result'>,
): string[] {
  if (!isUpdate(f)) return [];
  const isResult = (f === 'cas' && (ok ?? result) === undefined) || f === 'propose';
  const isEcho = typeof value !== 'object' && value === input;
  return [...(isResult || isEcho ? [] : ['value']), ...(f === 'delete' ? [] : ['exists'])];
}

/**
 * Emits the events of Porcupine's operations, whose `Input` and `Output` are whatever the author of the test chose.
 * Without `errors`, they are kept whole.
 */
export function emitPorcupineHistory(
  operations: readonly RecordedOperation[],
  sink: EventSink,
  errors: ErrorReading | undefined,
): void {
  const translation = errors && new Translation(operations, sink, errors);
  const intervals = operations
    .map((operation) => translation?.intervalOf(operation) ?? rawInterval(operation))
    .filter((interval) => isValid(interval, sink));
  const answered = operations.find(
    ({ to, output }) => to === undefined && (isObject(output) ? fieldsOf(output, outputFields).value : output),
  );
  if (answered !== undefined)
    sink.warn({
      line: answered.line,
      what: 'the Output of an operation that never returned is not read',
      right: 'to check it, give it a Return after all others',
    });
  warnOfUnits(intervals, sink);
  warnOfOverlaps(emitIntervals(intervals, sink), sink);
}

function rawInterval({ input, output = null, ...span }: RecordedOperation): Interval {
  const key = isObject(input) ? (fieldsOf(input, inputFields).key ?? null) : null;
  const call = { f: nameOf(input) ?? 'call', ...(key === null ? {} : { key }), value: input };
  return { ...span, call, completion: span.to === undefined ? { type: 'info' } : { type: 'ok', value: output } };
}

function isValid({ call, completion, line }: Interval, sink: EventSink): boolean {
  const invalid = [
    { ...call, type: 'invoke' },
    { f: call.f, ...completion },
  ]
    .map((event) => asEvent(event, () => undefined))
    .find((event) => event instanceof RecordError);
  if (invalid !== undefined) sink.refuse({ line, what: invalid.what, right: invalid.right });
  return invalid === undefined;
}

function withUnreadFields(completion: Completion, output: Value | undefined): Completion {
  if (completion.type === 'info' || !isObject(output)) return completion;
  const { value, rest } = fieldsOf(output, outputFields);
  const isResponse =
    value === undefined && isObject(completion.value) && canonical(completion.value) === canonical(rest);
  const fields = Object.entries(rest)
    .flatMap(([name, content]) => flagsIn(name, content))
    .filter(([, flag]) => flag === false || !isResponse);
  return fields.length === 0 ? completion : { ...completion, unreadFields: Object.fromEntries(fields) };
}

const maxWarnedErrors = 5;
const rawAdvice = 'a custom model with rawPayloads: true can check it';

function nameOf(input: Value): string | undefined {
  const name = isObject(input) ? fieldsOf(input, inputFields).f : typeof input === 'string' ? input : undefined;
  return name === undefined || name === '' || typeof name === 'object' ? undefined : operationName(String(name));
}

const isRead = ({ input }: RecordedOperation): boolean => isQuery(nameOf(input) ?? '');

const hasValue = ({ output }: RecordedOperation): boolean =>
  isObject(output) && fieldsOf(output, outputFields).value !== undefined;

/** Go's omitempty leaves out 0, "" and nil alike. An `add` can reach 0 whatever its amount. */
function mayStoreZeroValue({ input }: RecordedOperation): boolean {
  const f = nameOf(input) ?? '';
  if (isQuery(f) || f === 'delete') return false;
  const { value = null, to = value } = fieldsOf(isObject(input) ? input : {}, inputFields);
  return f === 'add' || !(isList(to) ? to.at(-1) : to);
}

class Translation {
  private readonly sink: EventSink;
  private readonly errors: ErrorReading;
  private readonly warned = new Set<string>();
  private readonly warnedErrors = new Set<string>();
  private readonly spellChecked = new Set<string>();
  /** Go writes every field of a struct, so an `Ok` that only `cas` sets is false in all other operations. */
  private readonly isOkOfCas: boolean;
  /** The operations that returned true at least once. For the others, false may be Go's zero value. */
  private readonly returningTrue: ReadonlySet<string | undefined>;
  private readonly someReadHasValue: boolean;
  /** A read without a Value has found the key missing. */
  private readonly omitsOnlyMissing: boolean;

  constructor(operations: readonly RecordedOperation[], sink: EventSink, errors: ErrorReading) {
    this.sink = sink;
    this.errors = errors;
    const isCas = ({ input }: RecordedOperation) => nameOf(input) === 'cas';
    const isOk = ({ output }: RecordedOperation) => isObject(output) && fieldsOf(output, outputFields).ok === true;
    this.isOkOfCas = operations.some(isCas) && operations.filter(isOk).every(isCas);
    const isTrue = ({ output }: RecordedOperation) =>
      (isObject(output) ? fieldsOf(output, outputFields).result : output) === true;
    this.someReadHasValue = operations.some((one) => isRead(one) && hasValue(one));
    this.omitsOnlyMissing = this.someReadHasValue && !operations.some(mayStoreZeroValue);
    this.returningTrue = new Set(operations.filter(isTrue).map(({ input }) => nameOf(input)));
  }

  intervalOf({ input, output, ...span }: RecordedOperation): Interval {
    const call = this.callOf(input, span.line);
    if (span.to === undefined) return { ...span, call, completion: { type: 'info' } };
    return { ...span, call, completion: withUnreadFields(this.completionOf(call, output, span.line), output) };
  }

  private callOf(input: Value, line: number): Interval['call'] {
    const f = nameOf(input);
    if (f === undefined) {
      const right = 'such operations are named "call" and have the whole Input as their value';
      this.warn(line, 'the Input has no field that names the operation, such as Op', right);
      return { f: 'call', value: input };
    }
    if (!isObject(input)) return { f };
    const fields = fieldsOf(input, inputFields);
    const { key = null, from, to = fields.value, value, rest } = fields;
    this.warnOfMisspelled('Input', rest, inputFields, line);
    const call = { f, ...(key === null ? {} : { key }) };
    const argument =
      f === 'cas' && from !== undefined && to !== undefined && !Array.isArray(value) ? [from, to] : value;
    if (argument !== undefined || isQuery(f)) {
      const unused = isQuery(f) ? ['value', 'from', 'to'] : f === 'cas' ? [] : ['from', 'to'];
      this.warnOfUnread('Input', { ...rest, ...withMeanings(input, inputFields, unused) }, line);
      return argument === undefined || isQuery(f) ? call : { ...call, value: argument };
    }
    const others = Object.entries(input).filter(
      ([name]) => name in rest || ['from', 'to'].includes(inputFields.get(normalizedName(name)) ?? ''),
    );
    return others.length === 0 ? call : { ...call, value: Object.fromEntries(others) };
  }

  private completionOf({ f, value: input }: Interval['call'], output: Value | undefined, line: number): Completion {
    // A missing Output differs from null, which is a value that a read can return.
    if (output === undefined && isQuery(f)) return { type: 'ok' };
    if (!isObject(output)) return this.responded(f, input, output ?? null, line);
    const fields = fieldsOf(output, outputFields);
    const { value, result, ok, exists, unknown, error = null, rest } = fields;
    this.warnOfMisspelled('Output', rest, outputFields, line);
    const flag = [ok, exists, unknown].find((content) => typeof (content ?? false) !== 'boolean');
    if (flag !== undefined) {
      const what = `the Output ${previewJson(output)} has ${previewJson(flag)} as a flag`;
      this.sink.refuse({ line, what, right: 'expected true or false for Ok, Exists and Unknown' });
    }
    const status = typeof fields.status === 'string' && isPlaceholder(fields.status) ? null : fields.status;
    const stated = typeof status === 'string' ? eventTypeOf(status) : undefined;
    const meaning = error ? this.errors.meaningOf(error) : undefined;
    const hasError = meaning === undefined ? !isNoError(error) : meaning !== 'ok';
    if (hasError && stated !== 'fail' && stated !== 'info' && unknown !== true) {
      if (meaning === undefined) this.warnOfError(error, line);
      return this.errors.completionOf(f, error, line);
    }
    const reason = hasError ? { error } : {};
    if (stated === 'fail') return { type: 'fail', ...reason };
    if (stated === 'info' || unknown === true) return { type: 'info', ...reason };
    const unclear = (status || status === false) && stated !== 'ok' ? `the status ${previewJson(status)}` : undefined;
    if (unclear !== undefined || (ok === false && f !== 'cas' && !this.isOkOfCas)) {
      const right = 'the outcome counts as unknown; set Status to ok, fail or info to state it';
      this.warn(line, `${unclear ?? 'Ok: false'} in the Output of ${f} does not say whether it took effect`, right);
      return { type: 'info' };
    }
    this.warnOfUnread('Output', withMeanings(output, outputFields, unusedInOutput(f, input, fields)), line);
    const applied = f === 'cas' ? (ok ?? result ?? value) : f === 'delete' ? (result ?? exists) : result;
    if (value === undefined && applied === undefined && exists !== false) {
      if (isUpdate(f)) this.warnOfUnread('Output', rest, line);
      else if (Object.keys(rest).length > 0 && !(isQuery(f) && this.someReadHasValue))
        return { type: 'ok', value: rest };
      if (isUpdate(f)) return { type: 'ok', ...responseOf(f, input, null) };
      if (!this.omitsOnlyMissing || exists === true || !/^(?:read|get)$/.test(f)) return { type: 'ok' };
      this.warn(line, omittedValuesWarning.what, omittedValuesWarning.right);
      return { type: 'ok', value: null };
    }
    this.warnOfUnread('Output', rest, line);
    if (isQuery(f)) {
      // Next to a Value, the Result is a status, which the checker interprets.
      if (value === undefined || saysApplied(result ?? null) === undefined)
        return { type: 'ok', value: exists === false ? null : (value ?? result ?? null) };
      const isZeroValue = result === false && !this.returningTrue.has(f);
      return { type: 'ok', value: exists === false ? null : value, ...(isZeroValue ? {} : { result: result! }) };
    }
    // The Value of an update is usually Go's zero value, not a response.
    if (isUpdate(f)) return this.responded(f, input, applied ?? (f === 'propose' ? value : null) ?? null, line);
    if (value === undefined) return { type: 'ok', ...responseOf(f, input, result ?? null) };
    return { type: 'ok', value: exists === false ? null : value, ...(result === undefined ? {} : { result }) };
  }

  /** A Go test must return some Output even for a write, and usually returns the zero value of its type. */
  private responded(f: string, input: Value | undefined, output: Value, line: number): Completion {
    const returnsNothing = /^(?:write|put|append|enqueue|broadcast)$/.test(f);
    if (returnsNothing && output === false && !this.returningTrue.has(f)) {
      const right = 'the outcome counts as unknown; use null as the Output, or set Status to ok, fail or info';
      this.warn(line, `no ${f} returns true, so false does not say whether it took effect`, right);
      return { type: 'info' };
    }
    return { type: 'ok', ...responseOf(f, input, returnsNothing && (output === 0 || output === '') ? null : output) };
  }

  private warnOfError(error: Value, line: number): void {
    const text = previewJson(error);
    if (lostResponse.test(typeof error === 'string' ? error : text) || this.warnedErrors.size >= maxWarnedErrors)
      return;
    this.warnedErrors.add(text);
    const right =
      isObject(error) || describesError(text)
        ? `if it is a response, state its meaning with --map-error, or ${rawAdvice}`
        : 'use null if there was no error';
    this.warn(line, `the Error ${text} makes the outcome unknown`, right);
  }

  /** A misspelled field matters even if it holds a zero value, or becomes part of the argument. */
  private warnOfMisspelled(part: string, rest: object, known: ReadonlyMap<string, string>, line: number): void {
    for (const name of Object.keys(rest)) {
      const what = `the field ${JSON.stringify(name)} of ${part} is not read`;
      if (this.spellChecked.has(what)) continue;
      this.spellChecked.add(what);
      const meant = misspelledName(normalizedName(name), known.keys());
      if (meant !== undefined) this.warn(line, what, `if it means ${meant}, the verdict may be wrong`);
    }
  }

  private warnOfUnread(part: string, rest: Record<string, Value>, line: number): void {
    for (const [name, value] of Object.entries(rest))
      if (value)
        this.warn(
          line,
          `the field ${JSON.stringify(name)} of ${part} is not read`,
          `put what the model needs into Value, or ${rawAdvice}`,
        );
  }

  private warn(line: number, what: string, right: string): void {
    if (this.warned.has(what)) return;
    this.warned.add(what);
    this.sink.warn({ line, what, right });
  }
}

import { ABSENT } from './absent.ts';
import { isQuery, isUpdate } from './formats/operation-names.ts';
import type { History } from './history.ts';
import { misspelledName } from './misspelling.ts';
import type { Value } from './operation.ts';
import { OK } from './outcome-codes.ts';
import { isNoError, isPlaceholder, saysApplied } from './placeholders.ts';
import type { Problem } from './problem.ts';
import { previewJson } from './record-error.ts';
import { isList } from './tables/values.ts';

/**
 * Warns of operations that are well-formed one by one, but together suggest a damaged field. Each of these can hide a
 * violation or cause one. Works on the columns, so it covers every format and costs the readers' hot paths nothing.
 */
export const suspiciousFields = (history: History): Problem[] =>
  [
    successWithError,
    missingKey,
    keyOfOtherType,
    valueOfOtherType,
    changedArgument,
    unreadResponse,
    textForNull,
    nearlyFinal,
  ].flatMap((find) => {
    const found = find(history);
    if (found === undefined) return [];
    const [op, what, right] = found;
    return { line: 1, what: `the ${history.names.get(history.f[op]!)} at index ${history.index(op)} ${what}`, right };
  });

type Finding = readonly [op: number, what: string, right: string] | undefined;

function successWithError(history: History): Finding {
  const { outcome, length } = history;
  for (let op = 0; op < length; op++) {
    const error = outcome[op] === OK ? history.error(op) : undefined;
    if (error !== undefined && !isNoError(error))
      return [
        op,
        `is ok, but has the error ${previewJson(error)}`,
        'it counts as successful; otherwise use fail or info',
      ];
  }
  return undefined;
}

function nearlyFinal(history: History): Finding {
  let checked: string | undefined;
  for (let op = 0; op < history.length; op++) {
    const phase = history.phase(op);
    if (phase === checked || phase === undefined) continue;
    checked = phase;
    if (phase !== 'final' && (/final/i.test(phase) || misspelledName(phase, ['final'])))
      return [op, `has the phase ${previewJson(phase)}`, 'only "final" marks a final read'];
  }
  return undefined;
}

/** 1 for each name of an operation that `matches`. */
const namesThat = ({ names }: History, matches: (f: string) => boolean): Uint8Array =>
  Uint8Array.from({ length: names.size }, (_, id) => Number(matches(names.get(id))));

const isOnRegister = (f: string): boolean => /^(?:read|get|write|put|cas)$/.test(f);

function missingKey(history: History): Finding {
  const { key, f, keys } = history;
  if (keys.size === 0 || !key.includes(ABSENT)) return undefined;
  const isBuiltIn = namesThat(history, (name) => isQuery(name) || isUpdate(name));
  const onRegister = namesThat(history, isOnRegister);
  // Operations with the same name take a key alike, and so do all operations of a register.
  const group = (op: number) => (onRegister[f[op]!] === 1 ? ABSENT : f[op]!);
  const keyed = new Set<number>();
  for (let op = 0; op < key.length; op++) if (key[op] !== ABSENT) keyed.add(group(op));
  const op = key.findIndex((id, at) => id === ABSENT && isBuiltIn[f[at]!] === 1 && keyed.has(group(at)));
  if (op === -1) return undefined;
  return [op, 'has no key, but similar operations have one', 'operations without a key count as a separate object'];
}

const typeOf = (value: Value): string => (isList(value) ? 'list' : typeof value);

/** A key such as "1" next to 1, or one of a type that only reads or only updates have. */
function keyOfOtherType(history: History): Finding {
  const { keys, key, f } = history;
  const types = new Set<string>();
  for (let id = 0; id < keys.size; id++) types.add(keys.list(id) === ABSENT ? typeof keys.get(id) : 'list');
  if (types.size < 2) return undefined;
  const right = 'keys of different types are separate objects';
  const all = Array.from({ length: keys.size }, (_, id) => keys.get(id));
  const byText = new Map<string, Value>();
  for (const [id, own] of all.entries()) {
    const text = typeOf(own) === 'object' ? `${id} ${JSON.stringify(own)}` : String(own);
    const twin = byText.get(text);
    const op = twin === undefined || typeOf(twin) === typeOf(own) ? -1 : key.indexOf(id);
    if (op !== -1) return [op, `has the key ${previewJson(own)}, and others have ${previewJson(twin)}`, right];
    byText.set(text, own);
  }
  const queries = namesThat(history, isQuery);
  const updated = new Set<string>();
  const read = new Set<string>();
  for (const [op, id] of key.entries())
    if (id !== ABSENT) (queries[f[op]!] === 1 ? read : updated).add(typeOf(all[id]!));
  if (updated.size === 0 || read.size === 0) return undefined;
  const op = key.findIndex((id) => id !== ABSENT && !(updated.has(typeOf(all[id]!)) && read.has(typeOf(all[id]!))));
  if (op === -1) return undefined;
  return [op, `has the key ${previewJson(all[key[op]!])}, but no key of that type is both updated and read`, right];
}

/** A fixed list, because testing every string of a long history would slow reading down. */
const nullTexts = '<nil> (nil) nil null NULL None none undefined NA N/A NaN -'.split(' ');

/** A response such as "<nil>" that nothing writes. A format that has null should use it, so the text stays a value. */
function textForNull(history: History): Finding {
  const { values, f, input, output } = history;
  for (const text of nullTexts) {
    const id = values.find(text);
    if (id === ABSENT || input.includes(id) || values.parts.find(text) !== ABSENT) continue;
    const queries = namesThat(history, isQuery);
    const op = output.findIndex((other, at) => other === id && queries[f[at]!] === 1);
    if (op !== -1) return [op, `returns the text "${text}", which nothing writes`, 'if it means "no value", use null'];
  }
  return undefined;
}

/** A write whose `ok` repeats its value with another type. Acknowledgements and response objects are ordinary. */
function changedArgument(history: History): Finding {
  const { values, f, input, output } = history;
  const writes = namesThat(history, (name) => name === 'write' || name === 'put');
  for (let op = 0; op < f.length; op++) {
    if (input[op] === output[op] || writes[f[op]!] === 0 || input[op] === ABSENT || output[op] === ABSENT) continue;
    const argument = values.get(input[op]!);
    const response = values.get(output[op]!);
    if (typeOf(response) === 'object' || typeOf(response) === typeOf(argument)) continue;
    if (saysApplied(response) !== undefined || isPlaceholder(String(response))) continue;
    const what = `is invoked with ${previewJson(argument)}, but completes with ${previewJson(response)}`;
    return [op, what, 'the value of the invocation counts'];
  }
  return undefined;
}

/** An update that returns a text or a list other than its argument, such as the previous value. */
function unreadResponse(history: History): Finding {
  const { values, f, input, output } = history;
  const updates = namesThat(history, (name) => /^(?:write|put|append)$/.test(name));
  for (let op = 0; op < f.length; op++) {
    if (input[op] === output[op] || updates[f[op]!] === 0 || input[op] === ABSENT || output[op] === ABSENT) continue;
    const response = values.get(output[op]!);
    const isData =
      isList(response) ||
      (typeof response === 'string' &&
        response !== '' &&
        saysApplied(response) === undefined &&
        !isPlaceholder(response));
    // `changedArgument` reports a write that returns another type.
    if (isData && (history.names.get(f[op]!) === 'append' || typeOf(response) === typeOf(values.get(input[op]!))))
      return [op, `returns ${previewJson(response)}`, 'the built-in models ignore that; a custom model can check it'];
  }
  return undefined;
}

/** A register's value such as "1" next to 1. */
function valueOfOtherType(history: History): Finding {
  const { values, f, input, output } = history;
  const tables = [values, values.parts];
  if (!tables.some((table) => table.hasScalars)) return undefined;
  const twins = new Map<Value, Value>();
  for (const text of tables.flatMap((table) => table.texts())) {
    if (!/^[-\dtf]/.test(text)) continue;
    const twin = text === 'true' || text === 'false' ? text === 'true' : Number(text);
    if (String(twin) === text && tables.some((table) => table.find(twin) !== ABSENT))
      twins.set(text, twin).set(twin, text);
  }
  if (twins.size === 0) return undefined;
  const onRegister = namesThat(history, isOnRegister);
  const cas = history.names.find('cas');
  const seen = new Set<Value>();
  const valuesIn = (op: number, id: number): readonly Value[] =>
    id === ABSENT || (f[op] !== cas && values.list(id) !== ABSENT)
      ? []
      : (([values.get(id)] as unknown[]).flat() as Value[]);
  for (let op = 0; op < f.length; op++) {
    if (onRegister[f[op]!] === 0) continue;
    for (const value of [...valuesIn(op, input[op]!), ...valuesIn(op, output[op]!)]) {
      const twin = twins.get(value);
      if (twin === undefined) continue;
      const right = 'values of different types are never equal';
      if (seen.has(twin))
        return [op, `has the value ${previewJson(value)}, and ${previewJson(twin)} also occurs`, right];
      seen.add(value);
    }
  }
  return undefined;
}

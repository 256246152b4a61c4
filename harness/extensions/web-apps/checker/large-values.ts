/**
 * Takes from large responses and rows what all serial executions have in common, so that only the rest is analyzed.
 * A value that lacks any of the common part is left whole, and so still differs.
 */
import { isFields } from './items.ts';
import type { Data, Fields, Outcome, RowChange } from './outcome.ts';

type Trim = (value: Data) => Data;

/** In characters, where each value counts as `valueSize` more. */
const largeSize = 2 ** 18;
const valueSize = 20;
/** Kept around a difference in a text, for the rest of its word or time. */
const margin = 200;
const maxDepth = 8;
const maxNamedFields = 1000;
const omission = '… as in every serial order …';

export function outcomeTrimmer(samples: readonly Outcome[], haveBodiesOrder: boolean): (outcome: Outcome) => Outcome {
  const tableOf = ({ role, table }: RowChange): string => `${role}/${table}`;
  const ofBodies = (samples[0]?.responses ?? []).map((_, at) =>
    trimmerOf(
      samples.map(({ responses }) => responses[at]?.body ?? null),
      haveBodiesOrder,
    ),
  );
  const byTable = Map.groupBy(
    samples.flatMap(({ changes }) => changes),
    tableOf,
  );
  const ofRows = new Map(
    Array.from(byTable, ([table, changes]) => [
      table,
      trimmerOf(
        changes.map(({ before, after }) => (after ?? before)!),
        true,
      ),
    ]),
  );
  function trimChange(change: RowChange): RowChange {
    const { before, after } = change;
    const trim = ofRows.get(tableOf(change)) ?? unchanged;
    return {
      ...change,
      ...(before && { before: trim(before) as Fields }),
      ...(after && { after: trim(after) as Fields }),
    };
  }
  return (outcome) => ({
    ...outcome,
    responses: outcome.responses.map((one, at) => one && { ...one, body: (ofBodies[at] ?? unchanged)(one.body) }),
    changes: outcome.changes.map(trimChange),
  });
}

const unchanged: Trim = (value) => value;

function isLarge(value: Data): boolean {
  const open = [value];
  let size = 0;
  while (open.length > 0 && size <= largeSize) {
    const next = open.pop()!;
    if (typeof next === 'string') size += next.length;
    else if (typeof next === 'object' && next !== null)
      for (const child of Object.values(next)) {
        open.push(child);
        size += valueSize;
      }
  }
  return size > largeSize;
}

function trimmerOf(values: readonly Data[], hasOrder: boolean, depth = 0): Trim {
  const large = depth > maxDepth ? [] : [...new Set(values)].filter(isLarge);
  if (large.length === 0) return unchanged;
  if (large.every((value) => typeof value === 'string')) return textTrimmer(large);
  if (large.every(Array.isArray)) return hasOrder ? unchanged : cached(listTrimmer(large));
  return large.every(isFields) ? cached(fieldTrimmer(large, hasOrder, depth)) : unchanged;
}

/** Executions share the object of an identical body. */
function cached(trim: Trim): Trim {
  const known = new WeakMap<object, Data>();
  return (value) => {
    if (typeof value !== 'object' || value === null) return value;
    if (!known.has(value)) known.set(value, trim(value));
    return known.get(value)!;
  };
}

function textTrimmer([first = '', ...others]: readonly string[]): Trim {
  const shortest = Math.min(first.length, ...others.map(({ length }) => length));
  const start = commonLength(shortest, (from, to) =>
    others.every((text) => text.startsWith(first.slice(from, to), from)),
  );
  const end = commonLength(shortest - start, (from, to) =>
    others.every((text) => text.endsWith(first.slice(first.length - to, first.length - from), text.length - from)),
  );
  const prefix = first.slice(0, start);
  const suffix = first.slice(first.length - end);
  return (value) =>
    typeof value === 'string' &&
    start + end > 0 &&
    value.length >= start + end &&
    value.startsWith(prefix) &&
    value.endsWith(suffix)
      ? `${omission} ${value.slice(start, value.length - end)}`
      : value;
}

/** Without the margin. */
function commonLength(limit: number, isCommon: (from: number, to: number) => boolean): number {
  let length = 0;
  while (length + margin <= limit && isCommon(length, length + margin)) length += margin;
  return Math.max(0, length - margin);
}

/** For a list whose order does not matter. */
function listTrimmer(lists: readonly (readonly Data[])[]): Trim {
  const [first, ...others] = lists.map((list) => Map.groupBy(list, (element) => JSON.stringify(element)));
  const common = new Map<string, number>();
  let total = 0;
  for (const [text, { length }] of first!) {
    common.set(text, Math.min(length, ...others.map((other) => other.get(text)?.length ?? 0)));
    total += common.get(text)!;
  }
  return (value) => {
    if (!Array.isArray(value)) return value;
    const groups = Map.groupBy(value, (element) => JSON.stringify(element));
    const rest = [...groups].flatMap(([text, same]) => same.slice(common.get(text) ?? 0));
    return rest.length + total === value.length ? [omission, ...rest] : value;
  };
}

function fieldTrimmer(samples: readonly Fields[], hasOrder: boolean, depth: number): Trim {
  const names = Object.keys(samples[0]!);
  if (names.length > maxNamedFields) {
    const trimEntries = listTrimmer(samples.map(Object.entries));
    return (value) => {
      const [head, ...rest] = isFields(value) ? (trimEntries(Object.entries(value)) as Data[]) : [];
      return head === omission ? Object.fromEntries([[omission, true], ...(rest as [string, Data][])]) : value;
    };
  }
  const byName = new Map(
    names.map((name) => [
      name,
      trimmerOf(
        samples.map((one) => one[name] ?? null),
        hasOrder,
        depth + 1,
      ),
    ]),
  );
  return (value) =>
    isFields(value)
      ? Object.fromEntries(Object.entries(value).map(([name, field]) => [name, (byName.get(name) ?? unchanged)(field)]))
      : value;
}

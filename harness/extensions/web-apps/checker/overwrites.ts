/** Finds the values that a request wrote and acknowledged, and that the late work of an earlier request then replaced. */
import { itemOfRow, leavesOf } from './items.ts';
import { type Data, nameOf, type RowChange } from './outcome.ts';

/** One turn of a serial order. */
export interface Turn {
  readonly lane: number;
  /** The request that it is, or that caused it. */
  readonly request: number;
  readonly kind: 'acknowledged' | 'refused' | 'late';
  readonly payload?: Data | undefined;
  /** All changes up to its end. */
  readonly changes: readonly RowChange[];
}

export interface Overwrite {
  /** A table, or a family of Redis keys. */
  readonly subject: string;
  /** With the column. */
  readonly place: string;
  readonly writer: Turn;
  readonly late: Turn;
  /** Undefined for a row that does not exist. */
  readonly acknowledged: Data | undefined;
  readonly final: Data | undefined;
  /** The final value is the one that the request replaced, and the late work has it from its cause. */
  readonly isStale: boolean;
}

const isSame = (a: Data | undefined, b: Data | undefined): boolean => JSON.stringify(a) === JSON.stringify(b);

/** A new row without an id cannot be followed through its updates. */
function identityOf(change: RowChange): string {
  const { table, before, after, generated = [] } = change;
  const key = table === undefined ? null : (before ?? after!.id ?? after![generated[0] ?? 'uuid'] ?? after);
  return JSON.stringify([nameOf(change), key]);
}

export function overwritesIn(turns: readonly Turn[]): Overwrite[] {
  const states = turns.map(({ changes }) => new Map(changes.map((change) => [identityOf(change), change])));
  return [...new Map(states.flatMap((state) => [...state]))].flatMap(([identity, change]) => {
    const rows = [
      change.before,
      ...states.map((state) => (state.has(identity) ? state.get(identity)!.after : change.before)),
    ];
    const row = (change.after ?? change.before)!;
    const { subject, isKey } = itemOfRow(change, row);
    return (isKey ? ['value'] : Object.keys(row)).flatMap((column) => {
      const found = overwriteOf(
        turns,
        rows.map((one) => one?.[column]),
      );
      return found === undefined ? [] : [{ ...found, subject, place: isKey ? subject : `${subject}.${column}` }];
    });
  });
}

/** `values` has the initial value, and then the one after each turn. */
function overwriteOf(
  turns: readonly Turn[],
  values: readonly (Data | undefined)[],
): Omit<Overwrite, 'subject' | 'place'> | undefined {
  const writes = [...turns.keys()].filter((at) => !isSame(values[at], values[at + 1]));
  const late = turns[writes.at(-1) ?? -1];
  const writtenAt = writes.findLast((at) => turns[at]!.kind === 'acknowledged');
  if (late?.kind !== 'late' || writtenAt === undefined) return undefined;
  const causedAt = turns.findIndex(({ request }) => request === late.request);
  const replaced = values[writtenAt];
  const acknowledged = values[writtenAt + 1];
  const final = values.at(-1);
  if (causedAt >= writtenAt || isSame(acknowledged, final)) return undefined;
  const inPayload = leavesOf({ subject: '', owner: '', value: { payload: late.payload ?? {} } });
  const isFromCause =
    (writes.includes(causedAt) && values[causedAt] !== undefined && isSame(values[causedAt + 1], final)) ||
    inPayload.some(({ value }) => String(value) === String(final));
  const isStale = final !== undefined && isSame(replaced, final) && isFromCause;
  return { writer: turns[writtenAt]!, late, acknowledged, final, isStale };
}

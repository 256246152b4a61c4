import type { LooseEvent } from './event.ts';
import { isQuery } from './formats/operation-names.ts';
import type { Flag, UnreadFields } from './operation.ts';
import { aliases } from './plain-names.ts';
import type { ErrorMeaning } from './unclear-errors.ts';

/** A field with more distinct values, such as a latency or an id, does not hold an outcome. */
export const maxOutcomeValues = 8;

/**
 * Applies the option `errors` to the unread fields of a completion, and keeps the others that may hold an outcome. Its
 * keys name the operation too, as in `cas.swapped`, because Go writes false into the responses of all other operations.
 */
export class UnreadFieldFilter {
  /** The names in the option that matched. */
  readonly used = new Set<string>();
  private readonly meanings: ReadonlyMap<string, ErrorMeaning>;
  /** The first values of each field. One more than the limit is kept, so that the history shows the excess. */
  private readonly ofUpdates = new Map<string, Set<Flag>>();
  private readonly ofQueries = new Map<string, Set<Flag>>();

  constructor(errors: Readonly<Record<string, ErrorMeaning>> = {}) {
    this.meanings = new Map(Object.entries(errors));
  }

  /** Whether no value of this field matters any longer, except false. */
  ignores(field: string): boolean {
    return this.meanings.size === 0 && (this.ofUpdates.get(field)?.size ?? 0) > maxOutcomeValues;
  }

  apply(event: LooseEvent): LooseEvent {
    if (event.unreadFields === undefined) return event;
    const { unreadFields, ...plain } = event;
    const kept: [string, Flag][] = [];
    let meaning: ErrorMeaning = 'ok';
    for (const [field, value] of Object.entries(unreadFields)) {
      const stated = this.meaningOf(event.f, field, value);
      if (stated === undefined && this.keeps(event.f, field, value)) kept.push([field, value]);
      if (meaning === 'ok') meaning = stated ?? 'ok';
    }
    const rest = kept.length === 0 ? plain : { ...plain, unreadFields: Object.fromEntries(kept) as UnreadFields };
    if (meaning === 'ok') return rest;
    if (meaning === 'absent' && isQuery(event.f)) return { ...rest, type: 'ok', value: null };
    return { ...rest, type: meaning === 'info' ? 'info' : 'fail' };
  }

  /** A key without a value gives the meaning of false, and says that the other values mean nothing. */
  private meaningOf(f: string, field: string, value: Flag): ErrorMeaning | undefined {
    if (this.meanings.size === 0) return undefined;
    const names = [f, ...aliases.filter(([from]) => from === f).map(([, to]) => to)];
    const keyOf = (text: string) => names.map((name) => `${name}.${text}`).find((key) => this.meanings.has(key));
    const exact = keyOf(`${field}=${value}`);
    const key = exact ?? keyOf(field);
    if (key === undefined) return undefined;
    const meaning = this.meanings.get(key);
    if (exact === undefined && typeof value !== 'boolean' && meaning !== 'ok') return undefined;
    this.used.add(key);
    return exact !== undefined || value === false ? meaning : 'ok';
  }

  private keeps(f: string, field: string, value: Flag): boolean {
    const known = isQuery(f) ? this.ofQueries : this.ofUpdates;
    const values = known.get(field) ?? new Set();
    if (values.size > maxOutcomeValues || (this.ofUpdates.get(field)?.size ?? 0) > maxOutcomeValues)
      return value === false;
    known.set(field, values.add(value));
    return true;
  }
}

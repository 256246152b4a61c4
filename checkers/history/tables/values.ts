import { ABSENT } from '../absent.ts';
import type { Value } from '../operation.ts';
import { EMPTY, ListIndex } from './list-index.ts';
import { NumberIndex } from './number-index.ts';
import { OptionalColumn } from './optional-column.ts';
import { StringIndex } from './string-index.ts';

export { ABSENT } from '../absent.ts';

/**
 * An intern table for values. Structurally equal values have the same id.
 *
 * A history therefore stores ids, and checkers compare ids. Ids are dense and assigned in order of first occurrence.
 *
 * A number takes 12 to 24 bytes and no object. A list takes 20 to 28 bytes, plus 16 to 24 per item beyond the prefix
 * that it shares with other lists; it is stored as the ids of its items and rebuilt on each access. Strings are spread
 * over several maps, since a JavaScript `Map` is limited to 2^24 entries. Objects are looked up by their canonical
 * text.
 */
export class ValueTable {
  private count = 0;
  /** For each id, the number, or NaN (which no history can contain) for any other type of value. */
  private numbers = new Float64Array(16);
  private readonly numberIndex = new NumberIndex();
  /** For each non-numeric id, twice its index in `objects`, or twice its id in `lists` plus one. */
  private readonly places = new OptionalColumn();
  private readonly objects: Value[] = [];
  private readonly strings = new StringIndex();
  private readonly composites = new StringIndex();
  private readonly literals = new Map<null | boolean, number>();
  /** @internal All lists and their prefixes. Their items are ids in `parts`. */
  readonly lists = new ListIndex();
  private readonly listIds = new OptionalColumn();
  private listParts: ValueTable | undefined;

  /** Number of values. Ids range from 0 to size - 1. */
  get size(): number {
    return this.count;
  }

  /** @internal The table of list items. It is separate so that items do not use up value ids. */
  get parts(): ValueTable {
    this.listParts ??= new ValueTable();
    return this.listParts;
  }

  /** @internal Whether the table has a number or a boolean. */
  get hasScalars(): boolean {
    return (
      this.literals.has(true) || this.literals.has(false) || this.numbers.subarray(0, this.count).some(Number.isFinite)
    );
  }

  /** @internal All values that are strings. */
  texts(): string[] {
    return this.objects.filter((value) => typeof value === 'string');
  }

  /** The value with this id. */
  get(id: number): Value {
    if (!(id >= 0 && id < this.count)) throw new RangeError(`no value has the id ${id}; the table has ${this.count}`);
    const number = this.numbers[id]!;
    if (!Number.isNaN(number)) return number;
    const place = this.places.get(id);
    return (place & 1) === 0 ? this.objects[place >> 1]! : this.items(place >> 1);
  }

  /** @internal The id in `lists` of a list value. `ABSENT` for any other value. */
  list(id: number): number {
    if (!Number.isNaN(this.numbers[id]!)) return ABSENT;
    const place = this.places.get(id);
    return (place & 1) === 0 ? ABSENT : place >> 1;
  }

  /** @internal The id in `parts` of the first (0) or second (1) item of a pair. `ABSENT` for any other value. */
  part(id: number, at: 0 | 1): number {
    const { lists } = this;
    const list = this.list(id);
    const first = list === ABSENT || list === EMPTY ? EMPTY : lists.beginning(list);
    if (first === EMPTY || lists.beginning(first) !== EMPTY) return ABSENT;
    return lists.last(at === 0 ? first : list);
  }

  /** The id of a value, or `codes.ABSENT`. */
  find(value: Value): number {
    if (typeof value === 'number') return this.numberIndex.find(this.numbers, value);
    if (typeof value === 'string') return this.strings.get(value);
    if (value === null || typeof value === 'boolean') return this.literals.get(value) ?? ABSENT;
    return isList(value) ? this.findList(value) : this.composites.get(canonical(value));
  }

  /** @internal Returns the id of a value, adding it if it is new. */
  intern(value: Value): number {
    if (typeof value === 'number') return this.internNumber(value);
    if (typeof value === 'string') return this.internString(value);
    if (value === null || typeof value === 'boolean') return this.internLiteral(value);
    if (!isList(value)) return this.internComposite(value);
    let list = EMPTY;
    for (const item of value) list = this.lists.extend(list, this.parts.intern(item));
    return this.internList(list);
  }

  /** @internal */
  internNumber(value: number): number {
    const known = this.numberIndex.find(this.numbers, value);
    if (known !== ABSENT) return known;
    const id = this.nextId();
    this.numbers[id] = value === 0 ? 0 : value; // -0 and 0 are one value, as in JSON
    this.numberIndex.add(this.numbers, id);
    return id;
  }

  /** @internal Returns the value id of an entry of `lists`, adding it if it is new. */
  internList(list: number): number {
    const known = this.listIds.get(list);
    if (known !== ABSENT) return known;
    const id = this.addNonNumeric(2 * list + 1);
    this.listIds.set(list, id);
    return id;
  }

  private findList(value: readonly Value[]): number {
    let list = EMPTY;
    for (const item of value) {
      const part = this.parts.find(item);
      list = part === ABSENT ? ABSENT : this.lists.find(list, part);
      if (list === ABSENT) return ABSENT;
    }
    return this.listIds.get(list);
  }

  private items(list: number): Value[] {
    const items: Value[] = [];
    for (let rest = list; rest !== EMPTY; rest = this.lists.beginning(rest)) {
      items.push(this.parts.get(this.lists.last(rest)));
    }
    return items.reverse();
  }

  private internString(value: string): number {
    const known = this.strings.get(value);
    if (known !== ABSENT) return known;
    const id = this.addNonNumeric(2 * (this.objects.push(value) - 1));
    this.strings.set(value, id);
    return id;
  }

  private internLiteral(value: null | boolean): number {
    const known = this.literals.get(value);
    if (known !== undefined) return known;
    const id = this.addNonNumeric(2 * (this.objects.push(value) - 1));
    this.literals.set(value, id);
    return id;
  }

  private internComposite(value: Value): number {
    const text = canonical(value);
    const known = this.composites.get(text);
    if (known !== ABSENT) return known;
    const id = this.addNonNumeric(2 * (this.objects.push(value) - 1));
    this.composites.set(text, id);
    return id;
  }

  /** Allocates an id for a non-numeric value. */
  private addNonNumeric(place: number): number {
    const id = this.nextId();
    this.numbers[id] = Number.NaN;
    this.places.set(id, place);
    return id;
  }

  private nextId(): number {
    if (this.count === this.numbers.length) {
      const longer = new Float64Array(2 * this.count);
      longer.set(this.numbers);
      this.numbers = longer;
    }
    return this.count++;
  }
}

/**
 * Serializes a value as JSON with sorted object keys (by code unit) and no whitespace. Two values are structurally
 * equal if and only if their canonical texts are equal.
 */
export function canonical(value: Value): string {
  if (value === null || typeof value !== 'object') return JSON.stringify(value);
  if (isList(value)) return `[${value.map(canonical).join(',')}]`;
  const names = Object.keys(value).sort();
  return `{${names.map((name) => `${JSON.stringify(name)}:${canonical(value[name]!)}`).join(',')}}`;
}

/** `Array.isArray`, for readonly lists. */
export const isList = (value: Value | undefined): value is readonly Value[] => Array.isArray(value);

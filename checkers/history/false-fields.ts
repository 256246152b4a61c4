import type { LooseEvent } from './event.ts';
import { isQuery } from './formats/operation-names.ts';
import { aliases } from './plain-names.ts';
import type { ErrorMeaning } from './unclear-errors.ts';

/**
 * Applies the option `errors` to the fields of a completion that are not read and are false. Its keys name the operation
 * too, as in `cas.swapped`, because Go writes false into the responses of all other operations.
 */
export class FalseFieldMapping {
  /** The names in the option that matched. */
  readonly used = new Set<string>();
  private readonly meanings: ReadonlyMap<string, ErrorMeaning>;

  constructor(errors: Readonly<Record<string, ErrorMeaning>> = {}) {
    this.meanings = new Map(Object.entries(errors));
  }

  apply(event: LooseEvent): LooseEvent {
    if (event.falseFields === undefined || this.meanings.size === 0) return event;
    const { falseFields, ...plain } = event;
    const names = [event.f, ...aliases.filter(([from]) => from === event.f).map(([, to]) => to)];
    const keyOf = (field: string): string | undefined =>
      names.map((name) => `${name}.${field}`).find((key) => this.meanings.has(key));
    const mapped = falseFields.flatMap((field) => keyOf(field) ?? []);
    for (const key of mapped) this.used.add(key);
    const others = falseFields.filter((field) => keyOf(field) === undefined);
    const rest = others.length === 0 ? plain : { ...plain, falseFields: others };
    const meaning = mapped.map((key) => this.meanings.get(key)).find((one) => one !== 'ok');
    if (meaning === undefined) return rest;
    if (meaning === 'absent' && isQuery(event.f)) return { ...rest, type: 'ok', value: null };
    return { ...rest, type: meaning === 'info' ? 'info' : 'fail' };
  }
}

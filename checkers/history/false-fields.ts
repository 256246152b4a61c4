import type { LooseEvent } from './event.ts';
import { isQuery } from './formats/operation-names.ts';
import type { ErrorMeaning } from './unclear-errors.ts';

/** Applies the option `errors` to the fields of a completion that are not read and are false. */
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
    const mapped = falseFields.filter((field) => this.meanings.has(field));
    for (const field of mapped) this.used.add(field);
    const others = falseFields.filter((field) => !mapped.includes(field));
    const rest = others.length === 0 ? plain : { ...plain, falseFields: others };
    const meaning = mapped.map((field) => this.meanings.get(field)).find((one) => one !== 'ok');
    if (meaning === undefined) return rest;
    if (meaning === 'absent' && isQuery(event.f)) return { ...rest, type: 'ok', value: null };
    return { ...rest, type: meaning === 'info' ? 'info' : 'fail' };
  }
}

import { CannotCheck } from '../../framework/budget.ts';
import type { Notes } from '../../framework/notes.ts';
import type { History } from '../../history/history.ts';
import { misspelledName } from '../../history/misspelling.ts';
import type { Value } from '../../history/operation.ts';
import { isRecord, placeOf } from './operation-fields.ts';

/** Shorter names are too often one edit away from an unrelated word, as `paid` is from `pid`. */
const minLengthForTypos = 5;

/** The fields of a value that are not in `known`. */
export const unknownFields = (value: Value | undefined, known: readonly string[]): readonly string[] =>
  isRecord(value) ? Object.keys(value).filter((name) => !known.includes(name)) : [];

/**
 * Notes the fields of a value that the checker does not read.
 * @throws CannotCheck if one resembles a known field that is absent, whose default would then decide the verdict
 */
export function checkFieldNames(
  history: History,
  op: number,
  value: Value | undefined,
  known: readonly string[],
  notes: Notes,
): void {
  if (!isRecord(value)) return;
  for (const name in value) {
    if (known.includes(name)) continue;
    const meant = known.find((other) => !Object.hasOwn(value, other) && resembles(name, other));
    if (meant !== undefined)
      throw new CannotCheck(`${placeOf(history, op)}: expected the field "${meant}", found ${JSON.stringify(name)}`);
    const f = history.names.get(history.f[op]!);
    // One kind for all names, because a value may have any number of them.
    notes.add(`unknown field of ${f} beside ${known[0]}`, () => [
      `${f} has the unknown field ${JSON.stringify(name)}, which was ignored`,
      op,
    ]);
  }
}

/** Whether two names differ only in case and separators, and by at most one edit or transposition. */
function resembles(given: string, known: string): boolean {
  const a = given.toLowerCase().replace(/[-_ ]/g, '');
  const b = known.toLowerCase();
  return a === b || (b.length >= minLengthForTypos && a[0] === b[0] && misspelledName(a, [b]) !== undefined);
}

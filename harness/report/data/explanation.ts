import { type Fields, isRecord, listIn, recordOf, recordsIn, stringify } from './fields.ts';
import { none, type Operations, rowOfNumber } from './operations.ts';

/**
 * Why one key of a history is not linearizable, parsed from the details of the checker's finding. Another version may
 * have written the verdict, so any field may be missing. Details of an unknown shape yield no explanation, and the page
 * shows them raw.
 */
export interface Explanation {
  readonly key: string | undefined;
  readonly why: string;
  /** The model's reasons for rejecting the operation in each order that reaches it; empty if not recorded. */
  readonly refusals: readonly string[];
  /** The full explanation in prose; empty if not recorded. */
  readonly paragraph: string;
  /** The rows of the minimal counterexample and its sources, ascending; undefined if the checker did not compute one. */
  readonly core: readonly number[] | undefined;
  /** The row of the operation at whose completion the history stops being linearizable, or `none`. */
  readonly blocked: number;
  /** The rows, ascending, of failed operations that would explain the history if they had taken effect. */
  readonly misreported: readonly number[];
  /** The rows, ascending, of the operations pending at that moment and the earlier ones that determined the state. */
  readonly involved: readonly number[];
}

export function explanationsOf(details: unknown, operations: Operations): Explanation[] {
  return recordsIn(recordOf(details).keysExplained)
    .filter((part) => isRecord(part.explanation))
    .map((part) => explanationOf(part.key, recordOf(part.explanation), operations));
}

/** The number of keys that did not pass. Only the first few have explanations. */
export function keysNotPassed(details: unknown): number {
  const { keysNotPassed: count } = recordOf(details);
  return typeof count === 'number' ? count : 0;
}

/** One paragraph for each key that the checker explained in full. */
export const paragraphsOf = (details: unknown): string[] =>
  recordsIn(recordOf(details).keysExplained)
    .map((part) => recordOf(part.explanation).paragraph)
    .filter((paragraph) => typeof paragraph === 'string');

function explanationOf(key: unknown, fields: Fields, operations: Operations): Explanation {
  const row = (number: unknown): number => (typeof number === 'number' ? rowOfNumber(operations, number) : none);
  const blocked = row(fields.operation);
  const involved = [...listIn(fields.involved), ...listIn(fields.pending)].map(row).filter((found) => found !== none);
  return {
    key: key === undefined || key === null ? undefined : stringify(key),
    why: typeof fields.why === 'string' ? fields.why : '',
    refusals: refusalsOf(fields),
    paragraph: typeof fields.paragraph === 'string' ? fields.paragraph : '',
    core: isRecord(fields.shrunk) ? rowsOf([...listIn(fields.shrunk.core), ...listIn(fields.sources)], row) : undefined,
    blocked,
    misreported: rowsOf(fields.misreported, row),
    involved: [...new Set(blocked === none ? involved : [...involved, blocked])].sort((a, b) => a - b),
  };
}

const refusalsOf = ({ operation, attempts }: Fields): string[] => [
  ...new Set(
    recordsIn(attempts)
      .filter((attempt) => attempt.operation === operation)
      .map(({ refusal }) => refusal)
      .filter((refusal) => typeof refusal === 'string'),
  ),
];

const rowsOf = (list: unknown, row: (number: unknown) => number): number[] =>
  listIn(list)
    .map(row)
    .filter((found) => found !== none)
    .sort((a, b) => a - b);

import { distance } from 'fastest-levenshtein';

/**
 * The known name that `name` probably misspells: it differs in case, or by one added, missing, replaced or transposed
 * letter. Names of one or two letters resemble too much to be suggested.
 */
export function misspelledName(name: string, known: Iterable<string>): string | undefined {
  const lower = name.trim().toLowerCase();
  return Array.from(known).find((other) => other === lower || (other.length > 2 && typoDistance(lower, other) === 1));
}

/** The edit distance, except that a single transposition of neighbouring letters is one edit rather than two. */
export function typoDistance(given: string, meant: string): number {
  const edits = distance(given, meant);
  const transposed = (at: number): string => given.slice(0, at) + given[at + 1] + given[at] + given.slice(at + 2);
  return edits === 2 && given.split('').some((_, at) => transposed(at) === meant) ? 1 : edits;
}

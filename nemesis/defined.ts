/**
 * Returns a value that an invariant guarantees. Unlike a non-null assertion, it names that invariant to the reader, and
 * in the error if it is broken. The harness has its own copy, which this tree cannot import.
 */
export function defined<T>(value: T | undefined | null, invariant: string): T {
  if (value === undefined || value === null) throw new Error(`internal error: broken invariant: ${invariant}`);
  return value;
}

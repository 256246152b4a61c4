import { afterAll, beforeAll } from 'vitest';

/**
 * Starts work that mostly waits, such as a run that ends at a timeout, before the tests of the current suite. They run
 * meanwhile. Returns a function that resolves to the result.
 */
export function inBackground<T>(work: () => Promise<T>): () => Promise<T> {
  let result: Promise<T>;
  let settled: Promise<unknown>;
  beforeAll(() => {
    result = work();
    settled = Promise.allSettled([result]);
  });
  afterAll(() => settled);
  return () => result;
}

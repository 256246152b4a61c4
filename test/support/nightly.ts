/** Marks the tests that the selections `ci` and `changed` leave out. Every other way to run a file includes them. */
import { type TestOptions, TestRunner, test } from 'vitest';

const tags = ['nightly'];

/** The options of such a test or suite. */
export const nightly = { tags };

export const nightlyIf = (isNightly: boolean): { tags?: string[] } => (isNightly ? nightly : {});

/** Chooses the size of a sweep. */
export const nightlyOr = (atNight: number, inCi: number): number => (TestRunner.matchesTags(tags) ? atNight : inCi);

type Body = () => void;

/** Replaces `test` in `test.each` and `test.for`. A row is nightly if it is one of the values, or contains one. */
export function nightlyFor(...values: readonly string[]): Pick<typeof test, 'each' | 'for'> {
  const cellsOf = (row: unknown): unknown[] => (typeof row === 'object' && row !== null ? Object.values(row) : [row]);
  const table =
    (method: 'each' | 'for') =>
    (rows: readonly unknown[]) =>
    (name: string, ...rest: [Body] | [TestOptions, Body]): void => {
      const unused = values.filter((value) => !rows.flatMap(cellsOf).includes(value));
      if (unused.length > 0) throw new Error(`no row of '${name}' has ${unused.join(', ')}`);
      const [options, body] = rest.length === 1 ? [{}, ...rest] : rest;
      for (const row of rows) {
        const own = { ...options, ...nightlyIf(values.some((value) => cellsOf(row).includes(value))) };
        if (method === 'each') test.each([row])(name, own, body);
        else test.for([row])(name, own, body);
      }
    };
  return { each: table('each'), for: table('for') } as unknown as typeof test;
}

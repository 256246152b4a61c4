/**
 * An error such as `ErrNoKey` may be a response, or may leave the outcome unknown. The history has the second reading, so
 * its violations hold for both. A pass must also hold for the first.
 */

import type { History } from './history.ts';
import type { Value } from './operation.ts';
import type { Problem } from './problem.ts';

export const errorMeanings = ['absent', 'ok', 'fail', 'info'] as const;

export type ErrorMeaning = (typeof errorMeanings)[number];

/** For untyped callers. @throws RangeError */
export function checkMappings(errors: Readonly<Record<string, ErrorMeaning>> = {}): void {
  for (const [text, meaning] of Object.entries(errors))
    if (!errorMeanings.includes(meaning))
      throw new RangeError(`errors: expected one of ${errorMeanings.join(', ')} for "${text}", found "${meaning}"`);
}

export const unusedMappings = (errors: object | undefined, used: ReadonlySet<string>): Problem[] =>
  Object.keys(errors ?? {})
    .filter((text) => !used.has(text))
    .map((text) => ({
      line: 1,
      what: `no error with ${JSON.stringify(text)} was mapped`,
      right:
        "expected an operation and its unread field, as in cas.swapped for false or write.status=412, or, in Porcupine's files, a part of an error's text",
    }));

export interface UnclearErrors {
  /** The line at which each error first occurs. */
  readonly lines: ReadonlyMap<string, number>;
  /** The history in which updates with these errors had no effect, and queries returned `absent`. */
  asResponses(absent: Value): History;
}

/** Not a member of `History`, because histories are copied and sent to other threads. */
export const unclearErrors = new WeakMap<History, UnclearErrors>();

const maxListed = 5;

export function dependsOnErrors({ lines }: UnclearErrors, why: string): string {
  const listed = [...lines].slice(0, maxListed).map(([error, line]) => `${error} (line ${line})`);
  const more = lines.size > maxListed ? ` and ${lines.size - maxListed} more` : '';
  const [first = ''] = lines.keys();
  const flag = /^\w+$/.test(first) ? `${first}=MEANING` : `'${first.replaceAll("'", "'\\''")}=MEANING'`;
  return (
    `the verdict depends on the meaning of ${lines.size === 1 ? 'the error' : 'the errors'} ${listed.join(', ')}${more}. ` +
    `Map each with --map-error ${flag} (in a program, the read option errors): absent if the key is missing, ` +
    `fail if the operation had no effect, info if its outcome is unknown, or ok. With absent: ${why}`
  );
}

import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { isWithin, outermost } from '../../../support/paths.ts';

/**
 * Creates an empty directory that a run uses in place of `original`, such as the home. It has links only to those of
 * `kept` that lie below the original. `targetOf` returns where the run finds such a path.
 */
export function createInPlaceOf(
  original: string,
  directory: string,
  kept: readonly string[],
  targetOf = (path: string): string => path,
): void {
  mkdirSync(directory);
  for (const path of outermost(kept.filter((one) => one !== original && isWithin(one, original)))) {
    const link = join(directory, relative(original, path));
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(targetOf(path), link);
  }
}

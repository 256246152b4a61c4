/** How often a finding has recurred, and the recipe of a stored run that one has produced. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import type { RunRequest } from '../config/request.ts';
import { withKnownSecrets, withoutSecretOptions } from '../config/secret-options.ts';
import { UsageError } from '../support/errors.ts';
import { writeFileAtomic } from './atomic-file.ts';
import { migrating, NewerFormatError } from './migrate.ts';
import { files } from './names.ts';
import { symptomsSchema } from './reproduction.ts';
import { requestSchema } from './schedule/schedule.ts';

const recurrenceSchema = z.strictObject({
  failed: z.int().nonnegative(),
  /** The runs that finished. */
  replays: z.int().nonnegative(),
  /** Of all runs, with the starts of their clusters. */
  seconds: z.number().nonnegative(),
  /** For a recipe: how often each step, fault and kind of operation took effect. */
  hits: z.record(z.string(), z.number().nonnegative()),
});

export type Recurrence = z.infer<typeof recurrenceSchema>;

/** Part of the format of kept findings. */
export const measuredRecipeSchema = z.strictObject({
  rate: recurrenceSchema.refine(
    ({ failed, replays, seconds }) => failed > 0 && failed <= replays && seconds > 0,
    'expected at least one failure, no more failures than replays, and their time',
  ),
  request: requestSchema as z.ZodType<RunRequest>,
  keepsSeed: z.literal(true).exactOptional(),
});

const schema = measuredRecipeSchema.extend({
  version: z.literal(2),
  /** The kind of violation that was sought. */
  kind: z.string(),
  seen: symptomsSchema,
});

export type StoredRecipe = z.infer<typeof schema>;

export const writeRecipe = (directory: string, recipe: StoredRecipe): Promise<void> =>
  writeFileAtomic(
    join(directory, files.recipe),
    `${JSON.stringify({ ...recipe, request: withoutSecretOptions(recipe.request) }, undefined, 2)}\n`,
  );

/** Undefined if the run is not the result of a recipe. @throws UsageError if the file is damaged */
export async function readRecipe(directory: string): Promise<StoredRecipe | undefined> {
  const path = join(directory, files.recipe);
  try {
    const recipe = migrating('recipe', schema, path).parse(JSON.parse(await readFile(path, 'utf8')));
    return { ...recipe, request: withKnownSecrets(recipe.request) };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    if (error instanceof NewerFormatError) throw error;
    throw new UsageError(`${path} cannot be read: delete it, and shrink the run again`, { cause: error });
  }
}

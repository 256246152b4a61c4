/** How often the replays of a stored run show its violation. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { UsageError } from '../support/errors.ts';
import { writeFileAtomic } from './atomic-file.ts';
import { migrating, NewerFormatError } from './migrate.ts';
import { files } from './names.ts';

/** The replays of a shrunk run in which one kind of fault was changed. */
const need = z.object({
  fault: z.string(),
  change: z.enum(['removed', 'plain kill', 'on a follower']),
  failed: z.int(),
  replays: z.int(),
  result: z.enum(['needed', 'not needed', 'unknown']),
});

export const symptomsSchema = z.array(z.object({ kind: z.string(), messages: z.array(z.string()).exactOptional() }));

/** What shrinking has shown about the cause. */
const cause = z.object({
  needs: z.array(need),
  /** The kinds of fault of the original run that the shrunk one lacks. */
  absent: z.array(z.string()),
  /** The needed faults that a search chose, and that many systems do not claim to survive. */
  excludable: z.array(z.string()),
  /** The kind of violation of the original run, and how many fresh replays failed only with each other kind. */
  kind: z.string(),
  otherKinds: z.record(z.string(), z.int()),
  /** Every failure that the fresh replays showed. See `Diagnosis`. */
  seen: symptomsSchema.exactOptional(),
});

const schema = z
  .object({
    version: z.literal(2),
    failed: z.int().nonnegative(),
    replays: z.int().positive(),
    /** The time of those replays, if it was measured. */
    seconds: z.number().nonnegative().exactOptional(),
    environment: z.string(),
    /** A digest of the system file and the config, in which a fix may be made. */
    definitions: z.string(),
    cause: cause.exactOptional(),
  })
  .refine(({ failed, replays }) => failed <= replays);

export type Need = z.infer<typeof need>;
export type Cause = z.infer<typeof cause>;
export type Reproduction = z.infer<typeof schema>;

export const writeReproduction = (directory: string, reproduction: Reproduction): Promise<void> =>
  writeFileAtomic(join(directory, files.reproduction), `${JSON.stringify(reproduction, undefined, 2)}\n`);

/** Undefined if no rate was measured. @throws UsageError if the file is damaged */
export async function readReproduction(directory: string): Promise<Reproduction | undefined> {
  const path = join(directory, files.reproduction);
  try {
    return migrating('reproduction', schema, path).parse(JSON.parse(await readFile(path, 'utf8')));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    if (error instanceof NewerFormatError) throw error;
    throw new UsageError(`${path} cannot be read: delete it, and measure the rate again`, { cause: error });
  }
}

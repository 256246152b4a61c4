/** How often the replays of a stored run show its violation. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { UsageError } from '../support/errors.ts';
import { writeFileAtomic } from './atomic-file.ts';
import { files } from './names.ts';

const schema = z
  .object({
    version: z.literal(1),
    failed: z.int().nonnegative(),
    replays: z.int().positive(),
    environment: z.string(),
    /** A digest of the system file and the config, in which a fix may be made. */
    definitions: z.string(),
  })
  .refine(({ failed, replays }) => failed <= replays);

export type Reproduction = z.infer<typeof schema>;

export const writeReproduction = (directory: string, reproduction: Reproduction): Promise<void> =>
  writeFileAtomic(join(directory, files.reproduction), `${JSON.stringify(reproduction, undefined, 2)}\n`);

/** Undefined if no rate was measured. @throws UsageError if the file is damaged */
export async function readReproduction(directory: string): Promise<Reproduction | undefined> {
  const path = join(directory, files.reproduction);
  try {
    return schema.parse(JSON.parse(await readFile(path, 'utf8')));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw new UsageError(`${path} cannot be read: delete it, and measure the rate again`, { cause: error });
  }
}

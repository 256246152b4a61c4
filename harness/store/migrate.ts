/**
 * Converts the stored files of earlier releases to the current formats, in memory, when they are read. Only this file
 * and `migrations/` know an old format.
 */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import type { History } from '../../checkers/history/history.ts';
import { UsageError } from '../support/errors.ts';
import { campaignFrom1, checkpointFrom1, seedsFrom1, soakFrom1 } from './migrations/campaigns.ts';
import { isObject, type Stored } from './migrations/convert.ts';
import { racesFrom1 } from './migrations/races.ts';
import { keptFrom2, recipeFrom1, reproductionFrom1, scheduleFrom1 } from './migrations/replays.ts';
import { historyFrom1, observationsFrom1, runFrom1 } from './migrations/runs.ts';
import { verdictFrom1 } from './migrations/verdicts.ts';
import { files } from './names.ts';

type Step = (stored: Stored, path: string) => unknown;

/** The first step of a format converts version 1 to 2, and so on. Its current version is one more than its steps. */
const steps = {
  run: [runFrom1],
  verdict: [verdictFrom1],
  observations: [observationsFrom1],
  schedule: [scheduleFrom1],
  violation: [],
  requests: [],
  reproduction: [reproductionFrom1],
  recipe: [recipeFrom1],
  // Version 2 only added a field.
  kept: [(stored) => stored, keptFrom2],
  races: [racesFrom1],
  campaign: [(stored, path) => campaignFrom1(stored, (id) => verdictOfRun(join(dirname(path), '../..', id)))],
  seeds: [seedsFrom1],
  soak: [soakFrom1],
  checkpoint: [checkpointFrom1],
} as const satisfies Record<string, readonly Step[]>;

export type Format = keyof typeof steps;

export class NewerFormatError extends UsageError {}

/** For a listing, which leaves out what it cannot read. */
export function skipNewer(error: unknown): undefined {
  if (!(error instanceof NewerFormatError)) throw error;
  return undefined;
}

/**
 * Converts the content of the file at `path`. Whatever is damaged stays as it is, for the schema of the format to report.
 *
 * @throws NewerFormatError
 */
export function migrate(format: Format, content: unknown, path: string): unknown {
  if (!isObject(content) || typeof content.version !== 'number') return content;
  const { version } = content;
  const known: readonly Step[] = steps[format];
  if (version > known.length + 1)
    throw new NewerFormatError(
      `${path} is from a later release: its format has version ${version}, and this faultline reads up to ${known.length + 1}; upgrade faultline`,
    );
  const converted = known[version - 1]?.(content, path);
  return isObject(converted) ? migrate(format, { ...converted, version: version + 1 }, path) : content;
}

/** `schema`, for every version of the file at `path`. Even its `safeParse` throws a `NewerFormatError`. */
export const migrating = <Content>(format: Format, schema: z.ZodType<Content>, path: string): z.ZodType<Content> =>
  z.preprocess((content) => migrate(format, content, path), schema);

/** A history has no version of its own. It has that of the `run.json` in its directory. */
export function migrateHistory(history: History, directory: string): History {
  const run = jsonAt(join(directory, files.run));
  return isObject(run) && run.version === 1 ? historyFrom1(history) : history;
}

function verdictOfRun(directory: string): unknown {
  const path = join(directory, files.verdict);
  return migrate('verdict', jsonAt(path), path);
}

/** Undefined if the file is missing or damaged, which its own reader reports. */
function jsonAt(path: string): unknown {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}

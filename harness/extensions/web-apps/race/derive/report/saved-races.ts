/** The findings of a recording as ordinary entries under `races`. */

import { join } from 'node:path';
import { stringify } from 'yaml';
import type { System } from '../../../../../../system-under-test/contract/system.ts';
import { writeFileAtomic } from '../../../../../store/atomic-file.ts';
import { files } from '../../../../../store/names.ts';
import type { RaceVerdict } from '../../../../../store/race-record.ts';
import { UsageError } from '../../../../../support/errors.ts';
import { oneLine } from '../../../../../support/terminal.ts';
import type { Race } from '../../../system/race.ts';
import { racingOf } from '../../../system/race.ts';
import { recordedSecretsOf, replayNeeds } from '../../recorded-secrets.ts';

const secretsIn = (results: readonly RaceVerdict[]): string[] => [...recordedSecretsOf(results).keys()];

/** Resolves to the path of the file, if there is a finding to save. */
export async function saveRaces(directory: string, results: readonly RaceVerdict[]): Promise<string | undefined> {
  const found = results.filter(({ entry, findings }) => entry !== undefined && findings.length > 0);
  if (found.length === 0) return undefined;
  const secrets = secretsIn(found);
  const races = Object.fromEntries(found.map(({ race, entry }) => [race, entry]));
  const lines = [
    "# Copy these entries into the system's file, to keep them as regression tests.",
    ...(secrets.length === 0
      ? []
      : ['# Each secret is an environment variable for a credential that the recorded client sent.']),
    ...replayNeeds(found.filter(({ secretsFile }) => secretsFile !== undefined)).map(
      (step) => `# First ${oneLine(step)}`,
    ),
    stringify(
      { ...(secrets.length > 0 && { secrets }), races },
      { lineWidth: 0, singleQuote: true, aliasDuplicateObjects: false },
    ),
  ];
  const path = join(directory, files.savedRaces);
  await writeFileAtomic(path, lines.join('\n'));
  return path;
}

/** For a replay. @throws UsageError */
export function storedRaces(system: System, results: readonly RaceVerdict[]): Race[] {
  const client = racingOf(system)?.createClient();
  if (client === undefined) return [];
  const secrets = secretsIn(results);
  const missing = secrets.filter((name) => !process.env[name]);
  const saved = results.find(({ secretsFile }) => secretsFile !== undefined);
  if (missing.length > 0 && saved !== undefined)
    throw new UsageError(`recorded credentials are not in the store; first ${replayNeeds(results).join(', and ')}`);
  if (missing.length > 0)
    throw new UsageError(
      `recorded credentials are not stored; set ${missing.join(', ')} in the environment (${files.savedRaces} shows their requests)`,
    );
  for (const name of secrets) client.addSecret(name, process.env[name]!);
  return results.map(({ race, entry }) => {
    try {
      return client.race(race, entry);
    } catch (cause) {
      throw new UsageError(`stored race '${race}': ${(cause as Error).message}`, { cause });
    }
  });
}

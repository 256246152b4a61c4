/** The tests generate the sessions and hashes that saved rows need, so nobody could type them in again. */
import { randomUUID } from 'node:crypto';
import { appendFileSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { RaceVerdict } from '../../../../../store/race-record.ts';
import { shellCommand } from '../../../../../support/format.ts';
import { userCache } from '../../../../../support/installation.ts';
import type { RaceClient } from '../../../system/race.ts';
import { recordedSecretsOf } from '../../recorded-secrets.ts';

/** It is outside the store, which gets served and uploaded. */
export class SecretsFile {
  readonly #path = join(userCache(), 'race-secrets', `${randomUUID()}.sh`);

  /** Returns the result with the file's path, if it needs any secret. */
  add(result: RaceVerdict, secrets: RaceClient['secrets']): RaceVerdict {
    const names = [...recordedSecretsOf([result]).keys()];
    if (names.length === 0 || Object(result.entry).rows === undefined) return result;
    const lines = names.map((name) => `export ${name}=${shellCommand([secrets[name]!])}\n`);
    try {
      mkdirSync(dirname(this.#path), { recursive: true, mode: 0o700 });
      appendFileSync(this.#path, lines.join(''), { mode: 0o600 });
      return { ...result, secretsFile: this.#path };
    } catch {
      return result; // the variables are then listed instead
    }
  }
}

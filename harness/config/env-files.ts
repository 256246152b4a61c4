import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { attempt, isFile } from '../support/paths.ts';
import { readSettingsFile } from '../support/text-file.ts';

/**
 * Finds the entries, whose quoted values may span lines. `parseEnv` reads only the values, because in a whole file it
 * loses the name after a stray line (Node 20) or after a blank value (Node 24).
 */
export const envAssignment =
  /^[^\S\n]*(?:(?:export|set)[^\S\n]+)?([A-Za-z_][\w.-]*)[^\S\n]*(?:=|: )[^\S\n]*("(?:\\.|[^"\\])*"|'[^']*'|`[^`]*`|.*).*/gm;

/** Node ends a value at any `#` or escaped quote. Shells and Compose read on. */
const readingsOf = (text: string): string[] => [
  parseEnv(`V=${text}\n`).V ?? '',
  /^["'`]/.test(text) ? text.slice(1, -1).replaceAll(/\\(["\\$])/g, '$1') : text.replace(/\s#.*/, ''),
];

/** The variables of `.env` and its relatives. A secret manager may provide a pipe, which only the application may read. */
export const variablesOfEnvFiles = (folder: string): [name: string, value: string][] =>
  (attempt(() => readdirSync(folder)) ?? [])
    .filter((file) => /^\.env(rc$|[._-])|\.env$/.test(file) && isFile(join(folder, file)))
    .flatMap((file) => [...(attempt(() => readSettingsFile(join(folder, file))) ?? '').matchAll(envAssignment)])
    .flatMap(([, name = '', text = '']) => readingsOf(text).map((value): [string, string] => [name, value]));

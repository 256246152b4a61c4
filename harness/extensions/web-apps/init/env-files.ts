import { parseEnv } from 'node:util';
import { envAssignment } from '../../../config/env-files.ts';
import type { Variable } from './findings.ts';
import { type Project, placeIn } from './project.ts';

export const isExample = (file: string): boolean => /env.*\.(example|sample|template|dist)$|^example\.env$/.test(file);

const schemeOf = (value: string | undefined): string | undefined =>
  /^["'`]?(?:\$\{\w+:?-)?((?:jdbc:)?[a-z][a-z\d+]*(?=:\/\/)|file(?=:))/i.exec(value ?? '')?.[1]?.toLowerCase();

export const variableOf = (name: string, value: string | undefined, from: string): Variable => ({
  name,
  from,
  scheme: schemeOf(value),
  isSwitch: value ? /^["']?(true|false|yes|no|on|off|0|1)["']?\s*(#.*)?$/i.test(value) : undefined,
});

/** The variables of `.env` and its relatives, those of example files first. */
export function envFileVariables(project: Project): Variable[] {
  const files = project.find(/^(\.env(\.[^/]+|rc)?|env\.(example|sample)|[^/]+\.env|prisma\/\.env)$/);
  return [...files.filter(isExample), ...files.filter((file) => !isExample(file))].flatMap((from) => {
    const { warnings } = project.notes;
    const text = project.attempt(() => project.text(from)) ?? '';
    const rest = text.replace(envAssignment, (found) => found.replaceAll(/./g, ''));
    const stray = from === '.envrc' ? -1 : rest.search(/^[^\S\n]*[^#\s]/m);
    if (stray !== -1) warnings.push(`${placeIn(from, rest, stray)}: expected NAME=VALUE; such lines were ignored`);
    return Array.from(text.matchAll(envAssignment), ([, name, value]) =>
      variableOf(name!, parseEnv(`V=${value}\n`).V, from),
    );
  });
}

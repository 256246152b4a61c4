/** The secrets that this process knows: those of its environment, of `.env` files, and of the runs that it has planned. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { masked, type Scope, type Secret, SecretValues } from '../../system-under-test/define/secret-values.ts';
import { variablesOfEnvFiles } from './env-files.ts';
import { secretsOfPrivate } from './secret-sources.ts';

/** POSIX, Node.js, npm and the CI services define these variables, and their values are public. */
export const standardVariable = new RegExp(
  `^(?:${[
    'PATH|HOME|(?:OLD)?PWD|TMPDIR|SHELL|USER|LOGNAME|HOSTNAME|TZ|LANG|LANGUAGE|LC_[A-Z]+|(?:COLOR)?TERM|LS_COLORS',
    'NODE_(?:ENV|VERSION)|npm_(?:command|config_user_agent|lifecycle_(?:event|script)|package_(?:name|version))',
    'GITHUB_(?:SHA|(?:BASE_|HEAD_)?REF(?:_NAME)?|REPOSITORY|WORKFLOW|JOB)|CI_(?:COMMIT_(?:SHA|REF_NAME)|JOB_NAME)',
    'FAULTLINE_(?:CODE_VERSION|NODE)',
  ].join('|')})$`,
);

/** Not by name, because several files may set one variable. */
const ofFiles = new Map<string, readonly Secret[]>();
const publicValues = new Set<string>();
let known: { readonly environment: string; readonly list: readonly Secret[]; readonly set: SecretValues } | undefined;

/** The file system is the source of a path that exists, and stack traces need it. */
const secretsOf = (name: string, value: string, folder = ''): Secret[] =>
  standardVariable.test(name) || existsSync(resolve(folder, value)) ? [] : secretsOfPrivate(name, value);

/** A node may load these files by itself, so they count as its environment. */
export function learnEnvFiles(folder: string): void {
  for (const [name, value] of variablesOfEnvFiles(folder).filter((variable) => !ofFiles.has(variable.join('=')))) {
    ofFiles.set(`${name}=${value}`, secretsOf(name, value, folder));
    known = undefined;
  }
}

export function environmentSecrets(): NonNullable<typeof known> {
  const environment = JSON.stringify(process.env);
  if (known?.environment === environment) return known;
  // Options, URLs and shell commands may have a secret. The other arguments are names, numbers and paths.
  const shown = [process.cwd(), ...process.argv.filter((word) => !/[=\s]|:\/\//.test(word))].join('\n');
  const inherited = Object.entries(process.env).map(([name, value = '']) => secretsOf(name, value));
  const list = [...inherited, ...ofFiles.values()]
    .flat()
    .filter(([value]) => !publicValues.has(value) && !shown.includes(value));
  known = { environment, list, set: new SecretValues().addAll(list) };
  return known;
}

/** A variable that repeats a name or a path of the run is no secret, and the records need those intact. */
export function markPublic(names: readonly string[]): void {
  const shown = names.join('\n');
  for (const [value] of environmentSecrets().list.filter(([secret]) => shown.includes(secret))) {
    publicValues.add(value);
    known = undefined;
  }
}

const ofRuns = new SecretValues();
/** A process may execute any number of runs, each with new passwords. */
const maxSpellings = 5000;

export function hideOnTerminal(secrets: readonly Secret[]): void {
  if (ofRuns.size < maxSpellings) ofRuns.addAll(secrets);
}

export const redactKnown = (text: string, kind: Scope): string =>
  masked(text, [...environmentSecrets().set.spansIn(text, kind), ...ofRuns.spansIn(text, kind)]);

/** Loads a hook into every Node.js, Python and Ruby process of a command, through environment variables. */
import { readdirSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import type { ProgramCommand } from '../../../../system-under-test/contract/nodes.ts';
import { root } from '../../../support/installation.ts';
import { attempt, isFile } from '../../../support/paths.ts';
import { readTextFile } from '../../../support/text-file.ts';

/** Relative to faultline's root. They are not bundled, so `files` in package.json must list them. */
export interface Hooks {
  /** CommonJS that every version of Node.js can parse. */
  readonly node: string;
  readonly python: string;
  /** Its directory joins the load path, so it needs a name that no library has. */
  readonly ruby?: string;
}

/** The variables to add to those of the command. A language is left out if its hook would change how the command runs. */
export function preloadVariables(hooks: Hooks, command: ProgramCommand): Record<string, string> {
  const { words, directory = '.', environment } = command;
  const { NODE_OPTIONS, PYTHONPATH, FAULTLINE_PYTHON_HOOKS, RUBYLIB, RUBYOPT } = { ...process.env, ...environment };
  const settings = settingsIn(directory);
  // An env file does not override a variable that is already set.
  const isInEnvFile = (name: string): boolean => new RegExp(`^\\s*(export )?${name}\\s*=`, 'm').test(settings);
  // Node's permission model may forbid reading the hook.
  const isRestricted = /--(experimental-)?permission\b/.test([...words, NODE_OPTIONS, settings].join(' '));
  const variables: Record<string, string> = {};
  if (!isRestricted && (NODE_OPTIONS !== undefined || !isInEnvFile('NODE_OPTIONS')))
    variables.NODE_OPTIONS = joined([`--require ${quoted(join(root, hooks.node))}`, NODE_OPTIONS], ' ');
  if (PYTHONPATH !== undefined || !isInEnvFile('PYTHONPATH')) {
    variables.PYTHONPATH = joined([join(root, 'harness/environments/processes/preload/python'), PYTHONPATH], delimiter);
    variables.FAULTLINE_PYTHON_HOOKS = joined([FAULTLINE_PYTHON_HOOKS, join(root, hooks.python)], delimiter);
  }
  if (hooks.ruby !== undefined) {
    // RUBYOPT has no quotes for a path with spaces.
    variables.RUBYLIB = joined([RUBYLIB, join(root, dirname(hooks.ruby))], delimiter);
    variables.RUBYOPT = joined([RUBYOPT, `-r${basename(hooks.ruby)}`], ' ');
  }
  return variables;
}

const joined = (parts: readonly (string | undefined)[], separator: string): string =>
  parts.filter(Boolean).join(separator);

/** Old versions of Node.js do not accept quotes. */
const quoted = (path: string): string => (/[\s"]/.test(path) ? JSON.stringify(path) : path);

function settingsIn(directory: string): string {
  const names = attempt(() => readdirSync(directory)) ?? [];
  // A secret manager may provide `.env` as a pipe, which only the application may read.
  return names
    .filter((name) => /^\.env\b|\.env$|^package\.json$/.test(name) && isFile(join(directory, name)))
    .map((name) => attempt(() => readTextFile(join(directory, name), 'settings')))
    .join('\n');
}

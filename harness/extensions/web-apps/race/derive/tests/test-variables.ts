/** Sorts the variables that the tests have set or changed by whether the application's instances should get them. */

import { statSync } from 'node:fs';
import { parseEnv } from 'node:util';
import { databaseUrlsIn } from '../../../../../environments/local/known-databases.ts';
import { readSettingsFile } from '../../../../../support/text-file.ts';
import type { Variables } from '../../application/race-variables.ts';

export interface TestVariables {
  /** Those of the test setup. */
  readonly settings: Variables;
  /** Groups that the application gets only if a replay fails without them. */
  readonly reserves: readonly Variables[];
  /** The settings whose value was not the same for all requests. */
  readonly varying: readonly string[];
  /** Every value that a setting has had. */
  readonly values: readonly Variables[];
}

export const noVariables: TestVariables = { settings: {}, reserves: [], varying: [], values: [] };

const anyOf = (patterns: string): RegExp => new RegExp(`^(${patterns.trim().split(/\s+/).join('|')})$`);

/** They describe the process of the tests: its shell, package manager, loaders, coverage and hooks. */
const ofTools = anyOf(`
  _ PATH MANPATH HOME USER PWD OLDPWD SHLVL TMPDIR COLOR EDITOR COLUMNS LINES (FORCE|NO)_(COLOR|TTY) LC_CTYPE
  (LD|DYLD|FAULTLINE)_.* MAKE(FLAGS|LEVEL|_TERM.*) MFLAGS __CF.*
  (npm|pnpm|PNPM|YARN|BERRY|COREPACK|NYC|TSX|TS_NODE|TINYPOOL)_.* TS_JEST (INIT|PROJECT)_CWD NODE
  NODE_(OPTIONS|PATH|UNIQUE_ID|V8_COVERAGE|(TEST|CHANNEL|COMPILE)_.*)
  PYTHON.* VIRTUAL_ENV.* (COV_CORE|COVERAGE|TOX|POETRY|PIPENV|PIP|UV)_.* UV RUBY(OPT|LIB) (BUNDLER?|GEM)_.*`);
/** Servers and drivers read them. */
const ofAddresses = anyOf('PORT HOST PG(HOST|HOSTADDR|PORT|DATABASE|USER|PASSWORD|SERVICE) MYSQL_(TCP|UNIX)_PORT');
/** In a test mode, many applications do not listen, or replace their caches and queues by stubs. */
const ofModes = anyOf('(NODE|RAILS|RACK|APP|FLASK)_ENV DJANGO_SETTINGS_MODULE');
const ofRunners = anyOf('(JEST|VITEST|PYTEST|MOCHA)(_.*)?');
const ofVitest = anyOf('TEST MODE DEV PROD SSR');

export interface Surroundings {
  /** The environment that the command was started with. */
  readonly given: Readonly<Record<string, string | undefined>>;
  /** The contents of the application's `.env`. */
  readonly envFile: Readonly<Record<string, string | undefined>>;
  /** Whether the variable has an address or a login of the run, or replaces one. */
  isWiring(name: string, value: string): boolean;
}

/** `environments` are those of the requests. A variable gets its most frequent value, which may be the given one. */
export function testVariablesOf(environments: readonly Variables[], surroundings: Surroundings): TestVariables {
  const { given, envFile, isWiring } = surroundings;
  const settings: Record<string, string> = {};
  const modes: Record<string, string> = {};
  const runners: Record<string, string> = {};
  const loaded: Record<string, string> = {};
  const varying: string[] = [];
  const values: Variables[] = [];
  const names = new Set(environments.flatMap(Object.keys));
  for (const name of [...names].sort()) {
    if (!/^[a-z_]\w*$/i.test(name) || ofTools.test(name) || ofAddresses.test(name)) continue;
    if (name === 'BASE_URL' && names.has('VITEST')) continue;
    const byValue = Map.groupBy(environments, (environment) => environment[name] ?? given[name]);
    const changed = [...byValue.keys()].filter((value) => value !== given[name]) as string[];
    if (changed.length === 0 || changed.some((value) => isWiring(name, value) || databaseUrlsIn(value).length > 0))
      continue;
    const countOf = (value: string | undefined): number => byValue.get(value)?.length ?? 0;
    const usual = [...changed, given[name]].reduce((best, value) => (countOf(value) > countOf(best) ? value : best));
    let group = settings;
    if (ofModes.test(name)) group = modes;
    else if (ofRunners.test(name) || (names.has('VITEST') && ofVitest.test(name))) group = runners;
    // The application most likely sets these itself, as Django does with its time zone.
    else if (name === 'TZ' || changed.every((value) => value === envFile[name])) group = loaded;
    if (usual !== given[name]) group[name] = usual!;
    if (group !== settings) continue;
    if (byValue.size > 1) varying.push(name);
    for (const value of changed) values.push({ [name]: value });
  }
  const reserves = [loaded, modes, runners].filter((group) => Object.keys(group).length > 0);
  return { settings, reserves, varying, values };
}

/** A secret manager may provide the file as a pipe, which only the application may read. */
export function readEnvFile(path: string): Surroundings['envFile'] {
  try {
    return statSync(path).isFile() ? parseEnv(readSettingsFile(path)) : {};
  } catch {
    return {};
  }
}

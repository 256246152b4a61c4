/** Identifies code in words for a message. Results are combined only if their code has the same words. */

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execaSync } from 'execa';
import { configInUse, configPath } from '../../config/in-use.ts';
import { stdioSystemsOf } from '../../config/stdio-systems.ts';
import { UsageError } from '../../support/errors.ts';
import { packaged, root } from '../../support/installation.ts';
import { faultlineVersion } from '../../support/version.ts';
import { sharedInputs } from './code-inputs.ts';
import { codeVersionVariable, projectOf, sourceDigest, sourcesUnder } from './source-digest.ts';

/** A process keeps running the code that it loaded, so each part is computed once. `CodeDigest` notices changes. */
const cache = new Map<string, string>();

function cached(key: string, compute: () => string): string {
  const value = cache.get(key) ?? compute();
  cache.set(key, value);
  return value;
}

/** `faultline 0.1.0 (1a2b3c4)`; in a clone with uncommitted changes, `faultline 0.1.0 (1a2b3c4+9e8d7c6b)`. */
export const builtInCode = (): string =>
  cached('faultline', () => {
    const { version, commit } = faultlineVersion();
    // The length of an abbreviated commit depends on the clone.
    const build = [commit?.slice(0, 7), packaged ? undefined : changesInClone(root)].filter(Boolean).join('+');
    return `faultline ${version}${build === '' ? '' : ` (${build})`}`;
  });

/** `faultline 0.1.0 (1a2b3c4), config 5d6e7f80`. Without a config, `builtInCode`. @throws UsageError */
export const configCode = (): string => codeWith(configFiles());

/**
 * The code behind a command's systems, as given to `--system`. The list may also have workloads, of which only paths
 * count. A config's workloads and faults apply to every system. @throws UsageError
 */
export const codeVersion = (systems: readonly string[]): string => codeWith(filesBehind(systems));

function filesBehind(systems: readonly string[]): string[] {
  const { systemNames = [], workloads = [], faults = [] } = configInUse();
  const usesConfig = workloads.length + faults.length > 0 || systems.some((name) => systemNames.includes(name));
  return [...(usesConfig ? configFiles() : []), ...systems.flatMap(filesIn)];
}

/** The files that a code version covers. */
export interface Project {
  readonly base: string;
  /** The config, and the files of systems and workloads. */
  readonly definitions: readonly string[];
  /** Lists them as they are now. */
  files(): string[];
}

/** For `codeVersion`. */
export const projectBehind = (systems: readonly string[]): Project =>
  projectWith(filesBehind(systems), filesBehind(systems.filter((name) => stdioSystemsOf(name) === undefined)));

/** For `configCode`. */
export const configProject = (): Project => projectWith(configFiles(), configFiles());

const projectWith = (files: readonly string[], definitions: readonly string[]): Project => ({
  base: files[0] === undefined ? resolve() : projectOf(files[0]),
  definitions,
  // A declared version is also the remedy for a project that is too large to list.
  files: () => [...files, ...(process.env[codeVersionVariable] ? [] : sourcesUnder(files.map(projectOf)))],
});

function configFiles(): string[] {
  const path = configPath();
  return path === undefined ? [] : [resolve(path), ...(configInUse().systemFiles?.values() ?? [])];
}

/** A command's arguments may be files too, such as the script of an interpreter. */
function filesIn(name: string): string[] {
  const words = stdioSystemsOf(name)?.commandIn(name) ?? [name].filter((one) => /[/\\.]/.test(one));
  return words.map((word) => resolve(word)).filter((path) => existsSync(path));
}

function codeWith(files: readonly string[]): string {
  const [first] = files;
  if (first === undefined) return builtInCode();
  const base = projectOf(first);
  const digest = (): string =>
    sourceDigest(base, { files, directories: files.map(projectOf), inputs: sharedInputs(base, files) });
  return `${builtInCode()}, config ${declaredVersion() ?? cached(JSON.stringify(files), digest)}`;
}

/** @throws UsageError */
export function declaredVersion(): string | undefined {
  const given = process.env[codeVersionVariable] || undefined;
  if (given === undefined || /^[!-~]{1,100}$/.test(given)) return given;
  throw new UsageError(
    `${codeVersionVariable}: expected at most 100 ASCII characters without spaces, found ${JSON.stringify(given)}`,
  );
}

const sources = ['checkers', 'docker', 'harness', 'nemesis', 'system-under-test', 'package.json', 'package-lock.json'];

/** A digest of the source files that differ from the commit, if any do. Without git, of all source files. */
export function changesInClone(clone: string): string | undefined {
  const changed = changedFiles(clone);
  if (changed?.length === 0) return undefined;
  const paths = (changed ?? sources).map((name) => join(clone, name));
  return sourceDigest(clone, { files: paths, directories: changed === undefined ? paths : [] });
}

function changedFiles(clone: string): string[] | undefined {
  if (!existsSync(join(clone, '.git'))) return undefined;
  try {
    const status = ['--no-optional-locks', 'status', '--porcelain', '-z', '--untracked-files=all', '--no-renames'];
    return execaSync('git', [...status, '--', ...sources], { cwd: clone })
      .stdout.split('\0')
      .filter((line) => line !== '')
      .map((line) => line.slice('XY '.length));
  } catch {
    return undefined;
  }
}

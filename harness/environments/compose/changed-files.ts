/** Finds a file that was modified after an image was built or a container was started. */
import { type Dirent, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { Build } from '../../config/compose-builds.ts';

/** Matches a path relative to the context, and everything below it. */
function patternOf(glob: string): RegExp {
  const clean = posix.normalize(glob).replace(/^\/+|\/+$/g, '');
  if (clean === '.' || clean === '') return /^/;
  const wildcards: Record<string, string> = { '**/': '(.*/)?', '**': '.*', '*': '[^/]*', '?': '[^/]' };
  const source = clean.replaceAll(
    /\*\*\/?|\[[\w^-]+\]|\W/g,
    (part) => wildcards[part] ?? (part.length > 1 ? part : `\\${part}`),
  );
  try {
    return new RegExp(`^${source}(/|$)`);
  } catch {
    return /$^/; // the builder rejects such a pattern too
  }
}

/** The rules of `.dockerignore`: the last line that matches decides, and `!` makes an exception. */
function ignoreRules({ context, dockerfile }: Build): { readonly isException: boolean; readonly pattern: RegExp }[] {
  const path = [`${dockerfile}.dockerignore`, join(context, '.dockerignore')].find((one) => modifiedMs(one) > 0);
  return (path === undefined ? [] : readFileSync(path, 'utf8').split('\n'))
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => ({ isException: line.startsWith('!'), pattern: patternOf(line.replace(/^!/, '')) }));
}

/** 0 if the file cannot be read. `mv` and `cp -p` keep a file's modification time, but set its change time. */
export function modifiedMs(path: string): number {
  try {
    const { mtimeMs, ctimeMs } = statSync(path);
    return Math.max(mtimeMs, ctimeMs);
  } catch {
    return 0;
  }
}

interface Search {
  readonly sinceMs: number;
  /** faultline's own output, which changes in every run. */
  readonly store: string;
  /** Both take a path relative to the root. */
  counts(file: string): boolean;
  enters?(directory: string): boolean;
}

/** `root` may be a file. */
export function changedFileIn(root: string, search: Search, relative = ''): string | undefined {
  const path = join(root, relative);
  let entries: Dirent[];
  try {
    entries = readdirSync(path, { withFileTypes: true });
  } catch {
    return relative === '' && search.counts(path) && modifiedMs(path) > search.sinceMs ? path : undefined;
  }
  for (const entry of entries) {
    const inner = posix.join(relative, entry.name);
    const full = join(path, entry.name);
    if (entry.isFile() && search.counts(inner) && modifiedMs(full) > search.sinceMs) return full;
    const isSkipped = entry.name === '.git' || entry.name === 'node_modules' || full === search.store;
    if (!entry.isDirectory() || isSkipped || search.enters?.(inner) === false) continue;
    const found = changedFileIn(root, search, inner);
    if (found !== undefined) return found;
  }
  return undefined;
}

export function changedSourceOf(build: Build, sinceMs: number, store: string): string | undefined {
  if (modifiedMs(build.dockerfile) > sinceMs) return build.dockerfile;
  const sources = build.sources.map(patternOf);
  const rules = ignoreRules(build);
  const isIgnored = (path: string): boolean =>
    rules.findLast(({ pattern }) => pattern.test(path))?.isException === false;
  return changedFileIn(build.context, {
    sinceMs,
    store,
    counts: (file) => sources.some((source) => source.test(file)) && !isIgnored(file),
    enters: (directory) => !isIgnored(directory) || rules.some(({ isException }) => isException),
  });
}

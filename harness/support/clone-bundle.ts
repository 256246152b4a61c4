/**
 * A run would load over a thousand source files, and so would each of its client processes. A clone therefore runs from
 * a bundle, like the package. There is one for each state of the sources, so an edit never changes a running command.
 */
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
} from 'node:fs';
import { join } from 'node:path';
import { cloneBundles, root } from './installation.ts';

const sourceDirectories = ['checkers', 'harness', 'nemesis', 'system-under-test'];
/** npm rewrites the last one whenever it changes `node_modules`. */
const manifests = ['package.json', 'tsconfig.json', 'node_modules/.package-lock.json'];

/** A bundle that no command has used for this long is removed. */
const maxIdleMs = 24 * 3600 * 1000;
const markEveryMs = maxIdleMs / 24;

/**
 * The directory of the bundle of the current sources, which is built if necessary. Undefined if the clone is not
 * writable, or if the sources cannot be bundled or change meanwhile. The caller then uses the sources.
 */
export async function currentBundle(clone = root): Promise<string | undefined> {
  const state = stateOfSources(clone);
  const directory = join(clone, cloneBundles, state);
  if (!existsSync(directory)) await build(clone, state).catch(() => undefined);
  if (!existsSync(directory)) return undefined;
  markUsed(directory);
  // A worker or a soak loads parts of the bundle for days.
  setInterval(markUsed, markEveryMs, directory).unref();
  return directory;
}

/** Includes the change time, which programs that restore a file's modification time cannot set. */
function stateOfSources(clone: string): string {
  const describe = (path: string): string => {
    const stats = statSync(`${clone}/${path}`, { throwIfNoEntry: false });
    return `${path} ${stats?.size} ${stats?.mtimeMs} ${stats?.ctimeMs}`;
  };
  const paths = [...manifests, ...sourceDirectories.flatMap((directory) => modulesUnder(clone, directory))];
  return createHash('sha256').update(paths.map(describe).join('\n')).digest('hex').slice(0, 16);
}

function modulesUnder(clone: string, directory: string): string[] {
  return readdirSync(`${clone}/${directory}`, { withFileTypes: true }).flatMap((entry) => {
    const path = `${directory}/${entry.name}`;
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : modulesUnder(clone, path);
    return /\.([cm]?[jt]sx?|json)$/.test(entry.name) ? [path] : [];
  });
}

async function build(clone: string, state: string): Promise<void> {
  const bundles = join(clone, cloneBundles);
  mkdirSync(bundles, { recursive: true });
  // A bundle finds the clone from its own path, which a linked `node_modules` would lead to another clone.
  if (realpathSync(bundles) !== bundles) return;
  const temporary = mkdtempSync(join(bundles, 'building-'));
  try {
    removeIdleBundles(bundles);
    const { execa } = await import('execa');
    await execa(process.execPath, [join(clone, 'harness/package/bundle-clone.ts'), temporary], {
      env: { NODE_OPTIONS: '' },
    });
    // The rename fails if another command has built the same bundle first.
    if (stateOfSources(clone) === state) renameSync(temporary, join(bundles, state));
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}

function removeIdleBundles(bundles: string): void {
  for (const name of readdirSync(bundles)) {
    const path = join(bundles, name);
    const usedMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Date.now();
    if (Date.now() - usedMs > maxIdleMs) rmSync(path, { recursive: true, force: true });
  }
}

function markUsed(directory: string): void {
  try {
    utimesSync(directory, new Date(), new Date());
  } catch {
    // The clone belongs to another user.
  }
}

/**
 * A run loads a thousand source files, and so does each of its client processes. Where it makes no difference, the runs
 * of a clone start from a bundle instead, which is built once for each state of the sources.
 */

import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rename, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { configPath } from '../../config/in-use.ts';
import { findEnvironment } from '../../environments/catalogue.ts';
import type { RunRequest } from '../../run/plan.ts';
import { now } from '../../support/host.ts';
import { packaged, root } from '../../support/installation.ts';
import { isModulePath } from '../../support/module-file.ts';
import { commitOfClone } from '../../support/version.ts';
import { changesInClone } from './code-version.ts';

const bundles = join(root, 'node_modules/.cache/faultline/bundles');

/** A bundle that no run has used for this long is removed. */
const maxIdleMs = 24 * 3600 * 1000;

let directory: Promise<string | undefined> | undefined;

/** The entry point of the bundled CLI. Undefined if the run must use the sources, or they cannot be bundled. */
export async function bundledCliFor(request: RunRequest): Promise<string | undefined> {
  if (packaged || !usesOnlyOwnCode(request) || configPath() !== undefined) return undefined;
  directory ??= findOrBuild().catch(() => undefined);
  const found = await directory;
  if (found === undefined) return undefined;
  const markUsed = utimes(found, now(), now());
  return markUsed.then(
    () => join(found, 'launcher.js'),
    () => undefined,
  );
}

/** Users' modules may import the sources, and containers get a copy of them. */
export const usesOnlyOwnCode = ({ system, workload, environment }: RunRequest): boolean =>
  findEnvironment(environment)?.nodes === 'processes' && !isModulePath(system) && !isModulePath(workload);

/** The bundle has the path of the clone in it. */
const stateOfSources = (): string =>
  createHash('sha256')
    .update(JSON.stringify([root, commitOfClone(), changesInClone(root)]))
    .digest('hex')
    .slice(0, 16);

async function findOrBuild(): Promise<string | undefined> {
  const state = stateOfSources();
  const target = join(bundles, state);
  if (existsSync(target)) return target;
  await mkdir(bundles, { recursive: true });
  await removeIdleBundles();
  const temporary = await mkdtemp(join(bundles, 'building-'));
  try {
    await execa(process.execPath, [join(root, 'harness/package/bundle-clone.ts'), temporary]);
    await writeFile(join(temporary, 'package.json'), '{ "type": "module" }');
    if (stateOfSources() !== state) return undefined;
    // Fails if another process was faster.
    await rename(temporary, target).catch(() => undefined);
    return target;
  } finally {
    await rm(temporary, { recursive: true, force: true });
  }
}

async function removeIdleBundles(): Promise<void> {
  for (const name of await readdir(bundles)) {
    const path = join(bundles, name);
    const usedMs = (await stat(path).catch(() => undefined))?.mtimeMs ?? Number.POSITIVE_INFINITY;
    if (now().getTime() - usedMs > maxIdleMs) await rm(path, { recursive: true, force: true });
  }
}

/**
 * `npm run locks`: writes the missing lock files of the built-in systems' packages and deletes unused ones. With `--update`,
 * it resolves all of them again.
 */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { lockFileOf, locksDirectory, manifestOf } from '../environments/processes/npm-locks.ts';
import { runNpm } from '../environments/processes/npm-settings.ts';
import { builtInNpmSpecs } from './npm-specs.ts';

type Entry = Record<string, unknown>;

/** Without `resolved`, npm uses the user's registry. The other fields do not affect what is installed. */
const omitted = ['resolved', 'license', 'funding', 'deprecated', 'engines', 'hasInstallScript'];

async function resolveDependencies(spec: string): Promise<Record<string, Entry>> {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-lock-'));
  try {
    writeFileSync(join(directory, 'package.json'), manifestOf(spec));
    await runNpm(['install', '--package-lock-only', '--lockfile-version=3', '--ignore-scripts', '--no-audit'], {
      directory,
    });
    return JSON.parse(readFileSync(join(directory, 'package-lock.json'), 'utf8')).packages;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** One line for each package. */
function lockText(spec: string, packages: Record<string, Entry>): string {
  const lines = Object.entries(packages).map(([path, entry]) => {
    if (path !== '' && !entry.inBundle && entry.integrity === undefined)
      throw new Error(`${spec}: expected an integrity hash for ${path}, found none`);
    const kept = Object.entries(entry).filter(([field]) => !omitted.includes(field));
    return `${JSON.stringify(path)}:${path === '' ? manifestOf(spec) : JSON.stringify(Object.fromEntries(kept))}`;
  });
  return `{"lockfileVersion":3,"packages":{\n${lines.join(',\n')}\n}}\n`;
}

const { update } = parseArgs({ options: { update: { type: 'boolean' } } }).values;
const specs = await builtInNpmSpecs();
mkdirSync(locksDirectory, { recursive: true });
for (const spec of specs) {
  if (!update && existsSync(lockFileOf(spec))) continue;
  writeFileSync(lockFileOf(spec), lockText(spec, await resolveDependencies(spec)));
  console.log(`locked ${spec}`);
}
const used = specs.map((spec) => lockFileOf(spec));
for (const file of readdirSync(locksDirectory).map((name) => join(locksDirectory, name)))
  if (!used.includes(file)) rmSync(file);

import { readdirSync, readFileSync } from 'node:fs';
import { join, matchesGlob, relative } from 'node:path';
import { expect, test } from 'vitest';
import {
  lockFileOf,
  locksDirectory,
  manifestOf,
  packageNameOf,
} from '../../../../harness/environments/processes/npm-locks.ts';
import { builtInNpmSpecs } from '../../../../harness/package/npm-specs.ts';
import { root } from '../../../../harness/support/installation.ts';

const specs = await builtInNpmSpecs();

test('every offered version of a package has a lock file, and no lock file is unused', () => {
  expect(specs.filter((spec) => spec.startsWith('antietcd@')).length).toBeGreaterThan(1);
  const present = readdirSync(locksDirectory).map((name) => join(locksDirectory, name));
  expect(present.sort(), 'run `npm run locks`').toEqual(specs.map((spec) => lockFileOf(spec)).sort());
});

test.each(specs)('the lock file of %s pins every package by its hash, names no host, and is shipped', (spec) => {
  const text = readFileSync(lockFileOf(spec), 'utf8');
  expect(text).not.toMatch(/"resolved"|:\/\//);
  const { '': project, ...packages } = JSON.parse(text).packages;
  expect(project).toEqual(JSON.parse(manifestOf(spec)));
  expect(`${packageNameOf(spec)}@${packages[`node_modules/${packageNameOf(spec)}`].version}`).toBe(spec);
  for (const [path, { integrity, inBundle }] of Object.entries<{ integrity?: string; inBundle?: true }>(packages))
    if (!inBundle) expect(integrity, path).toMatch(/^sha512-/);
  const { files } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { files: string[] };
  expect(files.some((pattern) => matchesGlob(relative(root, lockFileOf(spec)), pattern))).toBe(true);
});

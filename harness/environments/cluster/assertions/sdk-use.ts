/** Recognizes a project that depends on an assertion SDK, for the environments that cannot read its output. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { System } from '../../../../system-under-test/contract/system.ts';
import { nearestWith } from '../../../config/programs/sources.ts';
import { attempt } from '../../../support/paths.ts';

const manifests = [
  'package.json',
  'go.mod',
  'Cargo.toml',
  'requirements.txt',
  'pyproject.toml',
  'pom.xml',
  'build.gradle',
  'build.gradle.kts',
];
/** A package's name at the start of a line, in quotes or in a Maven group. `go.mod` also lists indirect dependencies. */
const sdkDependency =
  /(^\s*|["'])antithesis([-_]sdk)?\s*(["'=<>~.[]|$)|com\.antithesis\b|antithesishq\/antithesis-sdk-go(?!.*\/\/ indirect)/m;

/** Describes the assertions of a system whose environment reads none. Undefined if no manifest names an SDK. */
export function unreadAssertionsOf({ processes, compose }: Pick<System, 'processes' | 'compose'>): string | undefined {
  const folder = compose?.folder ?? processes?.folder;
  if (folder === undefined) return undefined;
  const services = compose === undefined ? [] : (attempt(() => readdirSync(folder)) ?? []);
  const manifest = [nearestWith(manifests, folder) ?? folder, ...services.map((name) => join(folder, name))]
    .flatMap((directory) => manifests.map((name) => join(directory, name)))
    .find((path) => sdkDependency.test(attempt(() => readFileSync(path, 'utf8')) ?? ''));
  return manifest && `${relative(folder, manifest)} names an assertion SDK, but only local processes report assertions`;
}

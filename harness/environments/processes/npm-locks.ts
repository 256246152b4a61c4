/** Lock files that pin the packages of built-in systems. `npm run locks` writes them. */
import { join } from 'node:path';
import { root } from '../../support/installation.ts';

export const locksDirectory = join(root, 'system-under-test/plug-in/npm-locks');

/** `@scope/name@1.2.3` as a file name. */
export const fileNameOf = (spec: string): string => spec.replaceAll('/', '+');

export const lockFileOf = (spec: string, directory = locksDirectory): string =>
  join(directory, `${fileNameOf(spec)}.json`);

export const packageNameOf = (spec: string): string => spec.slice(0, spec.lastIndexOf('@'));

/** The `package.json` of a project whose only dependency is this package. */
export const manifestOf = (spec: string): string =>
  JSON.stringify({ dependencies: { [packageNameOf(spec)]: spec.slice(spec.lastIndexOf('@') + 1) } });

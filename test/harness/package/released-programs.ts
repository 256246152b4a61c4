/**
 * Each directory in `released/` has programs that worked with the commit that it is named after, and lists the exports
 * that the commit added. Never change one to make it pass. For a new release, add a directory.
 */
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';

const sources = join(import.meta.dirname, 'released');

export const releases = readdirSync(sources);

const compilerOptions = [
  ...['--ignoreConfig', '--noEmit', '--strict', '--skipLibCheck', '--allowImportingTsExtensions'],
  ...['--module', 'nodenext', '--target', 'esnext', '--types', 'node'],
];

/** Compiles and runs them in a `project` that has the package installed, and with `checkers/index.ts` of a `clone`. */
export async function checkPrograms(release: string, project: string, clone: string): Promise<void> {
  const cwd = join(project, release);
  cpSync(join(sources, release), cwd, { recursive: true });
  const inClone = JSON.stringify(join(clone, 'checkers/index.ts'));
  for (const name of readdirSync(cwd).filter((file) => file.startsWith('checkers'))) {
    const source = readFileSync(join(cwd, name), 'utf8');
    writeFileSync(join(cwd, `clone-${name}`), source.replaceAll("'faultline/checkers'", inClone));
  }
  const programs = readdirSync(cwd).filter((file) => file.endsWith('.ts'));
  await execa(join(clone, 'node_modules/.bin/tsc'), [...compilerOptions, ...programs], { cwd });
  const vitest = [join(project, 'node_modules/vitest/vitest.mjs'), 'run'];
  const options = { cwd, extendEnv: false, env: { PATH: process.env.PATH } };
  for (const name of programs)
    await execa(process.execPath, name.endsWith('.spec.ts') ? [...vitest, name] : [name], options);
}

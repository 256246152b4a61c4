/**
 * npm's `prepare` script. Builds `dist`, which the package ships instead of the sources, since Node does not strip
 * types under `node_modules`. A clone needs only the report page from it.
 */
import { globSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { rolldown } from 'rolldown';
import { loadBundle, pageNames } from '../report/bundle.ts';
import { pageFile } from '../report/shipped-bundle.ts';
import { currentBundle } from '../support/clone-bundle.ts';
import { root } from '../support/installation.ts';
import { buildRecord, commitOfClone } from '../support/version.ts';
import { writeDeclarations } from './declarations.ts';
import { licensesOf } from './licenses.ts';
import { bundlerOptions, outputOptions } from './options.ts';
import { programs } from './programs.ts';

const directory = join(root, 'dist');
/** Written after a complete build, and read by the `setup` script too. `npm ci` removes it, so a release is built again. */
const stamp = join(root, 'node_modules/.cache/faultline/built');

// For an install from git, npm runs this script twice.
if (!isBuilt()) await build();
writeFileSync(join(directory, buildRecord), JSON.stringify({ commit: commitOfClone() }));
// The first command in a clone would otherwise wait for it.
await currentBundle();

function isBuilt(): boolean {
  const changedMs = (path: string) => statSync(path, { throwIfNoEntry: false })?.ctimeMs;
  const builtMs = changedMs(stamp);
  if (builtMs === undefined || changedMs(join(directory, buildRecord)) === undefined) return false;
  const sources = globSync(['*.json', '{checkers,harness,nemesis,system-under-test}/**'], { cwd: root });
  return sources.every((path) => (changedMs(join(root, path)) ?? builtMs) < builtMs);
}

async function build(): Promise<void> {
  const bundle = await rolldown({
    ...bundlerOptions,
    input: {
      main: 'harness/cli/main.ts',
      index: 'harness/api/index.ts',
      vitest: 'harness/api/vitest.ts',
      checkers: 'checkers/index.ts',
      ...programs(),
    },
  });
  rmSync(directory, { recursive: true, force: true });
  const { output } = await bundle.write({ ...outputOptions(directory), chunkFileNames: '[name]-[hash].js' });
  const modules = output.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
  for (const page of pageNames) {
    const { js, css, modules: ofPage } = await loadBundle(page);
    writeFileSync(join(directory, pageFile(page)), JSON.stringify({ js, css }));
    modules.push(...ofPage.map((file) => join(root, file)));
  }
  // The bundler adds its own helper functions.
  writeFileSync(join(directory, 'licenses.txt'), licensesOf([...modules, join(root, 'node_modules/rolldown')]));
  await writeDeclarations();
  mkdirSync(dirname(stamp), { recursive: true });
  writeFileSync(stamp, '');
}

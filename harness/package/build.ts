/**
 * npm's `prepare` script. Builds `dist`, which the package ships instead of the sources, since Node does not strip
 * types under `node_modules`. A clone needs only the report page from it.
 */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { rolldown } from 'rolldown';
import { loadBundle, pageNames } from '../report/bundle.ts';
import { pageFile } from '../report/shipped-bundle.ts';
import { root } from '../support/installation.ts';
import { buildRecord, commitOfClone } from '../support/version.ts';
import { licensesOf } from './licenses.ts';
import { bundlerOptions } from './options.ts';
import { programs } from './programs.ts';

const directory = join(root, 'dist');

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
const { output } = await bundle.write({ dir: directory, format: 'esm', chunkFileNames: '[name]-[hash].js' });
const modules = output.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
writeFileSync(join(directory, 'licenses.txt'), licensesOf(modules));
for (const page of pageNames) writeFileSync(join(directory, pageFile(page)), JSON.stringify(await loadBundle(page)));
writeFileSync(join(directory, buildRecord), JSON.stringify({ commit: commitOfClone() }));
await execa(join(root, 'node_modules/.bin/tsc'), ['-p', import.meta.dirname], { cwd: root, stdio: 'inherit' });

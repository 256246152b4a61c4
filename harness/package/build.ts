/**
 * npm's `prepare` script. Builds `dist`, which the package ships instead of the sources, since Node does not strip
 * types under `node_modules`. A clone needs only the report page from it.
 */

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { type InputOptions, rolldown } from 'rolldown';
import { loadBundle, pageNames } from '../report/bundle.ts';
import { pageFile } from '../report/shipped-bundle.ts';
import { root } from '../support/installation.ts';
import { buildRecord, commitOfClone } from '../support/version.ts';
import { writeCheckScript } from './check-script.ts';
import { licensesOf } from './licenses.ts';
import { programs, withBundledPrograms } from './programs.ts';

const directory = join(root, 'dist');

/** Not bundled: these packages start their own processes, are optional, or few commands need them. */
const external = ['bullmq', 'dockerode', 'fast-check', 'ioredis', 'jiti', 'tinypool', 'vite', 'vitest'];

const options: InputOptions = {
  cwd: root,
  platform: 'node',
  external,
  transform: {
    target: 'node20',
    // Node 20 lacks them.
    inject: {
      'Map.groupBy': [join(import.meta.dirname, 'group-by.ts'), 'mapGroupBy'],
      'Object.groupBy': [join(import.meta.dirname, 'group-by.ts'), 'objectGroupBy'],
    },
  },
  plugins: [{ name: 'programs', transform: (code, file) => withBundledPrograms(code, file) }],
};
const bundle = await rolldown({
  ...options,
  input: {
    main: 'harness/cli/main.ts',
    advice: 'harness/cli/advice.ts',
    index: 'harness/api/index.ts',
    vitest: 'harness/api/vitest.ts',
    checkers: 'checkers/index.ts',
    ...programs(),
  },
});
rmSync(directory, { recursive: true, force: true });
const { output } = await bundle.write({ dir: directory, format: 'esm', chunkFileNames: '[name]-[hash].js' });
await writeCheckScript(options, directory);
const modules = output.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
writeFileSync(join(directory, 'licenses.txt'), licensesOf(modules));
for (const page of pageNames) writeFileSync(join(directory, pageFile(page)), JSON.stringify(await loadBundle(page)));
writeFileSync(join(directory, buildRecord), JSON.stringify({ commit: commitOfClone() }));
await execa(join(root, 'node_modules/.bin/tsc'), ['-p', import.meta.dirname], { cwd: root, stdio: 'inherit' });

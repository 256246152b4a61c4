/** `node bundle-clone.ts DIRECTORY`: bundles the CLI of a clone for `harness/campaign/work/clone-bundle.ts`. */
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type Plugin, rolldown } from 'rolldown';
import { compileCache } from '../support/installation.ts';
import { bundlerOptions, isExternal } from './options.ts';
import { programs } from './programs.ts';

/** Modules keep the paths of their sources, so they find the clone's files and do not act as the package. */
const sourcePaths: Plugin = {
  name: 'source-paths',
  transform: (code, file) =>
    code
      .replaceAll('import.meta.dirname', () => JSON.stringify(dirname(file)))
      .replaceAll('import.meta.filename', () => JSON.stringify(file)),
};

/** Not NODE_COMPILE_CACHE, which the user's programs would inherit. */
const launcher = `import { enableCompileCache } from 'node:module';
enableCompileCache(${JSON.stringify(compileCache)});
await import('./main.js');
`;

const bundle = await rolldown({
  ...bundlerOptions,
  // A clone has these installed, and bundling them takes time.
  external: (id) => isExternal(id) || ['dockerode', 'mysql2', 'pg'].includes(id),
  plugins: [bundlerOptions.plugins, sourcePaths],
  input: { main: 'harness/cli/main.ts', ...programs() },
});
await bundle.write({ dir: process.argv[2]!, format: 'esm', entryFileNames: '[name].js', comments: false });
await writeFile(join(process.argv[2]!, 'launcher.js'), launcher);

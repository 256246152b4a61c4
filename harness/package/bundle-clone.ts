/** `node bundle-clone.ts DIRECTORY`: bundles the CLI of a clone for `harness/support/clone-bundle.ts`. */
import { chmod, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { rolldown } from 'rolldown';
import { bundlerOptions, isExternal, outputOptions } from './options.ts';
import { programs } from './programs.ts';

const directory = process.argv[2]!;

const bundle = await rolldown({
  ...bundlerOptions,
  // A clone has these installed, and bundling them takes time.
  external: (id) => isExternal(id) || ['mysql2', 'pg'].includes(id),
  input: { main: 'harness/cli/main.ts', index: 'harness/api/index.ts', checkers: 'checkers/index.ts', ...programs() },
});
await bundle.write({ ...outputOptions(directory), entryFileNames: '[name].js' });
await writeFile(join(directory, 'package.json'), '{ "type": "module" }');
// Nodes may run as another user, and a temporary directory is private.
await chmod(directory, 0o755);

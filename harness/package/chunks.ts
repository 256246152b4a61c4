/**
 * By default the bundler makes a chunk for each set of importers, and Node needs about a millisecond for each file. The
 * modules that `faultline check` loads are therefore merged into one chunk per layer.
 */
import { join, relative } from 'node:path';
import type { ChunkingContext, OutputOptions } from 'rolldown';
import { root } from '../support/installation.ts';

const main = 'harness/cli/main.ts';
const check = ['harness/cli/check/check.ts', 'checkers/sequential/stale-but-ordered.ts'];

/** Nodes and their supervisors import these and the bundler's helpers, and nothing else of the layers. */
const basics = ['harness/package/group-by.ts', 'checkers/history/tables/exact-number.ts'];
const basicPackages = /@oxc-project\+runtime|node_modules\/parse-duration\//;
/** Client processes decode responses with it, and need no other file of the checkers. */
const textEncoding = 'checkers/history/text-encoding.ts';

/** A layer imports only earlier ones. It also gets those of its dependencies that are in no earlier layer. */
const layers: Readonly<Record<string, (path: string, isInEveryCommand: boolean) => boolean>> = {
  basics: (path) => basics.includes(path) || basicPackages.test(path),
  support: (path, isInEveryCommand) =>
    path.startsWith('harness/support/') ||
    path === textEncoding ||
    (isInEveryCommand && /^(nemesis|harness(?!\/cli))\//.test(path)),
  'checkers-core': (path) => path.startsWith('checkers/'),
  'history-files': (path) => /^harness\/(?!cli\/)/.test(path),
  cli: (path, isInEveryCommand) => isInEveryCommand && path.startsWith('harness/cli/') && path !== main,
  check: (path) => path.startsWith('harness/cli/') && path !== main,
};

export function codeSplitting(): NonNullable<OutputOptions['codeSplitting']> {
  let ofMain: ReadonlySet<string> | undefined;
  let ofCheck: ReadonlySet<string> | undefined;
  const groups = Object.entries(layers).map(([layer, contains]) => ({
    debugName: layer,
    name(id: string, context: ChunkingContext): string | null {
      ofMain ??= importedBy([main], context);
      ofCheck ??= importedBy([main, ...check], context);
      return ofCheck.has(id) && contains(relative(root, id), ofMain.has(id)) ? layer : null;
    },
  }));
  return { groups };
}

/** The modules and all that they import statically. */
function importedBy(paths: readonly string[], context: ChunkingContext): Set<string> {
  const found = new Set(paths.map((path) => join(root, path)));
  for (const id of found) for (const imported of context.getModuleInfo(id)?.importedIds ?? []) found.add(imported);
  return found;
}

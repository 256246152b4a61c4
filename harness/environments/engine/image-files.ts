/** The files of the node image. Containers run the same code as this process, from its bundle or from the sources. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { loadReferenceSystem, referenceNames } from '../../../system-under-test/load-one.ts';
import { root, runningBundle } from '../../support/installation.ts';

/** The bundle of a clone goes where the package has its own. */
const pathInImage = (path: string): string =>
  runningBundle === undefined ? relative(root, path).replaceAll('\\', '/') : `dist/${basename(path)}`;

/** Each container's first process, relative to its working directory. */
export const hostProgram = pathInImage(fileURLToPath(new URL('../docker/inside/main.ts', import.meta.url)));
export const networkHelperProgram = pathInImage(fileURLToPath(new URL('../compose/inside/main.ts', import.meta.url)));
export const entrypointProgram = pathInImage(
  fileURLToPath(new URL('../compose/inside/entrypoint.ts', import.meta.url)),
);
export const nodePrograms = (): string[] =>
  referenceNames.flatMap((name) => loadReferenceSystem(name)?.processes?.main ?? []).map(pathInImage);

/** What .dockerignore leaves for a plain `docker build`. */
const sourceDirectories = ['checkers', 'harness', 'nemesis', 'system-under-test'];

/** The contents of the build context, by path. */
export function imageFiles(): Map<string, Buffer> {
  const directories = runningBundle === undefined ? sourceDirectories : ['harness/environments/tracer/native'];
  const paths = ['package.json', 'docker/Dockerfile', 'docker/toolbox.sh', ...directories.flatMap(filesUnder)];
  const files = new Map(paths.map((path) => [path, readFileSync(join(root, path))]));
  return runningBundle === undefined ? files : new Map([...files, ...chunksOfPrograms(runningBundle)]);
}

const filesUnder = (directory: string): string[] =>
  readdirSync(join(root, directory), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(root, join(entry.parentPath, entry.name)).replaceAll('\\', '/'));

/** A tenth of the bundle. Every run hashes these files, and an edit elsewhere needs no new image. */
function chunksOfPrograms(bundle: string): Map<string, Buffer> {
  const available = new Set(readdirSync(bundle));
  const names = new Set(
    [hostProgram, networkHelperProgram, entrypointProgram, ...nodePrograms()].map((path) => basename(path)),
  );
  const chunks = new Map<string, Buffer>();
  // The loop also visits the names that it adds.
  for (const name of names) {
    const content = readFileSync(join(bundle, name));
    chunks.set(`dist/${name}`, content);
    for (const [, other = ''] of content.toString('latin1').matchAll(/["']\.\/([\w.-]+\.js)["']/g))
      if (available.has(other)) names.add(other);
  }
  return chunks;
}
